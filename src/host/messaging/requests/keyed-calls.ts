// The keyed requests that this node receives. Each goes to the keeper of the shards, which lets it wait, begins it, or
// turns it away. A caller that cannot reach the owner has its request relayed instead.
//
// Invariant: once a request of a lane is turned away, so is each later one. Otherwise it would run before the
// earlier one, which its caller sends again (lanes.ts).

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { KeyOwnership } from '../../api/ownership-api.ts'
import { inMicrotask } from '../../base/async/waiting.ts'
import { COST_BYTES } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadlines, type Expiring } from '../../base/deadline.ts'
import { failureOf } from '../../base/failure.ts'
import { groupOfHash } from '../../base/key-groups.ts'
import { reasonOf } from '../../network/links/errors.ts'
import { type MessageLimits, QueueSize } from '../../network/links/limits.ts'
import { UNAWAITED } from '../../network/links/outgoing.ts'
import { cutText } from '../../network/links/slab.ts'
import { encodeEnvelope, KIND, type Route } from '../messages/envelope.ts'
import { type Failure, UNSERVED } from '../messages/failure.ts'
import { encodeHeaders } from '../messages/headers.ts'
import { ReceivedMessage } from '../messages/message.ts'
import type { Asker } from './asker.ts'
import type { Asked, Handlers } from './handlers.ts'
import { type Move, type Note, readNote } from './routes.ts'

/** The lanes of one caller whose moves are remembered. An earlier one has long had all its requests back. */
const MOVED_LANES_MAX = 4096
const NOT_BEGUN: Failure = {
  message: 'the request has waited for its key or its turn, and no handler has got it; try again',
  refusedAfterMs: 0,
  isUnserved: true,
}
const GIVEN_UP = new Error(NOT_BEGUN.message)
const DECLINED: Move = { why: 'declined' }

export interface ShardKeeper {
  enter(call: KeyedCall): void
  /** The members that offer a handler may have changed. */
  providersChanged(): void
}

export interface KeyedCallsParts {
  readonly selfName: string
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly handlers: Handlers
  readonly asker: Asker
  readonly isLeaving: () => boolean
}

export class KeyedCalls {
  /** Set by the part that holds the leases, before any request arrives. */
  keeper: ShardKeeper | undefined
  readonly parts: KeyedCallsParts
  readonly queue: QueueSize
  readonly #movedByCaller = new Map<string, Map<number, Move>>()
  #count = 0

  constructor(parts: KeyedCallsParts) {
    this.parts = parts
    this.queue = new QueueSize(
      parts.limits,
      'the owner of their key, or their turn',
      COST_BYTES.call,
    )
  }

  receive(asked: Asked, route: Route): void {
    const note = readNote(route.note)
    const { origin, detour } = note
    const { payload, headers } = asked.message
    if (origin !== undefined) asked.message = new ReceivedMessage(origin, payload, headers)
    const call = new KeyedCall(this, asked, route, note, this.#count++)
    const move = this.moveOf(asked.from, route.lane)
    if (move !== undefined) call.turnAway(move)
    else if (detour !== 'relay') this.keeper?.enter(call)
    else if (this.parts.isLeaving()) call.turnAway(DECLINED)
    else void this.#relay(call, asked, route)
  }

  moveOf(caller: string, lane: number): Move | undefined {
    return this.#movedByCaller.get(caller)?.get(lane)
  }

  noteMove(caller: string, lane: number, move: Move): void {
    const moved = this.#movedByCaller.get(caller) ?? new BoundedMap<number, Move>(MOVED_LANES_MAX)
    this.#movedByCaller.set(caller, moved.set(lane, move))
  }

  sessionEnded(member: string): void {
    this.#movedByCaller.delete(member)
  }

  async #relay(call: KeyedCall, asked: Asked, { low, high }: Route): Promise<void> {
    const { asker, handlers } = this.parts
    const { back, from, message, name, number, run, timeoutMs } = asked
    const key = { low, high, tags: call.note.tags, origin: from }
    handlers.follow(asked)
    try {
      const encodedHeaders = encodeHeaders(message.headers)
      const content = { name, payload: message.payload, encodedHeaders, key }
      const answer = await asker.ask(key, content, { signal: run.signal, timeoutMs })
      const { from: owner, payload } = answer
      const envelope = encodeEnvelope({ kind: KIND.relayedAnswer, number, name: owner, payload })
      back.send(envelope, UNAWAITED, 'control')
    } catch (error) {
      if (reasonOf(error) === 'no-listener') call.turnAway(DECLINED)
      else if (!run.isAborted) handlers.fail(asked, relayedFailure(error))
    }
    handlers.unfollow(asked)
    run.end()
  }
}

