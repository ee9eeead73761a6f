// The link to one member: its messages in both directions, and the stream that carries them. A lost
// stream is opened again, and continues behind the last message that arrived.

import type { Address, CloseReason, Millis, StreamId } from '../../core/index.ts'
import { type Greeting, REFUSALS_MAX, type WireSettings } from '../../core/wire/index.ts'
import type { Alarm, Clock } from '../clock.ts'
import type { Transport } from '../transport.ts'
import type { Settle } from '../waiting.ts'
import { notTaken } from './errors.ts'
import { type Agreed, Handshake, type Progress } from './handshake.ts'
import type { Line } from './line.ts'
import { Outgoing } from './outgoing.ts'
import type { Parcel } from './parcel.ts'
import { ReceiptPace } from './receipt-pace.ts'

/** What the links of a node share. */
export interface LinkParts {
  readonly selfName: string
  readonly clock: Clock
  readonly transport: Transport
  readonly wire: WireSettings
  /** How long messages wait for a connection. */
  readonly timeoutMs: Millis
  /** The address of a living member. */
  readonly addressOf: (name: string) => Address | undefined
  /** The id of the next stream that a link opens; its inputs come to that link. */
  readonly claim: (link: Link) => StreamId
  readonly release: (stream: StreamId) => void
  /** A number that no link of this name had before, in this process or an earlier one. */
  readonly takeSession: () => number
  /** Passes a message to its listeners; false if there are none. */
  readonly deliver: (message: Uint8Array, from: string) => boolean
}

const REDIAL_MS = [50, 250, 1000] as const
/** Without any answer to a written message for so long, another stream is tried. */
const STALL_MS = 5000
const IDLE_MS = 60_000
const LOOK_MS = 1000

export class Link {
  readonly name: string
  readonly #parts: LinkParts
  readonly #queue: Outgoing
  readonly #alarm: Alarm
  readonly #session: number
  /** The session of the member, and how many of its messages we have taken. */
  #theirSession = 0
  #taken = 0
  /** Refused messages: those not reported on this stream, and the last ones for the next greeting. */
  #refusalsToTell: number[] = []
  #refusals: number[] = []
  #line: Line | undefined
  readonly #handshake: Handshake
  #dials = 0
  #redialAtMs = 0
  #lastReason = 'no answer'
  /** Since when messages wait without a connection. */
  #waitingSinceMs: Millis | undefined
  #isFlushPlanned = false
  readonly #receiptAlarm: Alarm
  readonly #receiptPace = new ReceiptPace()
  #receiptAtMs = Number.POSITIVE_INFINITY
  #alarmAtMs = Number.POSITIVE_INFINITY
  #usedMs: Millis
  #onDrained: (() => void)[] = []

