// Reads and writes raw bytes, big-endian. After a failure, a reader returns only zeros. A decoder
// reads on and checks `failure` at the end, so no step needs a check, and received bytes never
// cause an exception. Independent of any format.

import { encodeUtf8Into, utf8Length } from './text.ts'

/** The shared empty byte string, used for absent fields. */
export const EMPTY = new Uint8Array(0)

/** `short`: the bytes end too early. `form`: not what the format allows. `text`: not UTF-8. */
export type ReadFailure = 'short' | 'form' | 'text'

const TWO_32 = 4_294_967_296

/** Reads forward over a part of an array. After a failure, every method returns a zero value. */
export class ByteReader {
  bytes: Uint8Array = EMPTY
  /** The next byte to be read. */
  at = 0
  /** One behind the last readable byte. */
  end = 0
  failure: ReadFailure | undefined = undefined
  /** Where it failed. */
  failedAt = 0
  /** After a `short` failure: `end` must be at least this before reading can succeed. */
  neededEnd = 0

  constructor(bytes: Uint8Array = EMPTY, from = 0, to: number = bytes.length) {
    this.reset(bytes, from, to)
  }

  /** Starts over, on other bytes. */
  reset(bytes: Uint8Array, from = 0, to: number = bytes.length): void {
    this.bytes = bytes
    this.at = from
    this.end = to
    this.failure = undefined
    this.failedAt = 0
    this.neededEnd = 0
  }

  get left(): number {
    return this.end - this.at
  }

  /** Marks the reader as failed, with the first reason given, and moves to the end. */
  fail(failure: ReadFailure): void {
    if (this.failure === undefined) {
      this.failure = failure
      this.failedAt = this.at
    }
    this.at = this.end
  }

  /** True if `count` more bytes are there; otherwise the reader fails. */
  has(count: number): boolean {
    if (count <= this.end - this.at) return true
    if (this.failure === undefined) this.neededEnd = this.at + count
    this.fail('short')
    return false
  }

  u8(): number {
    if (this.at < this.end) return this.bytes[this.at++] ?? 0
    this.has(1)
    return 0
  }

  u16(): number {
    if (!this.has(2)) return 0
    const high = this.bytes[this.at++] ?? 0
    return high * 256 + (this.bytes[this.at++] ?? 0)
  }

  u32(): number {
    if (!this.has(4)) return 0
    const high = this.bytes[this.at++] ?? 0
    const rest =
      ((this.bytes[this.at++] ?? 0) << 16) |
      ((this.bytes[this.at++] ?? 0) << 8) |
      (this.bytes[this.at++] ?? 0)
    return high * 16_777_216 + rest
  }

  /** A copy of the next `count` bytes, so that decoded values do not keep the input in memory. */
  take(count: number, copy = copyBytes): Uint8Array {
    if (count === 0 || !this.has(count)) return EMPTY
    const from = this.at
    this.at += count
    return copy(this.bytes, from, this.at)
  }

  skip(count: number): void {
    if (this.has(count)) this.at += count
  }
}

const SPARE_BYTES = 256

/** Writes forward into a buffer that grows; `take` gives a copy, so a writer can be reused. */
export class ByteWriter {
  #bytes: Uint8Array
  #length = 0

  constructor(capacity = 256) {
    this.#bytes = new Uint8Array(capacity)
  }

  get length(): number {
    return this.#length
  }

  get capacity(): number {
    return this.#bytes.length
  }

  clear(): void {
    this.#length = 0
  }

  /** A copy of what was written. */
  take(): Uint8Array {
    return this.#bytes.slice(0, this.#length)
  }

  /** What was written from there on, without a copy. Valid until the next write. */
  view(from = 0): Uint8Array {
    return this.#bytes.subarray(from, this.#length)
  }

