// Provides the memory of messages and frames. An array with memory of its own is the largest cost of a
// small message, so small ones are cut out of larger arrays, as in Node's pool of Buffers.

const SLAB_BYTES = 4096
const CUT_BYTES_MAX = 1024
const encoder = new TextEncoder()
/** A UTF-16 unit takes three bytes at most. */
const scratch = new Uint8Array(3 * CUT_BYTES_MAX)

let slab = new ArrayBuffer(0)
let used = SLAB_BYTES
let borrowed = new ArrayBuffer(0)

/** An array of zeros that no other call returns. Applications must not get it, since its buffer is shared. */
export function cutBytes(length: number): Uint8Array {
  if (length > CUT_BYTES_MAX) return new Uint8Array(length)
  if (used + length >= SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES)
    used = 0
  }
  used += length
  return new Uint8Array(slab, used - length, length)
}

/** A copy in such an array. */
export function cutCopy(bytes: Uint8Array): Uint8Array {
  if (bytes.length > CUT_BYTES_MAX) return new Uint8Array(bytes)
  const copy = cutBytes(bytes.length)
  copy.set(bytes)
  return copy
}

/** UTF-8 in such an array. */
export function cutText(text: string): Uint8Array {
  if (text.length > CUT_BYTES_MAX) return encoder.encode(text)
  return cutCopy(scratch.subarray(0, encoder.encodeInto(text, scratch).written))
}

/** An array with any content, which is valid until the next call. */
export function borrowBytes(length: number): Uint8Array {
  if (length > borrowed.byteLength) borrowed = new ArrayBuffer(length)
  return new Uint8Array(borrowed, 0, length)
}