  constructor(name: string, parts: LinkParts) {
    this.name = name
    this.#parts = parts
    this.#queue = new Outgoing(name)
    this.#alarm = parts.clock.alarm(() => this.#look())
    this.#receiptAlarm = parts.clock.alarm(() => this.#sendReceipt())
    this.#session = parts.takeSession()
    this.#handshake = new Handshake({
      ...parts,
      name,
      progress: () => this.#progress(),
      hangUp: (stream) => this.#hangUp(stream),
    })
    this.#usedMs = parts.clock.now()
  }

  /** Messages that the member has not confirmed, and their bytes. */
  get waiting(): { readonly messages: number; readonly bytes: number } {
    return { messages: this.#queue.size, bytes: this.#queue.waitingBytes }
  }

  get isConnected(): boolean {
    return this.#line !== undefined
  }

  /** Sends a message; `settle` resolves when the member has it, and rejects when it does not take it. */
  send(message: Parcel, settle: Settle<void>): void {
    if (!this.#queue.add(message, settle)) return
    if (this.#line !== undefined) return this.#planFlush()
    this.#waitingSinceMs ??= this.#parts.clock.now()
    if (!this.#handshake.isRunning) this.#look()
  }

  /** Resolves when no message waits any more. */
  drained(): Promise<void> {
    if (this.#queue.size === 0) return Promise.resolve()
    return new Promise((resolve) => this.#onDrained.push(resolve))
  }

  /** Ends the link: rejects what waits, and closes its streams. */
  end(error: Error): void {
    if (this.#receiptAtMs < Number.POSITIVE_INFINITY) this.#flush()
    this.#alarm.clear()
    this.#receiptAlarm.clear()
    this.#handshake.stop()
    this.#dropLine()
    this.#queue.fail(error)
    this.#noteDrained()
  }

  #noteDrained(): void {
    if (this.#queue.size > 0) return
    for (const resolve of this.#onDrained.splice(0)) resolve()
  }

  // ---- streams --------------------------------------------------------------------------

  #progress(): Progress {
    return {
      session: this.#session,
      of: this.#theirSession,
      taken: this.#taken,
      refused: this.#refusals,
    }
  }

  #startDial(): void {
    const address = this.#parts.addressOf(this.name)
    if (address === undefined) return
    this.#dials++
    this.#handshake.dial(this.#parts.claim(this), address, this.#dials)
  }

  opened(stream: StreamId): void {
    this.#handshake.opened(stream)
  }

  /** Answers the hello of the member. False if the stream is not wanted. */
  accept(stream: StreamId, hello: Greeting): boolean {
    const isWanted = this.#handshake.accept(stream, hello)
    if (isWanted) this.#lookBy(this.#parts.clock.now() + LOOK_MS)
    return isWanted
  }

  received(stream: StreamId, bytes: Uint8Array): void {
    const agreed = this.#handshake.received(stream, bytes)
    if (agreed === false) {
      this.#lastReason =
        'its answer was not the expected one: does another process use its address?'
      return
    }
    if (agreed !== undefined) this.#begin(agreed)
    if (agreed?.isDialled) return this.#flush({ always: true })
    const line = this.#line
    if (line?.stream !== stream) return
    line.heardMs = this.#parts.clock.now()
    const isGood = line.read(bytes, this.#queue, (message, n) => this.#take(message, n))
    if (!isGood) {
      this.#lastReason = 'it sent what could not be read'
      this.#dropLine()
      return this.#look()
    }
    this.#noteDrained()
    if (line.owesReceipt) this.#planReceipt(line)
    if (this.#queue.isUnwritten) this.#planFlush()
  }

  closed(stream: StreamId, reason: CloseReason): void {
    this.#parts.release(stream)
    if (this.#handshake.closed(stream)) this.#lastReason = REASON_TEXT[reason]
    if (this.#line?.stream === stream) this.#line = undefined
    // The process has ended: a running member always listens.
    const isAlone = this.#line === undefined && !this.#handshake.isRunning
    if (reason === 'refused' && isAlone) this.#fail()
    this.#planRedial()
  }

  /** Rejects what waits. */
  #fail(): void {
    this.#waitingSinceMs = undefined
    this.#dials = 0
    this.#queue.fail(notTaken('unreachable', this.name, this.#lastReason))
    this.#noteDrained()
  }

  #planRedial(): void {
    if (this.#line !== undefined || this.#queue.size === 0) return
    const nowMs = this.#parts.clock.now()
    this.#waitingSinceMs ??= nowMs
    this.#redialAtMs = nowMs + (REDIAL_MS[Math.max(0, this.#dials - 1)] ?? LOOK_MS)
    this.#lookBy(this.#redialAtMs)
  }

  #begin({ line, greeting }: Agreed): void {
    this.#dropLine()
    this.#line = line
    this.#parts.transport.lend?.(line.stream)
    this.#dials = 0
    this.#waitingSinceMs = undefined
    if (greeting.session !== this.#theirSession) {
      this.#theirSession = greeting.session
      this.#taken = 0
      this.#refusals = []
    }
    this.#refusalsToTell = []
    for (const number of greeting.refused) this.#queue.refuse(number)
    if (greeting.of === this.#session) this.#queue.resume(greeting.taken)
    else this.#queue.restart(notTaken('restarted', this.name))
    this.#planFlush()
    this.#lookBy(this.#parts.clock.now() + LOOK_MS)
  }

  #take(message: Uint8Array, number: number): void {
    // A message from before the stream was lost may come again.
    if (number <= this.#taken) return
    this.#taken = number
    if (this.#parts.deliver(message, this.name)) return
    this.#refusalsToTell.push(number)
    this.#refusals.push(number)
    if (this.#refusals.length > 2 * REFUSALS_MAX) this.#refusals.splice(0, REFUSALS_MAX)
  }

  // ---- writing --------------------------------------------------------------------------

  /** Writes once the present code has sent all its messages. */
  #planFlush(): void {
    if (this.#isFlushPlanned) return
    this.#isFlushPlanned = true
    void Promise.resolve().then(() => {
      this.#isFlushPlanned = false
      this.#flush()
    })
  }

  /**
   * Confirms what has arrived: after the listeners were called, so that the receipt travels with their
   * answers, or a little later.
   */
  #planReceipt(line: Line): void {
    // One turn of the event loop may read megabytes, and the sender would stand still meanwhile.
    if (line.owesMuch) return this.#planFlush()
    const nowMs = line.heardMs
    const delayMs = this.#receiptPace.arrived(nowMs)
    if (nowMs + delayMs >= this.#receiptAtMs) return
    this.#receiptAtMs = nowMs + delayMs
    if (delayMs > 0) return this.#receiptAlarm.set(this.#receiptAtMs)
    this.#receiptAlarm.clear()
    this.#parts.clock.soon(() => {
      this.#receiptAtMs = Number.POSITIVE_INFINITY
      this.#flush()
    })
  }

  #sendReceipt(): void {
    this.#receiptAtMs = Number.POSITIVE_INFINITY
    const nowMs = this.#parts.clock.now()
    const waitMs = this.#receiptPace.due(nowMs, this.#line?.toldMs ?? nowMs)
    if (waitMs === 0) return this.#flush()
    this.#receiptAtMs = nowMs + waitMs
    this.#receiptAlarm.set(this.#receiptAtMs)
  }

  #flush({ always = false }: { readonly always?: boolean } = {}): void {
    const line = this.#line
    if (line === undefined) return
    const nowMs = this.#parts.clock.now()
    let isFirst = always
    for (;;) {
      const frame = line.write(this.#queue, {
        taken: this.#taken,
        refused: this.#refusalsToTell,
        nowMs,
        always: isFirst,
      })
      isFirst = false
      if (frame === undefined) return
      this.#usedMs = nowMs
      for (const bytes of frame) this.#parts.transport.write(line.stream, bytes)
      this.#lookBy(nowMs + LOOK_MS)
    }
  }

  // ---- time -------------------------------------------------------------------------------

  #lookBy(atMs: Millis): void {
    if (atMs >= this.#alarmAtMs) return
    this.#alarmAtMs = atMs
    this.#alarm.set(atMs)
  }

  /** Opens, replaces or closes the stream, whatever is due. */
  #look(): void {
    this.#alarmAtMs = Number.POSITIVE_INFINITY
    const nowMs = this.#parts.clock.now()
    this.#handshake.expire(this.#parts.timeoutMs)
    this.#lookAtLine(nowMs)
    if (this.#line === undefined) this.#lookForLine(nowMs)
    const isBusy = this.#queue.size > 0 || this.#handshake.isRunning
    if (isBusy || this.#line !== undefined) this.#lookBy(nowMs + LOOK_MS)
  }

  #lookAtLine(nowMs: Millis): void {
    const line = this.#line
    if (line === undefined) return
    const isStalled = nowMs - (line.awaitingSinceMs ?? nowMs) >= STALL_MS
    const isIdle = nowMs - Math.max(line.heardMs, this.#usedMs) >= IDLE_MS
    if (isStalled || isIdle) this.#dropLine()
  }

  #lookForLine(nowMs: Millis): void {
    if (this.#queue.size === 0) return
    this.#waitingSinceMs ??= nowMs
    if (nowMs - this.#waitingSinceMs >= this.#parts.timeoutMs) return this.#fail()
    if (!this.#handshake.isRunning && nowMs >= this.#redialAtMs) this.#startDial()
  }

  // ---- helpers --------------------------------------------------------------------------

  #dropLine(): void {
    if (this.#line !== undefined) this.#hangUp(this.#line.stream)
    this.#line = undefined
  }

  #hangUp(stream: StreamId): void {
    this.#parts.release(stream)
    this.#parts.transport.close(stream)
  }
}

const REASON_TEXT: Readonly<Record<CloseReason, string>> = {
  end: 'it closed the connection',
  refused: 'connection refused',
  unreachable: 'no route',
  timeout: 'no answer',
  reset: 'the connection was reset',
  limit: 'too many open connections',
}