  /** What was written, as a `keptCopy`. */
  keep(): Uint8Array {
    return keptCopy(this.#bytes, 0, this.#length)
  }

  u8(value: number): void {
    if (this.#length === this.#bytes.length) this.#grow(1)
    this.#bytes[this.#length++] = value
  }

  u16(value: number): void {
    const at = this.#claim(2)
    this.#bytes[at] = value >>> 8
    this.#bytes[at + 1] = value
  }

  u32(value: number): void {
    const at = this.#claim(4)
    this.#bytes[at] = value >>> 24
    this.#bytes[at + 1] = value >>> 16
    this.#bytes[at + 2] = value >>> 8
    this.#bytes[at + 3] = value
  }

  /** A whole number in 0 … 2⁵³−1, in eight bytes. */
  u64(value: number): void {
    this.u32(Math.floor(value / TWO_32))
    this.u32(value % TWO_32)
  }

  raw(bytes: Uint8Array): void {
    const { length } = bytes
    const at = this.#claim(length)
    const target = this.#bytes
    // For the few bytes of a key, a loop is faster than the call.
    if (length > 24) target.set(bytes, at)
    else for (let i = 0; i < length; i++) target[at + i] = bytes[i] ?? 0
  }

  /** Text as UTF-8; lone surrogates become U+FFFD. `sizeBytes` is `utf8Length(text)`. */
  text(text: string, sizeBytes: number = utf8Length(text)): void {
    const at = this.#claim(sizeBytes)
    encodeUtf8Into(text, this.#bytes, at)
  }

  #claim(count: number): number {
    const at = this.#length
    if (at + count > this.#bytes.length) this.#grow(count)
    this.#length = at + count
    return at
  }

  #grow(count: number): void {
    // Without spare room, the few bytes behind a long value would double the buffer again.
    const wanted = Math.max(this.#bytes.length * 2, this.#length + count + SPARE_BYTES)
    const larger = new Uint8Array(wanted)
    larger.set(this.#bytes.subarray(0, this.#length))
    this.#bytes = larger
  }
}

/** Holds a message with the largest shared value. Growing anew for each would cause full garbage collections. */
const BORROWED_BYTES_MAX = 262_144
let borrowed = new ByteWriter()

/**
 * Returns a shared, empty writer for one message, which saves a new buffer each time. Call `take`
 * before other code can borrow it. A writer that a huge message has made grow is not kept.
 */
export function borrowWriter(): ByteWriter {
  if (borrowed.capacity > BORROWED_BYTES_MAX) borrowed = new ByteWriter()
  borrowed.clear()
  return borrowed
}

/**
 * A copy of bytes `from` … `to`−1. `slice` would not do: on Node's Buffers, which sockets and
 * ciphers return, it gives a view.
 */
export function copyBytes(bytes: Uint8Array, from = 0, to: number = bytes.length): Uint8Array {
  const copy = new Uint8Array(to - from)
  // For an address or a name, a loop is faster than the call.
  if (copy.length > 32) copy.set(bytes.subarray(from, to))
  else for (let i = 0; i < copy.length; i++) copy[i] = bytes[from + i] ?? 0
  return copy
}

/** V8 holds arrays up to this size in its heap, which is faster than a shared buffer. */
const ON_HEAP_BYTES_MAX = 64
const SHARING_BYTES_MAX = 256
const COPIES_PER_BUFFER = 4
let shared = new ArrayBuffer(0)
let sharedLeftBytes = 0

/**
 * `copyBytes` for stored values that applications do not get. Small ones share a buffer, which saves 70 bytes
 * for each and half the time. The last of them keeps it in memory, so it has room for only four: 1 KiB at most.
 */
export function keptCopy(bytes: Uint8Array, from = 0, to: number = bytes.length): Uint8Array {
  const length = to - from
  if (length <= ON_HEAP_BYTES_MAX || length > SHARING_BYTES_MAX) return copyBytes(bytes, from, to)
  if (length > sharedLeftBytes) {
    sharedLeftBytes = COPIES_PER_BUFFER * length
    shared = new ArrayBuffer(sharedLeftBytes)
  }
  sharedLeftBytes -= length
  const copy = new Uint8Array(shared, sharedLeftBytes, length)
  copy.set(bytes.subarray(from, to))
  return copy
}

/** All of `parts` in one new array. */
export function concat(...parts: readonly Uint8Array[]): Uint8Array {
  return concatAll(parts)
}

/** `concat` for any number of parts. About 120,000 arguments would overflow the stack. */
export function concatAll(parts: readonly Uint8Array[]): Uint8Array {
  let size = 0
  for (const part of parts) size += part.length
  const bytes = new Uint8Array(size)
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}

/** True if both hold the same bytes. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}

/** Writes a number of six bytes in place. Returns the position behind it. */
export function putUint48(target: Uint8Array, at: number, value: number): number {
  const high = Math.floor(value / TWO_32)
  target[at] = high >>> 8
  target[at + 1] = high
  target[at + 2] = value >>> 24
  target[at + 3] = value >>> 16
  target[at + 4] = value >>> 8
  target[at + 5] = value
  return at + 6
}

export function uint48At(bytes: Uint8Array, at: number): number {
  let value = 0
  for (let i = 0; i < 6; i++) value = value * 256 + (bytes[at + i] ?? 0)
  return value
}
