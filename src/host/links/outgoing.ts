// The messages to one member that it has not confirmed yet, in order. They are written as one
// sequence of bytes, each message with its length in front, and can be written again on a new
// stream.

import { HearsayError } from '../../core/index.ts'
import type { Settle } from '../waiting.ts'
import { notTaken } from './errors.ts'
import { LARGE_BYTES, NO_BYTES, type Parcel, sizeOf } from './parcel.ts'

/** The length in front of each message. */
export const MESSAGE_LENGTH_BYTES = 4
/** The most bytes and messages that wait for one member, unless it is a single message. */
const WAITING_BYTES_MAX = 64 * 1_048_576
const WAITING_MAX = 100_000

const NOTHING: Parcel = { head: NO_BYTES, body: NO_BYTES }

interface Item {
  /** Empty once the message is confirmed, so that the list does not keep its memory. */
  parcel: Parcel
  readonly settle: Settle<void>
  isRefused: boolean
}

export class Outgoing {
  readonly #to: string
  /** Items before `#head` are confirmed; they are removed from time to time. */
  #items: Item[] = []
  #head = 0
  /** Number of the first item that is not confirmed. */
  #headNumber = 1
  /** The item that is written next, and how much of it is written, with its length. */
  #next = 0
  #offset = 0
  #waitingBytes = 0

  constructor(to: string) {
    this.#to = to
  }

  /** Messages that are not confirmed. */
  get size(): number {
    return this.#items.length - this.#head
  }

  get waitingBytes(): number {
    return this.#waitingBytes
  }

  /** Whether a part of a message is not written yet. */
  get isUnwritten(): boolean {
    return this.#next < this.#items.length
  }

  /** Whether a message is written, but not confirmed. */
  get isUnconfirmed(): boolean {
    return this.#next > this.#head || this.#offset > 0
  }

  /** Adds a message. If too many wait, it is rejected with `HEARSAY_QUEUE_FULL`, and the result is false. */
  add(parcel: Parcel, settle: Settle<void>): boolean {
    const { size } = this
    const sizeBytes = sizeOf(parcel)
    const isFull = this.#waitingBytes + sizeBytes > WAITING_BYTES_MAX || size >= WAITING_MAX
    if (size > 0 && isFull) {
      const waiting = `${size} messages with ${this.#waitingBytes} bytes wait for ${this.#to}`
      const text = `send: ${waiting}, which is the limit; await earlier ones before you send more`
      settle.reject(new HearsayError('HEARSAY_QUEUE_FULL', text))
      return false
    }
    this.#items.push({ parcel, settle, isRefused: false })
    this.#waitingBytes += sizeBytes
    return true
  }

