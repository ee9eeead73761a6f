// The link to one member: its session, and the stream that carries it. A lost stream is opened again,
// and continues behind the last message that arrived. A link that gives up ends for good; the next
// message creates another one.
//
// `link-state.ts` has its states, and the steps between them. Invariant: each message is delivered at
// most once, and only urgent ones overtake. A member may take one and restart before its receipt is sent. So
// a new session gets only those messages that provably reached no process; the others fail.

import { giveUpMs, silenceMs } from '../../../core/base/waits.ts'
import type { Address, CloseReason, Millis, StreamId } from '../../../core/index.ts'
import type { Greeting } from '../../../core/wire/index.ts'
import { IGNORED } from '../../base/async/waiting.ts'
import type { Alarm } from '../../base/clock.ts'
import { NEVER } from '../../base/deadline.ts'
import type { Connection } from './connection.ts'
import { notTaken, REASON_TEXT, UNEXPECTED_TEXT } from './errors.ts'
import { Flusher } from './flusher.ts'
import { type Agreed, Handshake } from './handshake.ts'
import { Inbox } from './inbox.ts'
import type { LinkParts } from './link-parts.ts'
import { afterDemand, afterGreetings, afterLoss, afterProgress, ENDED, IDLE } from './link-state.ts'
import { Outgoing, type Receipt, type Scope } from './outgoing.ts'
import { EMPTY_PARCEL, type Parcel } from './parcel.ts'
import { type EndReason, Session } from './session.ts'
import { refusedNumber } from './verdict.ts'

const REDIAL_MS = [50, 250, 1000] as const
/** Without any answer to a written message for so long, another stream is tried. */
const STALL_MS = 5000
/** Without any byte in answer to a written message for so long, a dial checks the path. */
const CHECK_AFTER_MS = 300
/** A busy member is often silent for that long, so checks keep this distance. */
const CHECK_EVERY_MS = 10_000
const IDLE_MS = 60_000
const BORROWED_IDLE_MS = 5000
/** A watched connection carries an empty frame after this silence, so that neither side, nor a NAT, closes it. */
const KEEP_ALIVE_MS = 25_000
const LOOK_MS = 1000
/** If the wall clock has moved further, this machine may have been suspended. */
const WALL_STEP_MS = 100

export class Link {
  readonly name: string
  session: Session
  /** The member has announced its leave. The link only lasts as long as its present stream. */
  hasMemberLeft = false
  /** The next stream serves one exchange, and closes soon after it. */
  isBorrowed = false
  readonly #parts: LinkParts
  readonly #queue: Outgoing
  readonly #alarm: Alarm
  readonly #handshake: Handshake
  readonly #flusher: Flusher
  readonly #inbox: Inbox
  #state = IDLE
  /** Refused messages that were not reported on this stream. */
  #refusalsToTell: number[] = []
  /** The member's address and the offset of the wall clock when the last stream began. */
  #address: Address | undefined
  #wallOffsetMs: Millis = 0
  #redialAtMs = 0
  #nextCheckMs = 0
  #lastReason = 'no answer'
  #alarmAtMs = NEVER