/** One keyed request that has not begun. */
export class KeyedCall implements Expiring {
  /** While it waits: the last moment at which its caller can still learn that no handler has got it. */
  deadlineMs = 0
  heapIndex = 0
  readonly note: Note
  /** Grows with each arrival. */
  readonly order: number
  readonly group: number
  readonly #calls: KeyedCalls
  readonly #asked: Asked
  readonly #route: Route
  #isWaiting = false

  constructor(calls: KeyedCalls, asked: Asked, route: Route, note: Note, order: number) {
    this.note = note
    this.order = order
    this.group = groupOfHash(route.low)
    this.#calls = calls
    this.#asked = asked
    this.#route = route
  }

  get name(): string {
    return this.#asked.name
  }

  /** Tells the keys of a group apart, by 53 bits of their hash. */
  get keyId(): number {
    return (this.#route.low >>> 11) * 2 ** 32 + this.#route.high
  }

  /** Whether this node has sent it. */
  get isOwn(): boolean {
    return this.#asked.from === this.#calls.parts.selfName
  }

  get inTurn(): boolean {
    return this.#calls.parts.handlers.runsInTurn(this.name)
  }

  /** Calls `onGone` when the caller no longer waits. Returns false if it has refused the request for lack of room. */
  wait(onGone: () => void): boolean {
    if (this.#isWaiting) return true
    const { parts, queue } = this.#calls
    const refusal = queue.add(this.#asked.message.payload.length)
    if (refusal !== undefined) {
      parts.handlers.refuse(this.#asked, 0)
      return false
    }
    this.#isWaiting = true
    parts.handlers.follow(this.#asked)
    this.#asked.run.onAbort = () => {
      this.#endWait()
      onGone()
    }
    this.deadlineMs = parts.handlers.lastWordMs(this.#asked)
    Deadlines.of(parts.clock).add(this)
    return true
  }

  expire(): void {
    if (!this.#isWaiting) return
    this.#calls.parts.handlers.fail(this.#asked, NOT_BEGUN)
    this.#asked.run.abort(GIVEN_UP)
  }

  /** Calls `onEnd` in a microtask after the end of the handler, or without an argument if that does not run. */
  begin(ownership: KeyOwnership, onEnd: (hasFailed?: boolean) => void): void {
    const { handlers } = this.#calls.parts
    const asked = this.#asked
    const hasWaited = this.#isWaiting
    const moved = hasWaited ? this.#calls.moveOf(asked.from, this.#route.lane) : undefined
    const move = handlers.has(this.name) ? moved : (moved ?? DECLINED)
    this.#endWait()
    asked.run.ownership = ownership
    asked.onEnd = onEnd
    if (move !== undefined) this.turnAway(move)
    else if (!asked.run.isAborted && handlers.begin(asked, hasWaited)) return
    inMicrotask(() => onEnd())
  }

  turnAway(move: Move): void {
    const { back, from, number } = this.#asked
    this.#endWait()
    this.#calls.noteMove(from, this.#route.lane, move)
    const payload = cutText(JSON.stringify(move))
    back.send(encodeEnvelope({ kind: KIND.moved, number, payload }), UNAWAITED, 'control')
  }

  /** This node has begun to leave. The request of another member goes on to the next owner. */
  giveUp(error: unknown): void {
    if (!this.isOwn) return this.turnAway(DECLINED)
    this.#endWait()
    this.#calls.parts.handlers.fail(this.#asked, failureOf(error))
  }

  #endWait(): void {
    if (!this.#isWaiting) return
    this.#isWaiting = false
    this.#asked.run.onAbort = undefined
    Deadlines.of(this.#calls.parts.clock).remove(this)
    this.#calls.queue.remove(this.#asked.message.payload.length)
    this.#calls.parts.handlers.unfollow(this.#asked)
  }
}

/** The caller gets the error of the handler as if it had asked the owner itself. */
function relayedFailure(error: unknown): Failure {
  const reason = reasonOf(error)
  if (reason === UNSERVED) return NOT_BEGUN
  if (reason === 'failed') return failureOf((error as Error).cause)
  const refusedAfterMs = reason === 'overloaded' ? 0 : undefined
  return { ...failureOf(error), invalid: reason === 'invalid', refusedAfterMs }
}