  /** The bytes left to write, up to `atMost`. Unless `withLarge`, only those before the next large message. */
  unwrittenBytes(atMost: number, withLarge = true): number {
    let bytes = -this.#offset
    for (let i = this.#next; i < this.#items.length && bytes < atMost; i++) {
      const parcel = this.#items[i]?.parcel ?? NOTHING
      if (!withLarge && i > this.#next && parcel.body.length > 0) break
      bytes += MESSAGE_LENGTH_BYTES + sizeOf(parcel)
    }
    return Math.min(bytes, atMost)
  }

  /** Whether much of the next message is left to write that needs no copy. */
  get isNextLarge(): boolean {
    const { head, body } = this.#items[this.#next]?.parcel ?? NOTHING
    const written = Math.max(0, this.#offset - MESSAGE_LENGTH_BYTES - head.length)
    return body.length - written >= LARGE_BYTES
  }

  /** Bytes of the next message that must be written before its large part. */
  get headBytesLeft(): number {
    const { head } = this.#items[this.#next]?.parcel ?? NOTHING
    return Math.max(0, MESSAGE_LENGTH_BYTES + head.length - this.#offset)
  }

  /** The next bytes of the large part, once everything before it is written. */
  takeLarge(atMost: number): Uint8Array {
    const parcel = this.#items[this.#next]?.parcel ?? NOTHING
    const start = this.#offset - MESSAGE_LENGTH_BYTES - parcel.head.length
    const taken = parcel.body.subarray(start, start + Math.max(1, atMost))
    this.#offset += taken.length
    this.#endMessage(parcel)
    return taken
  }

  #endMessage(parcel: Parcel): void {
    if (this.#offset < MESSAGE_LENGTH_BYTES + sizeOf(parcel)) return
    this.#next++
    this.#offset = 0
  }

  /** Writes the next bytes of the sequence into `target`, from `from` to its end. */
  fill(target: Uint8Array, from: number): void {
    let at = from
    while (at < target.length) {
      const item = this.#items[this.#next]
      if (item === undefined) return
      at = this.#write(item.parcel, target, at)
    }
  }

  #write(parcel: Parcel, target: Uint8Array, from: number): number {
    const { head, body } = parcel
    const sizeBytes = sizeOf(parcel)
    let at = from
    while (this.#offset < MESSAGE_LENGTH_BYTES && at < target.length) {
      target[at++] = sizeBytes >>> (24 - 8 * this.#offset++)
    }
    at = this.#copy(head, MESSAGE_LENGTH_BYTES, target, at)
    if (body.length > 0) at = this.#copy(body, MESSAGE_LENGTH_BYTES + head.length, target, at)
    this.#endMessage(parcel)
    return at
  }

  /** Copies what is left of a part that begins at `begin` of the message. */
  #copy(part: Uint8Array, begin: number, target: Uint8Array, at: number): number {
    const start = this.#offset - begin
    const count = Math.min(part.length - start, target.length - at)
    if (start < 0 || count <= 0) return at
    target.set(count === part.length ? part : part.subarray(start, start + count), at)
    this.#offset += count
    return at + count
  }

  /** The member has received this message, but nobody there listens to it. */
  refuse(number: number): void {
    if (number < this.#headNumber) return
    const item = this.#items[this.#head + number - this.#headNumber]
    if (item !== undefined) item.isRefused = true
  }

  /** The member has received all messages up to this number. */
  confirm(upTo: number): void {
    while (this.#headNumber <= upTo && this.#head < this.#next) {
      const item = this.#items[this.#head]
      if (item === undefined) return
      this.#headNumber++
      this.#head++
      this.#waitingBytes -= sizeOf(item.parcel)
      item.parcel = NOTHING
      if (item.isRefused) item.settle.reject(notTaken('no-listener', this.#to))
      else item.settle.resolve()
    }
    this.#tidy()
  }

  /** A new stream begins: everything behind message `taken` is written again. */
  resume(taken: number): void {
    this.confirm(taken)
    this.#next = this.#head
    this.#offset = 0
  }

  /**
   * The member has forgotten us, or its process is another one: messages that may have arrived there
   * are rejected, the others are numbered from 1.
   */
  restart(error: HearsayError): void {
    const sent = this.#items.slice(this.#head, this.#next + (this.#offset > 0 ? 1 : 0))
    this.#items = this.#items.slice(this.#head + sent.length)
    this.#head = 0
    this.#headNumber = 1
    this.#next = 0
    this.#offset = 0
    this.#reject(sent, error)
  }

  /** Rejects all messages. */
  fail(error: Error): void {
    const items = this.#items.slice(this.#head)
    this.#headNumber += items.length
    this.#items = []
    this.#head = 0
    this.#next = 0
    this.#offset = 0
    this.#reject(items, error)
  }

  #reject(items: readonly Item[], error: Error): void {
    for (const { parcel, settle } of items) {
      this.#waitingBytes -= sizeOf(parcel)
      settle.reject(error)
    }
  }

  /** Removes confirmed items once they are half of the list, so that each is moved once at most. */
  #tidy(): void {
    if (this.#head < 64 || this.#head * 2 < this.#items.length) return
    this.#items = this.#items.slice(this.#head)
    this.#next -= this.#head
    this.#head = 0
  }
}
