// The counts that this process has last received from their owners. While an owner is silent, the next
// member counts from zero. Its answers are raised to these counts, so a stall gives no client a new allowance.

import type { Millis } from '../../core/index.ts'
import { ExpiringRows } from '../../host/hand-over/expiring-rows.ts'
import { leftMsOf } from './count-row.ts'
import type { Change, Count } from './count-table.ts'

interface Row {
  readonly owner: string
  readonly hits: number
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

  set(key: string, owner: string, { hits, leftMs }: Count): void {
    const untilMs = leftMs === -1 ? Number.POSITIVE_INFINITY : this.#now() + leftMs
    this.#rows.setEvicting(key, { owner, hits, untilMs }, this.#now())
  }

  delete(key: string): void {
    this.#rows.delete(key)
  }

  /** Corrects the count of a member that has applied a change in place of the owner. */
  raise({ key, how, hits }: Change, count: Count): Count {
    if (how !== 'add') this.delete(key)
    const known = this.get(key)
    if (known === undefined) return count
    const isLow = count.hits < known.hits + hits
    const raised = isLow ? { hits: known.hits + hits, leftMs: known.leftMs } : count
    const row = this.#rows.get(key, this.#now())
    if (row) this.#rows.set(key, { ...row, hits: raised.hits }, this.#now())
    return raised
  }
}
