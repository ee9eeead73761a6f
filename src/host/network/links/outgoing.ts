// The messages to one member that it has not confirmed yet, in order. They are written as one
// sequence of bytes, each message with its length in front, and can be written again on a new
// stream.
//
// A message is unwritten, written, and then confirmed or rejected. Invariant: it is settled once, and
// keeps its number within a session. A receipt can arrive while its message is being written again.
// The message then stays until its last byte is out, because the receiver finds the next one by its
// length. A message has its number only once it is written, so an urgent one can overtake unwritten ones.

import type { Millis } from '../../../core/index.ts'
import { type Greeting, REFUSALS_MAX } from '../../../core/wire/index.ts'
import { IGNORED, type Settle } from '../../base/async/waiting.ts'
import { type NotTakenReason, notTaken, tooLarge } from './errors.ts'
import { type MessageLimits, QueueSize, urgentLimits } from './limits.ts'
import { EMPTY_PARCEL, LARGE_BYTES, type Parcel, sizeOf } from './parcel.ts'
import { refusedNumber, refusedReason } from './verdict.ts'

/** The length in front of each message. */
export const MESSAGE_LENGTH_BYTES = 4
/** Smaller messages share encrypted frames, since each frame needs a new cipher. */
const OWN_SEALED_FRAME_BYTES = 49_152
/** A shorter queue is written at once, so its order stays. */
const OVERTAKEN_BYTES_MIN = 1_048_576

/**
 * `member`: any run of the member may receive the message. `session`: only the present session carries it.
 * `control`: the same, and a full queue takes it too; its sender limits the number of these.
 */
export type Scope = 'member' | 'session' | 'control'

/** Receives the outcome of a message. */
export interface Receipt extends Settle<void> {
  /** Nothing waits for `resolve`, so the member may send its receipt late. */
  readonly isUnawaited?: boolean
  /** It overtakes all but urgent messages, and has room of its own. */
  readonly isUrgent?: boolean
  /** The sender has given the message up, so it is not queued, and a new stream does not carry it. */
  readonly isWithdrawn?: boolean
  /** Called when its first byte is written. */
  noteWritten?(): void
  /** Called before `reject` if the message may have arrived all the same. */
  noteUncertain?(): void
  /** Asked of an unwritten message when the path breaks. True rejects it at once, so that it can go another way. */
  takesDetour?(): boolean
}

/** For a message whose outcome does not matter to its sender. */
export const UNAWAITED: Receipt = { isUnawaited: true, ...IGNORED }
export const UNAWAITED_URGENT: Receipt = { isUrgent: true, ...UNAWAITED }

interface Item {
  /** Both are replaced once the message is confirmed, so that the list does not keep their memory. */
  parcel: Parcel
  settle: Receipt
  readonly scope: Scope
  readonly isAwaited: boolean
  readonly isUrgent: boolean
  /** When its first byte was written in this session. */
  writtenMs: Millis | undefined
  refused: NotTakenReason | undefined
}

function noteWritten(item: Item, nowMs: Millis): void {
  if (item.writtenMs !== undefined) return
  item.writtenMs = nowMs
  item.settle.noteWritten?.()
}

export class Outgoing {
  /** The messages that count against the limits. */
  readonly waiting: QueueSize
  readonly urgent: QueueSize
  /** All receipts are awaited, since this node is leaving. */
  isHurried = false
  readonly #to: string
  /** Items before `#head` are confirmed; they are removed from time to time. */
  #items: Item[] = []
  #head = 0
  /** Number of the first item that is not confirmed. */
  #headNumber = 1
  /** The item that is written next, and how much of it is written, with its length. */
  #next = 0
  #offset = 0
  /** The bytes of the present stream that belong to confirmed messages. */
  #confirmedBytes = 0
  /** The number of unconfirmed messages whose receipt is awaited. */
  #awaited = 0
  /** The index behind the last urgent item. */
  #urgentEnd = 0
  /** The size of all unconfirmed messages. */
  #bytes = 0

  constructor(to: string, limits: MessageLimits) {
    this.#to = to
    this.waiting = new QueueSize(limits, to)
    this.urgent = new QueueSize(urgentLimits(limits), to)
  }

  /** Messages that are not confirmed. */
  get size(): number {
    return this.#items.length - this.#head
  }

  /** Whether this node waits for the receipt of one of them, or for their room. */
  get isAwaited(): boolean {
    return this.#awaited > 0 || this.isHurried || this.waiting.isFilling || this.urgent.isFilling
  }

  /** When the oldest of them was first written. */
  get oldestWrittenMs(): Millis | undefined {
    return this.#items[this.#head]?.writtenMs
  }

  /** The offset in the present stream at which the oldest of them ends. */
  get oldestEndBytes(): number {
    const oldest = this.#items[this.#head]
    if (oldest === undefined) return Number.POSITIVE_INFINITY
    return this.#confirmedBytes + MESSAGE_LENGTH_BYTES + sizeOf(oldest.parcel)
  }

