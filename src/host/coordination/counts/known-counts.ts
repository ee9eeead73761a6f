// The counts that this process has last received from their owners. Estimates begin from them (shares.ts).
// A member that stands in for a silent owner may have no copy, as on the other side of a partition. Its answers are
// raised to these counts, so that no client gets a new allowance.

import type { Millis } from '../../../core/index.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { leftMsOf } from './count-row.ts'
import { type Change, type Count, isSpent, TOMBSTONE_MS } from './count-table.ts'

interface Row {
  readonly owner: string
  hits: number
  readonly isSpent: boolean
  readonly untilMs: Millis
}

const ROWS_MAX = 20_000
/** A flood of clients with one hit each must not displace the others. */
const EVICTED_FIRST = [(row: Row) => row.hits <= 1 && !row.isSpent]

export class KnownCounts {
  readonly #now: () => Millis
  readonly #isSilent: (name: string) => boolean
  readonly #rows = new ExpiringRows<Row>(ROWS_MAX)

  constructor(now: () => Millis, isSilent: (name: string) => boolean) {
    this.#now = now
    this.#isSilent = isSilent
  }

  get(key: string): Count | undefined {
    const row = this.#rows.get(key, this.#now())
    return row && { hits: row.hits, leftMs: leftMsOf(row, this.#now()) }
  }

  /** Notes the answer to a change, and returns the count for the caller. `owner` is undefined for this member. */
  learn(owner: string | undefined, { key, how, hits, limit }: Change, answer: Count): Count {
    const now = this.#now()
    const known = how === 'add' && !answer.hasTravelled ? this.#rows.get(key, now) : undefined
    const count = answer.hasTravelled ? { hits: answer.hits, leftMs: answer.leftMs } : answer
    if (known !== undefined && known.owner !== owner && this.#isSilent(known.owner)) {
      known.hits = Math.max(known.hits + hits, count.hits)
      return known.hits > count.hits ? { hits: known.hits, leftMs: leftMsOf(known, now) } : count
    }
    const untilMs = now + (count.leftMs === -1 ? TOMBSTONE_MS : count.leftMs)
    if (owner === undefined || how === 'delete' || count.hits === 0) this.#rows.delete(key)
    else {
      const row = { owner, hits: count.hits, isSpent: isSpent(count.hits, limit), untilMs }
      this.#rows.setEvicting(key, row, now, EVICTED_FIRST)
    }
    return count
  }
}