  constructor(name: string, parts: LinkParts) {
    const { clock } = parts
    this.name = name
    this.session = this.#newSession(parts.takeSessionId())
    this.#parts = parts
    this.#queue = new Outgoing(name, parts.limits)
    this.#alarm = clock.alarm(() => this.#ring())
    this.#flusher = new Flusher({
      clock,
      connection: () => this.#state.connection,
      flush: () => this.#flush(),
      write: (connection, bytes) => this.#write(connection, bytes),
      queue: this.#queue,
      shared: parts.shared,
    })
    this.#inbox = new Inbox({
      clock,
      from: name,
      user: parts.user,
      deliver: parts.deliver,
      onRefusal: (refusal) => void this.#refusalsToTell.push(refusal),
      onBatchEnd: (isFollowed) => parts.shared.hold(isFollowed),
      onIterationEnd: () => this.#confirmDelivered(),
    })
    this.#handshake = new Handshake({
      ...parts,
      name,
      session: () => this.session,
      hangUp: (stream) => this.#hangUp(stream),
    })
  }

  /** Counts the messages that the member has not confirmed. */
  get sizes(): Pick<Outgoing, 'waiting' | 'urgent'> {
    return this.#queue
  }

  /** For how long the oldest message has waited for its receipt, or for a connection. */
  get waitMs(): Millis {
    const sinceMs = this.#queue.oldestWrittenMs ?? this.#state.outage?.sinceMs
    return sinceMs === undefined ? 0 : this.#parts.clock.now() - sinceMs
  }

  /** When bytes last arrived on the present stream. */
  get heardMs(): Millis | undefined {
    return this.#state.connection?.heardMs
  }

  get isConnected(): boolean {
    return this.#state.connection !== undefined
  }

  /** Sends a message; `settle` resolves when the member has it, and rejects when it does not take it. */
  send(message: Parcel, settle: Receipt, scope: Scope): void {
    if (message !== EMPTY_PARCEL && settle.isUrgent !== true) this.#queueMarks()
    const isQueued = this.#queue.add(message, settle, scope)
    // The marks of a refused message must leave too.
    if (!isQueued && !this.#queue.isUnwritten) return
    if (isQueued && message !== EMPTY_PARCEL) this.#parts.countSent()
    if (this.isConnected) return this.#flusher.plan()
    this.#connect(this.#parts.clock.now())
  }

  #queueMarks(): void {
    const { session } = this
    const marks = this.#parts.user.markMessage()
    if (marks === undefined || marks === session.marks) return
    session.marks = marks
    const reject = () => {
      session.marks = undefined
    }
    this.#queue.add(marks, { isUnawaited: true, resolve: IGNORED.resolve, reject }, 'member')
  }

  /** Asks for all receipts at once from now on, also for those that could be late so far. */
  hurry(): void {
    this.#queue.isHurried = true
    if (this.#queue.size > 0) this.#flush({ always: true })
  }

  /** Rejects the unwritten messages that can go to another member. */
  recall(error: Error): void {
    this.#queue.recall(error)
  }

  // ---- sessions -------------------------------------------------------------------------

  /** Ends the link and its session. The member sees the stream close, and another id in the next greeting. */
  end(reason: EndReason, error: Error): void {
    const end = { name: this.name, reason, error }
    if (this.#state.connection?.owesReceipt) this.#flush()
    this.session.end = end
    this.#parts.remove(this.name)
    this.#alarm.clear()
    this.#flusher.stop()
    this.#handshake.stop()
    this.#dropConnection()
    this.#state = ENDED
    this.#inbox.resume()
    this.#queue.fail(error)
    this.#parts.sessionEnded(end)
  }

  /** Ends the link because no stream can carry it any more. Messages of a member that has left are delivered first. */
  giveUp(): void {
    if (this.#state === ENDED || (this.hasMemberLeft && !this.#inbox.isEmpty)) return
    if (this.hasMemberLeft) this.end('left', notTaken('gone', this.name, 'has left'))
    else this.end('unreachable', this.#parts.paths.errorFor(this.name, this.#lastReason))
  }

  #newSession(ourId: number): Session {
    return new Session(ourId, (message, settle, scope) => this.send(message, settle, scope))
  }

  /** Replaces a session that the member no longer has. Messages that cannot have arrived go to the new one. */
  #replaceSession(agreed: Agreed): void {
    const error = notTaken('restarted', this.name)
    const end = { name: this.name, reason: 'restarted', error } as const
    this.session.end = end
    this.session = this.#newSession(this.session.ourId)
    this.#inbox.resume()
    this.#queue.restart(error, this.#unreceivedSinceMs(agreed))
    this.#parts.sessionEnded(end)
  }

  /**
   * Messages that were first written after this time have reached no process. The welcome proves that:
   * its sender has held the address since then, and has no session with us.
   */
  #unreceivedSinceMs({ greeting, isDialled }: Agreed): Millis {
    const { clock } = this.#parts
    const hasClockStepped = Math.abs(clock.wallOffset() - this.#wallOffsetMs) > WALL_STEP_MS
    if (!isDialled || greeting.of !== 0 || this.#hasMoved || hasClockStepped) return NEVER
    return clock.now() - greeting.taken
  }

  get #hasMoved(): boolean {
    const address = this.#parts.addressOf(this.name)
    return address === undefined || this.#address?.equals(address) !== true
  }

  // ---- streams --------------------------------------------------------------------------

  /** Dials once, although no message waits. A failure leaves the session as it is. */
  open(attempt: number): void {
    if (!this.isConnected && !this.#handshake.isRunning && this.#queue.size === 0)
      this.#dial(attempt)
  }

  /** Closes the stream if the member has another address now. */
  checkAddress(): void {
    if (!this.isConnected || !this.#hasMoved) return
    this.#dropConnection()
    this.#look()
  }

  opened(stream: StreamId): void {
    this.#parts.paths.endDial(stream, true)
    this.#handshake.opened(stream)
  }

  /** Answers the hello of the member. False if the stream is not wanted. */
  accept(stream: StreamId, hello: Greeting): boolean {
    const isWanted = this.#handshake.accept(stream, hello)
    if (isWanted) this.#lookBy(this.#parts.clock.now() + LOOK_MS)
    return isWanted
  }

  received(stream: StreamId, bytes: Uint8Array): void {
    if (this.#state.connection?.stream === stream) {
      this.#state.connection.push(bytes)
      return this.#read(this.#state.connection)
    }
    const agreed = this.#handshake.received(stream, bytes)
    if (agreed === false) this.#noteFailedDial(UNEXPECTED_TEXT)
    else if (agreed !== undefined) this.#begin(agreed)
  }

  closed(stream: StreamId, reason: CloseReason): void {
    this.#parts.release(stream)
    if (this.#handshake.closed(stream)) this.#noteFailedDial(REASON_TEXT[reason])
    if (this.#state.connection?.stream === stream) {
      this.#state = afterLoss(this.#state)
      this.#parts.watch.connectionLost(this.name)
    }
    if (this.isConnected) return
    // A running member always listens, so a refusal means that its process has ended.
    const isRefused = reason === 'refused' && this.#queue.size > 0
    if (isRefused && !this.#handshake.isRunning) return this.giveUp()
    this.#redialLater()
  }

  #noteFailedDial(reason: string): void {
    this.#lastReason = reason
    if (!this.isConnected) this.#parts.paths.failed(this.name, reason)
  }

  #redialLater(): void {
    const dials = this.#state.outage?.dials ?? 0
    const delayMs = REDIAL_MS[Math.max(0, dials - 1)] ?? LOOK_MS
    this.#redialAtMs = this.#parts.clock.now() + delayMs
    this.#look()
  }

  #begin(agreed: Agreed): void {
    const { connection, greeting } = agreed
    const { addressOf, clock, transport } = this.#parts
    this.#dropConnection()
    this.#state = afterGreetings(this.#state, connection)
    transport.lend?.(connection.stream)
    if (this.session.isContinuedBy(greeting)) this.#queue.resume(greeting)
    else if (this.session.isUnopenedAt(greeting)) this.#queue.resume({ ...greeting, taken: 0 })
    else if (this.session.theirId !== 0) this.#replaceSession(agreed)
    this.#queue.beginStream()
    this.session.theirId = greeting.session
    this.session.clock.note(greeting.stamp, connection.heardMs)
    this.#address = addressOf(this.name)
    this.#wallOffsetMs = clock.wallOffset()
    // The earlier stream may have brought more messages since our greeting.
    this.#refusalsToTell = this.session.refused.filter(
      (refusal) => refusedNumber(refusal) > connection.takenBefore,
    )
    this.#lookBy(clock.now() + LOOK_MS)
    if (agreed.isDialled) this.#flush({ always: true })
    else this.#read(connection)
    if (this.#queue.size === 0) this.#state = afterProgress(this.#state)
    this.#parts.paths.clear(this.name)
  }

  #read(connection: Connection): void {
    this.#parts.noteWait(this.name, connection.noteHeard(this.#parts.clock.now()))
    const isGood = this.#inbox.read(connection, this.#queue, this.session)
    // A listener may have closed the node.
    if (this.#state.connection !== connection) return
    if (!isGood) {
      this.#lastReason = 'it sent what could not be read'
      this.#dropConnection()
      return this.#redialLater()
    }
    if (connection.hasProgressed || this.#queue.size === 0) this.#state = afterProgress(this.#state)
    if (connection.owesReceipt) this.#flusher.planReceipt(connection)
    if (this.#queue.isUnwritten) this.#flusher.plan()
    this.#parts.paths.clear(this.name)
  }

  #confirmDelivered(): void {
    if (this.#state.connection !== undefined) this.#flusher.delivered(this.#state.connection)
    else if (this.hasMemberLeft) this.giveUp()
  }

  #flush({ always = false }: { readonly always?: boolean } = {}): void {
    const connection = this.#state.connection
    if (connection === undefined) return
    const nowMs = this.#parts.clock.now()
    const head = { taken: this.session.taken, refused: this.#refusalsToTell, nowMs, always }
    for (; ; head.always = false) {
      const parts = connection.writeSome(this.#queue, head)
      if (parts.length === 0) return
      this.#write(connection, parts)
    }
  }

  #write({ awaitingSinceMs, stream }: Connection, parts: readonly Uint8Array[]): void {
    const { clock, transport } = this.#parts
    if (parts.length > 1 && transport.writeAll) transport.writeAll(stream, parts)
    else for (const bytes of parts) transport.write(stream, bytes)
    this.#lookBy(clock.now() + (awaitingSinceMs === undefined ? LOOK_MS : CHECK_AFTER_MS))
  }

  // ---- time -------------------------------------------------------------------------------

  #lookBy(atMs: Millis): void {
    if (atMs >= this.#alarmAtMs) return
    this.#alarmAtMs = atMs
    this.#alarm.set(atMs)
  }

  /** After a block, the stream only seems stalled. Its unread bytes may be the last ones of a member that has left. */
  #ring(): void {
    const { clock } = this.#parts
    if (clock.now() < this.#alarmAtMs + LOOK_MS) this.#look()
    else clock.soon(() => this.#look())
  }

  /** Opens, checks, replaces or closes the stream, whatever is due. */
  #look(): void {
    if (this.#state === ENDED) return
    const { clock, paths, timeoutMs } = this.#parts
    const nowMs = clock.now()
    this.#alarmAtMs = NEVER
    const wasDialling = this.#handshake.isRunning
    this.#handshake.expire(timeoutMs)
    if (wasDialling && !this.#handshake.isRunning) this.#noteFailedDial(REASON_TEXT.timeout)
    if (this.#state.connection !== undefined) this.#lookAtConnection(this.#state.connection, nowMs)
    // The grace delays the last dial, so the messages wait as much longer.
    const dueAtMs = giveUpMs(paths, (this.#state.outage?.sinceMs ?? NEVER) + timeoutMs)
    const isOverdue = nowMs >= dueAtMs
    if (!this.isConnected && (isOverdue || this.hasMemberLeft)) return this.giveUp()
    if (!isOverdue) this.#lookBy(dueAtMs)
    if (this.#queue.size === 0) this.#pingIfDue(nowMs)
    else if (!this.isConnected) this.#connect(nowMs)
    if (this.#queue.size > 0 || this.#handshake.isRunning) this.#lookBy(nowMs + LOOK_MS)
  }

  #lookAtConnection(connection: Connection, nowMs: Millis): void {
    this.#checkIfDue(connection, nowMs)
    const stallAtMs = (connection.awaitingSinceMs ?? NEVER) + silenceMs(this.#parts.paths, STALL_MS)
    const isWatched = this.#parts.watch.has(this.name)
    const idleMs = isWatched ? KEEP_ALIVE_MS : this.isBorrowed ? BORROWED_IDLE_MS : IDLE_MS
    const idleAtMs = Math.max(connection.heardMs, connection.toldMs) + idleMs
    if (nowMs >= stallAtMs || (nowMs >= idleAtMs && !isWatched)) this.#dropConnection()
    else if (nowMs >= idleAtMs) this.#flush({ always: true })
    else this.#lookBy(Math.min(idleAtMs, stallAtMs))
  }

  #checkIfDue({ awaitingSinceMs = NEVER, heardMs }: Connection, nowMs: Millis): void {
    const dueMs = Math.max(awaitingSinceMs, heardMs) + silenceMs(this.#parts.paths, CHECK_AFTER_MS)
    const atMs = Math.max(dueMs, this.#nextCheckMs)
    if (nowMs < atMs) return this.#lookBy(atMs)
    if (this.#parts.paths.checkSilent(this.name)) this.#nextCheckMs = nowMs + CHECK_EVERY_MS
    else this.#lookBy(nowMs + CHECK_AFTER_MS)
  }

  /** Only a message reveals that the member has restarted, or has given the session up. */
  #pingIfDue(nowMs: Millis): void {
    const afterMs = silenceMs(this.#parts.paths, this.#parts.user.pingAfterMs(this.name))
    if (afterMs === NEVER) return
    const atMs =
      this.#state.connection === undefined ? nowMs : this.#state.connection.heardMs + afterMs
    if (nowMs >= atMs) this.send(EMPTY_PARCEL, IGNORED, 'control')
    else this.#lookBy(atMs)
  }

  #connect(nowMs: Millis): void {
    this.#state = afterDemand(this.#state, nowMs)
    const { name, outage } = this.#state
    if (name !== 'connecting' || this.#handshake.isRunning) return
    if (nowMs < this.#redialAtMs) this.#lookBy(this.#redialAtMs)
    else if (this.#dial(outage.dials + 1)) outage.dials++
  }

  /** False if the member has no address at present. */
  #dial(attempt: number): boolean {
    const { addressOf, claim, clock } = this.#parts
    const address = addressOf(this.name)
    if (address !== undefined) this.#handshake.dial(claim(this.name), address, attempt)
    this.#lookBy(clock.now() + LOOK_MS)
    return address !== undefined
  }

  #dropConnection(): void {
    const { connection } = this.#state
    if (connection !== undefined) this.#hangUp(connection.stream)
    this.isBorrowed &&= connection === undefined
    this.#state = afterLoss(this.#state)
  }

  #hangUp(stream: StreamId): void {
    this.#parts.release(stream)
    this.#parts.transport.close(stream)
  }
}
