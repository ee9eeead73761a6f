// One stream of a link while it carries frames. Each frame says how far its sender has received, so
// that the other side can forget confirmed messages and limits what is under way.
//
// A received message is read, taken, and then confirmed. Invariant: a frame confirms only messages
// that are taken, and none behind a refusal that is still unsent. Otherwise the sender would count a
// waiting or refused message as delivered.
//
// A frame has a flag if its sender awaits none of its open receipts. So the latest frame alone says whether
// a receipt may be late, and an empty one without the flag asks for it.

import { putUint48, uint48At } from '../../../core/base/bytes.ts'
import type { Millis, StreamId } from '../../../core/index.ts'
import { LINK_LENGTH_BYTES, LINK_PLAIN_BYTES_MAX, LinkFrames } from '../../../core/wire/index.ts'
import { Incoming, type Take } from './incoming.ts'
import { MESSAGE_LENGTH_BYTES, type Outgoing } from './outgoing.ts'
import { borrowBytes, cutBytes } from './slab.ts'
import { earlyReceiptOf, refusedNumber, type Verdict } from './verdict.ts'

/** The most bytes that are written but not received yet. They may fill the buffers of a slow peer. */
const UNDER_WAY_BYTES_MAX = 16 * 1_048_576
/** Urgent messages may go beyond that, behind the rest of the largest message that may have begun. */
const URGENT_UNDER_WAY_BYTES_MAX = 56 * 1_048_576
/** Parts of a message are confirmed after this many bytes, or this time, and the rest with its end. */
const RECEIPT_BYTES = 4 * 1_048_576
const RECEIPT_MS = 500
/** Receipts for less than this may wait for a moment. */
const RECEIPT_MESSAGES = 250
const RECEIPT_SOON_BYTES = 1_048_576
/** Frames share a system call up to this size. */
const WRITE_BYTES = 1_048_576
const NUMBER_BYTES = 6
/** Messages taken, bytes received, and the number of refusals. */
const HEAD_BYTES = 2 * NUMBER_BYTES + 1
const REFUSALS_PER_FRAME = 255
/** The flag, which is added to the received bytes. */
const UNAWAITED = 2 ** 47
/** The first piece of a longer frame has at least this much. */
const LARGE_FRAME_BYTES = 2048

export interface ConnectionParts {
  readonly stream: StreamId
  readonly frames: LinkFrames
  /** Messages of the other side that were taken before this stream began. */
  readonly taken: number
  readonly nowMs: Millis
}

/** What a frame says besides its messages. */
export interface FrameHead {
  /** Messages of the other side that we have taken. */
  readonly taken: number
  /** Refusals that were not reported yet. */
  readonly refused: number[]
  readonly nowMs: Millis
  /** Write a frame even if there is nothing new. */
  readonly always: boolean
}

export interface Sharer {
  readonly connection: Connection
  readonly queue: Outgoing
}

export class Connection {
  readonly stream: StreamId
  /** Messages of the other side that were taken before this stream began. */
  readonly takenBefore: number
  readonly #frames: LinkFrames
  /** Those that are still unsent. */
  readonly #earlyReceipts: number[] = []
  /** The next piece to read. */
  #piece: ReturnType<LinkFrames['next']>
  readonly #incoming = new Incoming()
  #number: number
  #writtenBytes = 0
  #confirmedBytes = 0
  #readBytes = 0
  /** Whole messages that were read but not taken yet, and where the last taken one ends. */
  #untaken = 0
  #takenBytes = 0
  #toldBytes = 0
  #toldNumber: number
  /** When a frame was last written, or the stream began. */
  toldMs: Millis
  /** When a frame last arrived, or the stream began. */
  heardMs: Millis
  /** Since when written bytes await their receipt without any progress. */
  awaitingSinceMs: Millis | undefined
  /** When the first awaited message was written since a frame last arrived. */
  #askedMs: Millis | undefined
  /** Whether this stream has made any progress. */
  hasProgressed = false
  /** Whether the other side may be waiting for a receipt. */
  isAwaited = true

  constructor({ stream, frames, taken, nowMs }: ConnectionParts) {
    this.stream = stream
    this.takenBefore = taken
    this.#frames = frames
    this.#number = taken
    this.#toldNumber = taken
    this.toldMs = nowMs
    this.heardMs = nowMs
  }

