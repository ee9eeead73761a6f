// Puts the messages of one stream together again from its bytes: each has its length in front.

import { MESSAGE_LENGTH_BYTES } from './outgoing.ts'
import { HEADERS_BYTES_MAX, LARGE_BYTES, PAYLOAD_BYTES_MAX } from './parcel.ts'

const EMPTY = new Uint8Array(0)

/** The largest payload with the headers, kind, number and name in front. */
const MESSAGE_BYTES_MAX = PAYLOAD_BYTES_MAX + HEADERS_BYTES_MAX + 1024
/**
 * Memory for a longer message grows with the bytes that arrive. A payload of 1 MiB fits in with its
 * name, so that it needs one array.
 */
const RESERVED_BYTES_MAX = 1_048_576 + 1024
const GROWTH = 8

/** A copy of a shorter message costs little. */
const LENT_BYTES_MIN = 1024

/** With `isLent`, the message shares the memory of its frame, and must be copied before the application sees it. */
export type Take = (message: Uint8Array, isLent?: boolean) => void

export class Incoming {
  /** Bytes of a length that has not arrived whole. */
  #head: Uint8Array = EMPTY
  #message: Uint8Array | undefined
  #length = 0
  #filled = 0

  /**
   * Calls `take` for each message that is complete. False if a length is beyond the limit. If `bytes` are
   * owned, a large message at their end takes over their memory, and other long ones are lent.
   */
  push(bytes: Uint8Array, take: Take, isOwned = false): boolean {
    let at = this.#message === undefined ? 0 : this.#continue(bytes, 0, take)
    while (at < bytes.length) {
      const left = bytes.length - at
      if (this.#head.length + left < MESSAGE_LENGTH_BYTES) {
        this.#head = Uint8Array.of(...this.#head, ...bytes.subarray(at))
        return true
      }
      this.#length = this.#readLength(bytes, at)
      if (this.#length > MESSAGE_BYTES_MAX) return false
      at += MESSAGE_LENGTH_BYTES - this.#head.length
      this.#head = EMPTY
      const end = at + this.#length
      if (end <= bytes.length) {
        const takesOver =
          isOwned && end === bytes.length && this.#length >= Math.max(at, LARGE_BYTES)
        if (takesOver) take(bytes.subarray(at))
        else if (isOwned && this.#length >= LENT_BYTES_MIN) take(bytes.subarray(at, end), true)
        else take(Uint8Array.prototype.slice.call(bytes, at, end))
        at = end
      } else {
        this.#message = new Uint8Array(Math.min(this.#length, RESERVED_BYTES_MAX))
        this.#filled = 0
        at = this.#continue(bytes, at, take)
      }
    }
    return true
  }

  #readLength(bytes: Uint8Array, at: number): number {
    let length = 0
    for (let i = 0; i < MESSAGE_LENGTH_BYTES; i++) {
      const byte = i < this.#head.length ? this.#head[i] : bytes[at + i - this.#head.length]
      length = length * 256 + (byte ?? 0)
    }
    return length
  }

  /** Adds to the message that has begun; returns where the next one begins. */
  #continue(bytes: Uint8Array, from: number, take: Take): number {
    const end = Math.min(bytes.length, from + this.#length - this.#filled)
    const needed = this.#filled + end - from
    let message = this.#message ?? EMPTY
    if (needed > message.length) {
      const larger = new Uint8Array(
        Math.min(this.#length, Math.max(needed, message.length * GROWTH)),
      )
      larger.set(message.subarray(0, this.#filled))
      message = larger
      this.#message = larger
    }
    message.set(bytes.subarray(from, end), this.#filled)
    this.#filled = needed
    if (needed === this.#length) {
      this.#message = undefined
      take(message)
    }
    return end
  }
}
