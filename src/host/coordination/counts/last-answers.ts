// Remembers the last answer that this node has had for each key. Estimates begin from it (shares.ts).
//
// Only two members have a count in the first half of its limit. If both are passed over, the next owner begins at zero,
// and this node adds the hits that it knows of to each answer. Invariant: those hits enter no row, since the members
// that have them may return, and rows add up.

import type { Millis } from '../../../core/index.ts'
import { NEVER } from '../../base/deadline.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import type { Change, Count } from './changes.ts'
import { leftMsOf } from './count-row.ts'
import { isNear } from './count-table.ts'
import type { Keepers } from './keepers.ts'
import { type Placement, REPLICAS } from './placement.ts'

const KEYS_MAX = 20_000

interface Answer {
  hits: number
  untilMs: Millis
  /** The placement whose keepers had the count. */
  placement: Placement
  /** The hits that the next owner lacks, once it has answered. */
  missing: number | undefined
}

export class LastAnswers {
  readonly #keepers: Keepers
  readonly #answers = new ExpiringRows<Answer>(KEYS_MAX)

  constructor(keepers: Keepers) {
    this.#keepers = keepers
  }

  /** Whether an owner may lack a count, this node included. */
  get mayBeAhead(): boolean {
    return this.#keepers.passedOver.size >= REPLICAS
  }

  get(key: string, now: Millis): Readonly<Answer> | undefined {
    return this.#answers.get(key, now)
  }

  /** Notes the answer of an owner, and returns the count for the caller. */
  note(change: Change, count: Count, now: Millis): Count {
    const { key, how } = change
    const last = this.#answers.get(key, now)
    const missing = last && this.mayBeAhead ? this.#missingIn(count, change, last) : 0
    if (last && missing > 0) {
      last.hits = count.hits + missing
      return { hits: last.hits, leftMs: leftMsOf(last.untilMs, now) }
    }
    const { hits, leftMs } = count
    const untilMs = leftMs === -1 ? NEVER : now + leftMs
    const answer = { hits, untilMs, placement: this.#keepers.placement, missing: undefined }
    if (how === 'delete' || hits === 0) this.#answers.delete(key)
    else if (last) Object.assign(last, answer)
    else this.#answers.setEvicting(key, answer, now)
    return count
  }

  /** All members have a count that is near its limit, so a lower answer then shows a reset. */
  #missingIn(count: Count, { key, how, hits, limit }: Change, last: Answer): number {
    const isLost = (name: string) => this.#keepers.passedOver.has(name)
    if (how === 'set' || how === 'delete' || !last.placement.keepersOf(key, false).every(isLost))
      return 0
    last.missing ??= isNear(last.hits, limit) ? 0 : last.hits + hits - count.hits
    return last.missing
  }
}