  /** The bytes that a receipt covers. It must not reach beyond a message that still waits. */
  get #receivedBytes(): number {
    return this.#untaken > 0 ? Math.max(this.#takenBytes, this.#toldBytes) : this.#readBytes
  }

  /** The number of the last message of `read`. */
  get lastNumber(): number {
    return this.#number + this.#untaken
  }

  /** Confirms or refuses that message ahead of those that wait. */
  noteTakenEarly(verdict: Verdict): void {
    this.#earlyReceipts.push(earlyReceiptOf(this.lastNumber, verdict))
  }

  /** Counts the oldest message of `read` as taken, and returns its number. */
  noteTaken(message: Uint8Array): number {
    this.#untaken--
    this.#takenBytes += MESSAGE_LENGTH_BYTES + message.length
    return ++this.#number
  }

  /** Whether a confirmation is due: whole messages have arrived, or much of one. */
  get owesReceipt(): boolean {
    if (this.#earlyReceipts.length > 0) return true
    const untoldBytes = this.#receivedBytes - this.#toldBytes
    if (this.#number > this.#toldNumber || untoldBytes >= RECEIPT_BYTES) return true
    return untoldBytes > 0 && this.heardMs - this.toldMs >= RECEIPT_MS
  }

  /** Whether so much is unconfirmed that the sender may have to wait for it. */
  get owesMuch(): boolean {
    return (
      this.#number - this.#toldNumber >= RECEIPT_MESSAGES ||
      this.#receivedBytes - this.#toldBytes >= RECEIPT_SOON_BYTES
    )
  }

  get #roomBytes(): number {
    return UNDER_WAY_BYTES_MAX - (this.#writtenBytes - this.#confirmedBytes)
  }

  #roomBytesFor(queue: Outgoing): number {
    const room = this.#roomBytes
    if (room >= WRITE_BYTES) return room
    const urgentRoom = room + URGENT_UNDER_WAY_BYTES_MAX - UNDER_WAY_BYTES_MAX
    return Math.max(room, queue.urgentBytes(Math.min(urgentRoom, WRITE_BYTES)))
  }

  /** Whether the next frames may be shared ones. A receipt that is due needs a frame of this stream alone. */
  get mayShare(): boolean {
    if (!this.#frames.isSealing || this.#roomBytes < WRITE_BYTES) return false
    return !(this.owesReceipt && (this.isAwaited || this.owesMuch))
  }

  /** The arrays of the next few frames of connections that may share them, and whose queues are alike. */
  static writeShared(all: readonly Sharer[], queue: Outgoing, nowMs: Millis): Uint8Array[] {
    const frames = all.map(({ connection }) => connection.#frames)
    const most = Math.min(...frames.map(({ bytesMax }) => bytesMax)) - HEAD_BYTES
    const flag = all.some((one) => one.queue.isAwaited) ? 0 : UNAWAITED
    const from = LINK_LENGTH_BYTES + HEAD_BYTES
    const parts: Uint8Array[] = []
    let dataBytes = 0
    while (queue.isUnwritten && dataBytes + most <= WRITE_BYTES) {
      const frame = borrowBytes(from + queue.unwrittenBytes(most, true)).fill(0, 0, from)
      putUint48(frame, LINK_LENGTH_BYTES + NUMBER_BYTES, flag)
      queue.fill(frame, from, nowMs)
      dataBytes += frame.length - from
      parts.push(...LinkFrames.packShared(frames, frame))
    }
    for (const one of all) {
      one.queue.follow(queue, nowMs)
      one.connection.#noteWritten(one.queue, dataBytes, nowMs)
    }
    return parts
  }

  #noteWritten(queue: Outgoing, dataBytes: number, nowMs: Millis): void {
    if (dataBytes > 0) this.awaitingSinceMs ??= nowMs
    if (dataBytes > 0 && queue.isAwaited) this.#askedMs ??= nowMs
    this.#writtenBytes += dataBytes
  }

  /** The arrays of the next few frames. */
  writeSome(queue: Outgoing, head: FrameHead): readonly Uint8Array[] {
    const endBytes = this.#writtenBytes + WRITE_BYTES
    let parts = this.write(queue, head) ?? []
    while (queue.isUnwritten && this.#writtenBytes < endBytes) {
      const frame = this.write(queue, { ...head, always: false })
      if (frame === undefined) break
      parts = parts.concat(frame)
    }
    return parts
  }

  /**
   * The next frame in one or more arrays: as much of the queue as may be under way. Undefined if there
   * is none.
   */
  write(queue: Outgoing, head: FrameHead): readonly Uint8Array[] | undefined {
    const { taken, refused, nowMs, always } = head
    const room = this.#roomBytesFor(queue)
    const early = this.#earlyReceipts
    const listed = Math.min(refused.length + early.length, REFUSALS_PER_FRAME)
    const headBytes = HEAD_BYTES + NUMBER_BYTES * listed
    const most = Math.min(room, this.#frames.bytesMax - headBytes)
    // Much of one message is written without a copy, unless it is encrypted.
    const { isSealing } = this.#frames
    const isLarge = most > 0 && !isSealing && queue.isNextLarge
    const copiedBytes = isLarge
      ? queue.headBytesLeft
      : queue.unwrittenBytes(Math.max(0, most), isSealing)
    const isNews = this.owesReceipt || refused.length > 0 || always
    if (copiedBytes === 0 && !isLarge && !isNews) return undefined
    const told = refused.splice(0, REFUSALS_PER_FRAME)
    if (early.length > 0) told.push(...early.splice(0, listed - told.length))
    const allocate = isSealing ? borrowBytes : cutBytes
    const frame = allocate(LINK_LENGTH_BYTES + headBytes + copiedBytes)
    // Messages behind the last refusal that fits are confirmed by the next frame.
    const confirmed = refused.length > 0 ? refusedNumber(told.at(-1) ?? taken) : taken
    let at = putUint48(frame, LINK_LENGTH_BYTES, confirmed)
    const flag = queue.isAwaited ? 0 : UNAWAITED
    at = putUint48(frame, at, this.#receivedBytes + flag)
    frame[at++] = told.length
    for (const number of told) at = putUint48(frame, at, number)
    queue.fill(frame, at, nowMs)
    const largeMax = Math.min(room, LINK_PLAIN_BYTES_MAX) - headBytes - copiedBytes
    const large = isLarge ? queue.takeLarge(largeMax) : undefined
    this.#noteWritten(queue, copiedBytes + (large?.length ?? 0), nowMs)
    this.#toldBytes = this.#receivedBytes
    this.#toldNumber = this.#number
    this.toldMs = nowMs
    const packed = this.#frames.packInParts(frame, large?.length)
    return large === undefined ? packed : [...packed, large]
  }

  /** Notes that bytes arrive. Returns for how long this node has waited for any. */
  noteHeard(nowMs: Millis): Millis {
    const waitedMs = nowMs - (this.#askedMs ?? nowMs)
    this.#askedMs = undefined
    this.heardMs = nowMs
    return waitedMs
  }

  /** Adds received bytes. True if a valid frame has arrived, false for an invalid one, else undefined. */
  push(bytes: Uint8Array): boolean | undefined {
    this.#frames.push(bytes)
    this.#piece = this.#frames.next()
    return this.#piece === undefined ? undefined : typeof this.#piece !== 'string'
  }

  /**
   * Reads the bytes of the last `push`: confirms messages of the queue, and calls `take` for each new
   * message. False if the stream must end.
   */
  read(queue: Outgoing, take: Take): boolean {
    for (; ; this.#piece = this.#frames.next()) {
      const piece = this.#piece
      if (piece === undefined) return true
      if (typeof piece === 'string') return false
      const from = piece.isFirst ? this.#readHead(piece.bytes, queue) : 0
      if (from === undefined || !this.#readData(piece.bytes.subarray(from), take, piece.isOwned))
        return false
    }
  }

  /** Returns where the data begins; undefined if the frame is too short, or the stream is out of step. */
  #readHead(content: Uint8Array, queue: Outgoing): number | undefined {
    const refusals = content[HEAD_BYTES - 1] ?? 0
    const from = HEAD_BYTES + refusals * NUMBER_BYTES
    if (content.length < from) return undefined
    for (let i = 0; i < refusals; i++) {
      queue.refuse(uint48At(content, HEAD_BYTES + i * NUMBER_BYTES))
    }
    queue.confirm(uint48At(content, 0))
    const flagged = uint48At(content, NUMBER_BYTES)
    this.isAwaited = flagged < UNAWAITED
    const receivedBytes = Math.min(flagged % UNAWAITED, this.#writtenBytes)
    // The member has all bytes of a message and still waits for its end, so its length was damaged.
    if (receivedBytes >= queue.oldestEndBytes && refusals < REFUSALS_PER_FRAME) return undefined
    // A shared frame has zeros in place of a receipt.
    const confirmedBytes = Math.max(receivedBytes, this.#confirmedBytes)
    // Small frames without a new receipt are no progress. Behind large ones, a receipt may be on its way.
    if (confirmedBytes > this.#confirmedBytes || content.length >= LARGE_FRAME_BYTES) {
      this.hasProgressed = true
      this.awaitingSinceMs = confirmedBytes < this.#writtenBytes ? this.heardMs : undefined
    }
    this.#confirmedBytes = confirmedBytes
    return from
  }

  #readData(data: Uint8Array, take: Take, isOwned = false): boolean {
    this.#readBytes += data.length
    const count: Take = (message, isLent) => {
      this.#untaken++
      take(message, isLent)
    }
    return this.#incoming.push(data, count, isOwned)
  }
}