  /** Whether a part of a message is not written yet. */
  get isUnwritten(): boolean {
    return this.#next < this.#items.length
  }

  /** Adds a message. If it is too large or too many wait, it is rejected, and the result is false. */
  add(message: Parcel, settle: Receipt, scope: Scope): boolean {
    // It may have waited elsewhere for longer than its sender did.
    const parcel = settle.isWithdrawn === true ? EMPTY_PARCEL : message
    const refusal =
      scope === 'control'
        ? undefined
        : (tooLarge('send', parcel) ?? this.#sizeFor(settle).add(sizeOf(parcel), parcel.count))
    if (refusal === undefined) this.#push(parcel, settle, scope)
    else settle.reject(refusal)
    return refusal === undefined
  }

  #push(parcel: Parcel, settle: Receipt, scope: Scope): void {
    const isAwaited = settle.isUnawaited !== true
    const isUrgent = settle.isUrgent === true
    const item = {
      parcel,
      settle,
      scope,
      isAwaited,
      isUrgent,
      writtenMs: undefined,
      refused: undefined,
    }
    if (isUrgent) this.#insertUrgent(item)
    else this.#items.push(item)
    if (isAwaited) this.#awaited++
    this.#bytes += sizeOf(parcel)
  }

  #insertUrgent(item: Item): void {
    const isShort = this.#bytes < OVERTAKEN_BYTES_MIN
    let at = isShort ? this.#items.length : Math.max(this.#next, this.#urgentEnd)
    while (this.#items[at]?.writtenMs !== undefined) at++
    this.#items.splice(at, 0, item)
    this.#urgentEnd = at + 1
  }

