// The runs that this member has had a claim of, and whose holders have not reported their end. If such a run is over,
// because its process was killed or its lease expired, it leaves a loss for the next holder (protocol/traces.ts).
//
// A claim that the win of a later run has removed is no loss while its holder lives. That is usually the bid of a slow
// loser, whose withdrawal is on its way.

import type { CoordinationHost } from '../../base/host.ts'
import { type Claim, type Claims, isFinished, type KeyOfRun } from '../protocol/claims.ts'
import type { Traces } from '../protocol/traces.ts'

/** Keys that no run asks for again are checked whenever the table has doubled, from this size on. */
const CHECKED_SIZE_MIN = 1024

export interface UnreportedRunsParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'roster'>
  readonly claims: Claims
  readonly traces: Traces
}

export class UnreportedRuns {
  readonly #parts: UnreportedRunsParts
  readonly #claimsByKey = new Map<string, readonly Claim[]>()
  #checkedSize = CHECKED_SIZE_MIN

  constructor(parts: UnreportedRunsParts) {
    this.#parts = parts
  }

  /** Notes a claim that has arrived. One that has ended on its way counts too, unless it was released. */
  follow(claim: Claim): void {
    const { claims, host, traces } = this.#parts
    if (isFinished(claim)) return this.report(claim)
    traces.add(claim.key, claim.traces)
    if (claims.hasReported(claim, host.clock.now())) return
    this.#claimsByKey.set(claim.key, [...this.#besides(claim), claim])
    if (this.#claimsByKey.size >= this.#checkedSize) this.checkAll()
  }

  /** Notes the end of a run, as its holder has reported it. */
  report(ended: KeyOfRun): void {
    this.#parts.traces.add(ended.key, ended.traces)
    this.#store(ended.key, this.#besides(ended))
  }

  /** Turns the runs of a key that are over into losses. */
  check(key: string): void {
    const { claims, host, traces } = this.#parts
    const runs = this.#claimsByKey.get(key)
    if (runs === undefined) return
    const nowMs = host.clock.now()
    const isOver = (claim: Claim) =>
      claims.hasEnded(claim, nowMs) ||
      (host.roster.isGone(claim.holder) && claims.get(key, nowMs)?.run !== claim.run)
    const over = runs.filter(isOver)
    // A loss dates from the end of its lease, so that a catch-up since then covers it.
    for (const { holder: name, token, untilMs } of over)
      traces.add(key, [{ name, token, isSettled: false }], Math.max(0, nowMs - untilMs))
    this.#store(
      key,
      runs.filter((claim) => !over.includes(claim)),
    )
  }

  checkAll(): void {
    for (const key of this.#claimsByKey.keys()) this.check(key)
    this.#checkedSize = Math.max(CHECKED_SIZE_MIN, 2 * this.#claimsByKey.size)
  }

  #besides({ key, run }: KeyOfRun): readonly Claim[] {
    return this.#claimsByKey.get(key)?.filter((claim) => claim.run !== run) ?? []
  }

  #store(key: string, runs: readonly Claim[]): void {
    if (runs.length === 0) this.#claimsByKey.delete(key)
    else this.#claimsByKey.set(key, runs)
  }
}
