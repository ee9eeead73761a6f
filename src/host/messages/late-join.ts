// Gives back the part of the wait for the join that a load has used up. It begins when the join gate opens
// without a join, and holds only what goes to other members. On this node, each call has its effect at once.
//
// A message that nobody awaits stays for the whole rest of the wait. An awaited call stays only for a
// moment, and within its limits, since the seeds may be silent. Nothing is ever refused here.
//
// Invariant: all held calls go on in their order before any later call reaches another member.

import type { Millis } from '../../core/index.ts'
import type { Waiting } from '../api/waiting-api.ts'
import { SteppedWait } from '../async/stepped-wait.ts'
import { deferred, remaining } from '../async/waiting.ts'
import { COST_BYTES } from '../base/budget.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline, NEVER } from '../base/deadline.ts'
import { type MessageLimits, QueueSize } from '../links/limits.ts'

/** The first member of a cluster may never find a seed, and must work too. */
export const JOIN_MS = 5000
/** A seed that is well answers within this time. */
const MOMENT_MS = 250
/** A join takes several turns of the event loop, so the moment has several steps. */
const STEP_MS = 50
/** The part of its time limit that a call gives to the moment. */
const SHARE = 0.1

export interface LateJoinParts {
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly isJoining: () => boolean
}

interface Held {
  readonly sizeBytes: number
  readonly isAwaited: boolean
  readonly release: () => void
}

export class LateJoin {
  hasBegun = false
  readonly waiting: QueueSize
  readonly #parts: LateJoinParts
  readonly #onRelease: () => void
  readonly #held = new Set<Held>()
  readonly #wait: SteppedWait
  readonly #moment: Deadline
  readonly #momentFromMs: Millis
  readonly #ended = deferred()
  /** The moment ends when the wait has used this much. */
  #momentEndMs = NEVER
  #isMomentOver = false
  #isHolding = false
  #isLeaving = false

  /** `onRelease` is called before calls go on. */
  constructor(parts: LateJoinParts, onRelease: () => void) {
    const { clock, limits } = parts
    this.#parts = parts
    this.#onRelease = onRelease
    this.waiting = new QueueSize(limits, 'the join', COST_BYTES.call)
    this.#moment = new Deadline(clock, () => this.endMoment())
    this.#momentFromMs = clock.now() + JOIN_MS - MOMENT_MS
    this.#wait = new SteppedWait(clock, { stepMs: STEP_MS, onStep: () => this.#step() })
    this.#wait.begin(JOIN_MS)
  }

  get ended(): Promise<void> {
    return this.#ended.promise
  }

  /** Begins to hold, if a load has used up a part of the wait. */
  begin(): void {
    this.hasBegun = this.#wait.isRunning && this.#wait.usedMs < JOIN_MS - MOMENT_MS
    if (this.hasBegun) this.#isHolding = true
    else this.end()
  }

  /** Whether calls to other members must come here. Ends first, if the node has met a member. */
  holds(): boolean {
    if (this.#isHolding && !this.#parts.isJoining()) this.end()
    return this.#isHolding
  }

  /** Makes an awaited call now, or after the moment with the rest of its time. */
  pass<T>(sizeBytes: number, waiting: Waiting, call: (waiting: Waiting) => Promise<T>): Promise<T> {
    if (!this.holds()) return call(waiting)
    const { clock } = this.#parts
    const { signal, timeoutMs = NEVER } = waiting
    // A signal does not say when it will abort.
    if (this.#isMomentOver || signal !== undefined || timeoutMs === 0) {
      this.#onRelease()
      return call(waiting)
    }
    const rest = remaining(clock, waiting)
    this.#shortenMoment(timeoutMs)
    return new Promise((resolve) =>
      this.#hold({ sizeBytes, isAwaited: true, release: () => resolve(call(rest())) }),
    )
  }

  /** Holds a message that nobody awaits. */
  defer(sizeBytes: number, release: () => void): void {
    this.#hold({ sizeBytes, isAwaited: false, release })
  }

  /** Shortens the moment for a request whose handler runs on this node, and may await a held call. */
  noteLimits({ signal, timeoutMs = NEVER }: Waiting): void {
    if (this.#parts.clock.now() < this.#momentFromMs) return
    if (signal === undefined) this.#shortenMoment(timeoutMs)
    else this.endMoment()
  }

  /** Ends with the moment, so that a leave beside silent seeds stays quick. */
  leave(timeoutMs: Millis): void {
    this.#isLeaving = true
    if (this.#isMomentOver || timeoutMs === 0) this.end()
    else this.#shortenMoment(timeoutMs)
  }

  /** Lets the awaited calls go on. */
  endMoment(): void {
    this.#isMomentOver = true
    if (this.#isLeaving) return this.end()
    const awaited = this.holds() ? [...this.#held].filter(({ isAwaited }) => isAwaited) : []
    if (awaited.length > 0) this.#release(awaited)
  }

  end(): void {
    this.#isHolding = false
    this.#wait.stop()
    this.#moment.stop()
    this.#ended.resolve()
    this.#release([...this.#held])
  }

  #hold(held: Held): void {
    if (this.waiting.add(held.sizeBytes) === undefined) return void this.#held.add(held)
    this.end()
    held.release()
  }

  #shortenMoment(timeoutMs: Millis): void {
    this.#moment.by(this.#parts.clock.now() + SHARE * timeoutMs)
  }

  #step(): void {
    const { isRunning, usedMs } = this.#wait
    if (this.#parts.clock.now() >= this.#momentFromMs)
      this.#momentEndMs = Math.min(this.#momentEndMs, usedMs + MOMENT_MS)
    if (!isRunning) this.end()
    else if (usedMs >= this.#momentEndMs && !this.#isMomentOver) this.endMoment()
  }

  #release(calls: readonly Held[]): void {
    this.#onRelease()
    for (const held of calls) {
      this.#held.delete(held)
      this.waiting.remove(held.sizeBytes)
      held.release()
    }
  }
}
