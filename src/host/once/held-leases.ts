// The leases that this node holds. A node that leaves waits here for their end.

import type { Millis } from '../../core/index.ts'
import { Condition } from '../async/condition.ts'
import { type Budget, COST_BYTES } from '../base/budget.ts'
import type { Clock } from '../base/clock.ts'
import type { Lease } from './lease.ts'

export class HeldLeases {
  readonly #leases = new Set<Lease>()
  /** The leases whose end `abortAll` awaits. */
  #awaited = new Set<Lease>()
  readonly #budget: Budget
  readonly #ended: Condition

  constructor(clock: Clock, budget: Budget) {
    this.#budget = budget
    this.#ended = new Condition(clock, () => this.#awaited.size === 0)
  }

  get size(): number {
    return this.#leases.size
  }

  [Symbol.iterator](): Iterator<Lease> {
    return this.#leases.values()
  }

  add(lease: Lease): void {
    this.#leases.add(lease)
    this.#budget.add(COST_BYTES.lease)
  }

  delete(lease: Lease): void {
    if (this.#leases.delete(lease)) this.#budget.remove(COST_BYTES.lease)
    this.#awaited.delete(lease)
    this.#ended.check()
  }

  /** Aborts the signals of the present leases. Resolves when these have ended, or at this time. */
  abortAll(error: Error, untilMs: Millis): Promise<void> | undefined {
    for (const lease of this.#leases) lease.abort(error)
    this.#awaited = new Set(this.#leases)
    return this.#ended.until(untilMs)
  }
}
