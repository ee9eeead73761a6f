// The sum of the hits that were given back, for each key. The owner adds it to its answers, and the next owner
// gets a copy. In a stall, a process subtracts the rise of this sum from the count that it last saw.

import type { Millis } from '../../core/index.ts'
import { ExpiringRows } from '../../host/coordination/hand-over/expiring-rows.ts'
import type { Change, Count } from './count-table.ts'

interface Row {
  readonly sum: number
  readonly untilMs: Millis
  readonly copiedMs?: Millis | undefined
}

const ROWS_MAX = 20_000
/** Copies come from different members, so they may overtake each other within this time. */
const OVERTAKE_MS = 1000

export class Refunds {
  readonly #now: () => Millis
  readonly #rows = new ExpiringRows<Row>(ROWS_MAX)

  constructor(now: () => Millis) {
    this.#now = now
  }

  /** Counts a change that this member has applied, and returns its result with the sum. */
  add({ key, how, hits, windowMs }: Change, count: Count): Count {
    const before = this.#rows.get(key, this.#now())?.sum ?? 0
    const refunded = before + (how === 'add' ? Math.max(0, -hits) : 0)
    if (refunded === 0) return count
    // A member that stands in for the owner may have no window for the key.
    const leftMs = count.leftMs || (refunded > before ? windowMs || -1 : 0)
    if (leftMs !== 0) this.#set(key, refunded, leftMs)
    return { refunded, ...count }
  }

  /** Takes the sum from an answer of the owner. False if a later answer has arrived first. */
  copy(key: string, { refunded = 0, leftMs }: Count): boolean {
    const { sum = 0, copiedMs = Number.NEGATIVE_INFINITY } = this.#rows.get(key, this.#now()) ?? {}
    const isReset = leftMs === 0
    if (!isReset && refunded < sum && this.#now() < copiedMs + OVERTAKE_MS) return false
    if (refunded === 0) this.#rows.delete(key)
    else this.#set(key, refunded, leftMs, this.#now())
    return true
  }

  #set(key: string, sum: number, leftMs: Millis, copiedMs?: Millis): void {
    const untilMs = leftMs === -1 ? Number.POSITIVE_INFINITY : this.#now() + leftMs
    this.#rows.setEvicting(key, { sum, untilMs, copiedMs }, this.#now())
  }
}