  #sizeFor({ isUrgent }: Pick<Receipt, 'isUrgent'>): QueueSize {
    return isUrgent ? this.urgent : this.waiting
  }

  /** The bytes to write until all urgent messages are out, up to `atMost`. */
  urgentBytes(atMost: number): number {
    let bytes = -this.#offset
    for (let i = this.#next; i < this.#urgentEnd && bytes < atMost; i++)
      bytes += MESSAGE_LENGTH_BYTES + sizeOf(this.#items[i]?.parcel ?? EMPTY_PARCEL)
    return Math.min(bytes, atMost)
  }

  /** The message that is written next. */
  get next(): Parcel | undefined {
    return this.#items[this.#next]?.parcel
  }

  /** Whether both have the same bytes left to write. */
  isLike(other: Outgoing): boolean {
    const left = this.#items.length - this.#next
    if (this.#offset !== other.#offset || left !== other.#items.length - other.#next) return false
    for (let i = 0; i < left; i++)
      if (this.#items[this.#next + i]?.parcel !== other.#items[other.#next + i]?.parcel)
        return false
    return true
  }

  /** Counts as written what a like queue has written since. */
  follow(other: Outgoing, nowMs: Millis): void {
    const next = this.#items.length - (other.#items.length - other.#next)
    this.#offset = other.#offset
    for (let i = this.#next; i < (this.#offset > 0 ? next + 1 : next); i++) {
      const item = this.#items[i]
      if (item !== undefined) noteWritten(item, nowMs)
    }
    this.#next = next
  }

  /** The bytes left to write, up to `atMost`. A large message begins a new frame, which saves a copy of it. */
  unwrittenBytes(atMost: number, isSealing: boolean): number {
    const ownFrameBytes = isSealing ? OWN_SEALED_FRAME_BYTES : LARGE_BYTES
    let bytes = -this.#offset
    for (let i = this.#next; i < this.#items.length && bytes < atMost; i++) {
      const parcel = this.#items[i]?.parcel ?? EMPTY_PARCEL
      if (i > this.#next && parcel.body.length >= ownFrameBytes) break
      bytes += MESSAGE_LENGTH_BYTES + sizeOf(parcel)
    }
    return Math.min(bytes, atMost)
  }

  /** Whether much of the next message is left to write that needs no copy. */
  get isNextLarge(): boolean {
    const { head, body } = this.#items[this.#next]?.parcel ?? EMPTY_PARCEL
    const written = Math.max(0, this.#offset - MESSAGE_LENGTH_BYTES - head.length)
    return body.length - written >= LARGE_BYTES
  }

  /** Bytes of the next message that must be written before its large part. */
  get headBytesLeft(): number {
    const { head } = this.#items[this.#next]?.parcel ?? EMPTY_PARCEL
    return Math.max(0, MESSAGE_LENGTH_BYTES + head.length - this.#offset)
  }

  /** The next bytes of the large part, once everything before it is written. */
  takeLarge(atMost: number): Uint8Array {
    const parcel = this.#items[this.#next]?.parcel ?? EMPTY_PARCEL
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
  fill(target: Uint8Array, from: number, nowMs: Millis): void {
    let at = from
    while (at < target.length) {
      const item = this.#items[this.#next]
      if (item === undefined) return
      noteWritten(item, nowMs)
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

  /** Notes a refusal, or an early receipt. The sender of an urgent message does not wait for earlier ones. */
  refuse(refusal: number): void {
    const number = refusedNumber(refusal)
    if (number < this.#headNumber) return
    const item = this.#items[this.#head + number - this.#headNumber]
    if (item === undefined) return
    item.refused = refusedReason(refusal)
    if (item.isUrgent) this.#report(item, item.refused && notTaken(item.refused, this.#to))
  }

  /** The member has received all messages up to this number. */
  confirm(upTo: number): void {
    // A message that is being written again must stay until its last byte is out.
    this.#settleUpTo(Math.min(upTo, this.#headNumber - 1 + this.#next - this.#head))
    this.#tidy()
  }

  /** A new stream continues the session: everything behind message `taken` is written again. */
  resume({ taken, refused }: Greeting): void {
    // A full list may have lost earlier refusals, so the messages before it cannot count as taken.
    if (refused.length === REFUSALS_MAX) {
      const detail = 'the connection broke before its receipt came'
      this.#settleUpTo(
        refusedNumber(refused[0] ?? 0) - 1,
        notTaken('unreachable', this.#to, detail),
      )
    }
    for (const number of refused) this.refuse(number)
    this.#settleUpTo(taken)
    this.#next = this.#head
    this.#offset = 0
  }

  /**
   * A new session begins, and numbers its messages from 1. It takes over those that no process can have
   * received: they were never written, or only after `unreceivedSinceMs`. The others are rejected.
   */
  restart(error: Error, unreceivedSinceMs: Millis): void {
    this.#keepOnly(
      error,
      ({ scope, writtenMs }) =>
        scope === 'member' && (writtenMs === undefined || writtenMs > unreceivedSinceMs),
    )
  }

  /** Prepares for a new stream. Withdrawn messages become pings, so that the others keep their numbers. */
  beginStream(): void {
    this.#confirmedBytes = 0
    for (const item of this.#items) if (item.settle.isWithdrawn === true) this.#makePing(item)
  }

  /** Rejects the unwritten messages that take a detour. They become pings. */
  recall(error: Error): void {
    const recalled: Receipt[] = []
    for (const item of this.#items.slice(this.#head)) {
      if (item.writtenMs !== undefined || item.settle.takesDetour?.() !== true) continue
      recalled.push(item.settle)
      item.settle = IGNORED
      this.#makePing(item)
    }
    for (const settle of recalled) settle.reject(error)
  }

  #makePing(item: Item): void {
    if (item.scope !== 'control') this.#sizeFor(item).bytes -= sizeOf(item.parcel)
    this.#bytes -= sizeOf(item.parcel)
    item.parcel = EMPTY_PARCEL
  }

  /** Rejects all messages. */
  fail(error: Error): void {
    this.#keepOnly(error, () => false)
  }

  #keepOnly(error: Error, isKept: (item: Item) => boolean): void {
    const items = this.#items.slice(this.#head)
    const rejected = items.filter((item) => !isKept(item))
    this.#items = items.filter(isKept)
    this.#urgentEnd = this.#items.findLastIndex((item) => item.isUrgent) + 1
    for (const item of this.#items) item.writtenMs = undefined
    this.#head = 0
    this.#headNumber = 1
    this.#next = 0
    this.#offset = 0
    for (const item of rejected) this.#settle(item, error)
  }

  #settleUpTo(number: number, error?: Error): void {
    while (this.#headNumber <= number) {
      const item = this.#items[this.#head]
      if (item?.writtenMs === undefined) return
      this.#headNumber++
      this.#head++
      this.#confirmedBytes += MESSAGE_LENGTH_BYTES + sizeOf(item.parcel)
      this.#settle(item, item.refused ? notTaken(item.refused, this.#to) : error)
    }
  }

  #settle(item: Item, error: Error | undefined): void {
    const { parcel, scope } = item
    if (scope !== 'control') this.#sizeFor(item).remove(sizeOf(parcel), parcel.count)
    this.#bytes -= sizeOf(parcel)
    if (item.isAwaited) this.#awaited--
    item.parcel = EMPTY_PARCEL
    this.#report(item, error)
  }

  #report(item: Item, error: Error | undefined): void {
    const { settle } = item
    item.settle = IGNORED
    if (error === undefined) return settle.resolve()
    if (item.writtenMs !== undefined && item.refused === undefined) settle.noteUncertain?.()
    settle.reject(error)
  }

  /** Removes confirmed items once they are half of the list, so that each is moved once at most. */
  #tidy(): void {
    if (this.#head < 64 || this.#head * 2 < this.#items.length) return
    this.#items = this.#items.slice(this.#head)
    this.#next -= this.#head
    this.#urgentEnd = Math.max(0, this.#urgentEnd - this.#head)
    this.#head = 0
  }
}
