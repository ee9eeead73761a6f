// Gives back the part of the wait for the join that a load has used up. It begins when the join gate opens
// without a join, and holds the copies of a publish without receipts that go to other members.
//
// No caller waits for these copies. Any other call goes out at once: the seeds may be silent, and a wait
// would use up deadlines that the call does not show. Nothing is ever refused here.
//
// Invariant: the held messages go on in their order, before any later publish of this node.

import { SteppedWait } from '../async/stepped-wait.ts'
import { deferred } from '../async/waiting.ts'
import { COST_BYTES } from '../base/budget.ts'
import type { Clock } from '../base/clock.ts'
import { type MessageLimits, QueueSize } from '../links/limits.ts'

/** The first member of a cluster may never find a seed, and must work too. */
export const JOIN_MS = 5000
const STEP_MS = 250

export interface LateJoinParts {
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly isJoining: () => boolean
}

export class LateJoin {
  hasBegun = false
  readonly #parts: LateJoinParts
  readonly #onRelease: (messages: number) => void
  readonly #held: { readonly sizeBytes: number; readonly release: () => void }[] = []
  readonly #size: QueueSize
  readonly #wait: SteppedWait
  readonly #ended = deferred()
  #isHolding = false

  /** `onRelease` is called before the held messages go on. */
  constructor(parts: LateJoinParts, onRelease: (messages: number) => void) {
    this.#parts = parts
    this.#onRelease = onRelease
    this.#size = new QueueSize(parts.limits, 'the join', COST_BYTES.call)
    this.#wait = new SteppedWait(parts.clock, { stepMs: STEP_MS, onStep: () => this.#step() })
    this.#wait.begin(JOIN_MS)
  }

  get ended(): Promise<void> {
    return this.#ended.promise
  }

  get heldCount(): number {
    return this.#held.length
  }

  /** Begins to hold, if a load has used up a part of the wait. Without a load, only the last step is left. */
  begin(): void {
    this.hasBegun = this.#wait.isRunning && this.#wait.usedMs < JOIN_MS - 2 * STEP_MS
    if (this.hasBegun) this.#isHolding = true
    else this.end()
  }

  /** Ends if the node has met a member, and returns whether it still holds. */
  update(): boolean {
    if (this.#isHolding && !this.#parts.isJoining()) this.end()
    return this.#isHolding
  }

  /** Holds a message. A full queue ends the wait. */
  hold(sizeBytes: number, release: () => void): void {
    if (this.#size.add(sizeBytes) === undefined) return void this.#held.push({ sizeBytes, release })
    this.end()
    release()
  }

  end(): void {
    this.#isHolding = false
    this.#wait.stop()
    this.#ended.resolve()
    this.#onRelease(this.#held.length)
    for (const { sizeBytes, release } of this.#held.splice(0)) {
      this.#size.remove(sizeBytes)
      release()
    }
  }

  #step(): void {
    if (this.#wait.isRunning) this.update()
    else this.end()
  }
}
