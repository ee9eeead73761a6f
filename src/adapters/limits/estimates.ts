// Answers a hit with an estimate if its owner is late. The hit is on its way, and counts when it arrives.
//
// Invariant: all processes together have at most a quarter of a key's limit estimated and not yet
// counted. A process learns the count with each answer, and estimates nothing above three quarters of
// the limit. So at most a quarter more than the limit passes in a window.

import { waitAtMost } from '../../host/base/async/waiting.ts'
import { configError, show } from '../../host/base/texts.ts'
import type { Change, Count } from '../../host/coordination/counts/count-table.ts'
import type { KnownCounts } from '../../host/coordination/counts/known-counts.ts'
import type { TableHost } from '../../host/coordination/hand-over/table.ts'

/** The option that all stores of rate limits take. */
export interface WhenLateOptions {
  /**
   * Decides whether a hit waits if the member that counts it answers late. With `'estimate'`, a hit far below its limit
   * does not wait, and counts later. Up to a quarter more than the limit may pass then. Default `'wait'`.
   */
  readonly whenLate?: 'wait' | 'estimate' | undefined
}

/** The limit with which the caller compares a count. */
export interface Limit {
  readonly hitsMax: number
  /** How many hits may pass on estimates at one time, in all processes together. */
  readonly estimatesMax: number
}

const ESTIMATED_SHARE = 0.25
/** Further hits wait, so that a loop cannot pile them up. */
const OPEN_MAX = 20_000

/** Whether the option asks for estimates. Throws if it is invalid. */
export function wantsEstimates(whenLate: unknown = 'wait'): boolean {
  if (whenLate === 'wait' || whenLate === 'estimate') return whenLate === 'estimate'
  throw configError(`whenLate: 'wait' or 'estimate' expected, got ${show(whenLate)}`)
}

/** Undefined unless the package has passed a number, perhaps as text. */
export function limitOf(given: unknown, mayEstimate: boolean): Limit | undefined {
  const hitsMax = Number(given)
  if (Number.isNaN(hitsMax)) return undefined
  return { hitsMax, estimatesMax: mayEstimate ? ESTIMATED_SHARE * hitsMax : 0 }
}

export class Estimates {
  readonly #host: TableHost
  readonly #known: KnownCounts
  readonly #openHitsByKey = new Map<string, number>()
  #open = 0

  constructor(host: TableHost, known: KnownCounts) {
    this.#host = host
    this.#known = known
  }

  /** Resolves as `exact` does, or earlier with an estimate. */
  async race(exact: Promise<Count>, owner: string, change: Change, limit: Limit): Promise<Count> {
    const { clock, paths } = this.#host
    if (!paths.isLate(owner)) {
      // A member that forwards the hit to a late one is not late itself, so the time decides.
      let count: Count | undefined
      const noting = exact.then((answer) => (count = answer))
      await waitAtMost(clock, { timeoutMs: paths.lateAfterMs(owner) }, noting)
      if (count !== undefined) return count
    }
    return this.#estimate(exact, change, limit) ?? (await exact)
  }

  #estimate(exact: Promise<Count>, change: Change, limit: Limit): Count | undefined {
    const { key, hits, windowMs } = change
    const { names, leaves } = this.#host.roster
    // A read lets a request pass too.
    const weight = Math.max(1, Math.ceil(hits))
    const openHits = (this.#openHitsByKey.get(key) ?? 0) + weight
    const known = this.#known.get(key)
    const estimate = (known?.hits ?? 0) + (hits === 0 ? 0 : openHits)
    if (this.#open >= OPEN_MAX || openHits * (names.size + leaves.size) > limit.estimatesMax)
      return undefined
    if (estimate > (1 - ESTIMATED_SHARE) * limit.hitsMax) return undefined
    this.#countOpen(key, weight)
    const end = () => this.#countOpen(key, -weight)
    exact.then(end, end)
    return { hits: estimate, leftMs: known?.leftMs ?? (windowMs || -1) }
  }

  #countOpen(key: string, hits: number): void {
    const openHits = (this.#openHitsByKey.get(key) ?? 0) + hits
    this.#open += Math.sign(hits)
    if (openHits > 0) this.#openHitsByKey.set(key, openHits)
    else this.#openHitsByKey.delete(key)
  }
}
