// The counts that this process has last received from their owners. While an owner is silent, the next
// member counts from zero. Its answers are raised to these counts, so a stall gives no client a new allowance.

import type { Millis } from '../../core/index.ts'
import { ExpiringRows } from '../../host/coordination/hand-over/expiring-rows.ts'
import { leftMsOf } from './count-row.ts'
import type { Change, Count } from './count-table.ts'

interface Row {
  readonly owner: string
  readonly hits: number
  /** The sum of the refunds that `hits` includes. */
  readonly refunded: number
  readonly untilMs: Millis
}

const ROWS_MAX = 20_000

export class KnownCounts {
  readonly #now: () => Millis
  readonly #rows = new ExpiringRows<Row>(ROWS_MAX)

  constructor(now: () => Millis) {
    this.#now = now
  }

  get(key: string): (Count & Pick<Row, 'owner'>) | undefined {
    const row = this.#rows.get(key, this.#now())
    return row && { owner: row.owner, hits: row.hits, leftMs: leftMsOf(row, this.#now()) }
  }

  set(key: string, owner: string, { hits, leftMs, refunded = 0 }: Count): void {
    const untilMs = leftMs === -1 ? Number.POSITIVE_INFINITY : this.#now() + leftMs
    this.#rows.setEvicting(key, { owner, hits, refunded, untilMs }, this.#now())
  }

  delete(key: string): void {
    this.#rows.delete(key)
  }

  /** Corrects the count of a member that has applied a change in place of the owner. */
  raise({ key, how, hits }: Change, count: Count): Count {
    if (how !== 'add') this.delete(key)
    const known = this.#rows.get(key, this.#now())
    if (known === undefined) return count
    const { refunded = 0 } = count
    // The sum includes this change.
    const least = known.hits + Math.max(0, hits) - Math.max(0, -hits, refunded - known.refunded)
    const isLow = count.hits < least
    const raised = isLow ? { ...count, hits: least, leftMs: leftMsOf(known, this.#now()) } : count
    this.#rows.set(key, { ...known, hits: raised.hits, refunded }, this.#now())
    return raised
  }
}
