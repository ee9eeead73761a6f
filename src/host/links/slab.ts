// Cuts the small frames of a stream out of larger arrays, as Node's pool of Buffers does. That is much
// cheaper than memory of its own for each frame.

const SLAB_BYTES = 4096
const CUT_BYTES_MAX = 1024

export class Slab {
  #buffer = new ArrayBuffer(0)
  #used = 0

  /** An array of zeros that no other call returns. */
  take(length: number): Uint8Array {
    if (length > CUT_BYTES_MAX) return new Uint8Array(length)
    if (this.#used + length > this.#buffer.byteLength) {
      this.#buffer = new ArrayBuffer(SLAB_BYTES)
      this.#used = 0
    }
    this.#used += length
    return new Uint8Array(this.#buffer, this.#used - length, length)
  }
}
