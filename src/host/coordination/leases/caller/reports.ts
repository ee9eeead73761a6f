// Brings the end of a job to a quorum of the seats, and repeats that until one has confirmed it.
// Without the report, the key would become free when the lease ends, and the job could run again. Trustees renew with it too.
// The end goes to the storage at the same time, since a stop of all members would free the key as well.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { WaitGroup, waitAtMost } from '../../../base/async/waiting.ts'
import type { StoredRows } from '../../../state/storage/stored-rows.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { ASK_MS, PAUSE_MS_MAX, PAUSE_MS_MIN } from '../../hand-over/times.ts'
import type { Claim } from '../protocol/claims.ts'
import { CLAIM_TABLE } from '../voter/stored-claims.ts'
import { type BallotParts, holdRound } from './ballot.ts'

/** The caller may ask for a key with a shorter time again at once, and a late seat would still name this run. */
const SHORT_TTL_MS = 1000

export class Reports {
  /** The number of claims that no quorum has confirmed yet. */
  open = 0
  readonly #parts: BallotParts & { readonly host: TableHost }
  readonly #rows: StoredRows
  readonly #pauses: WaitGroup

  constructor(parts: BallotParts & { readonly host: TableHost }, rows: StoredRows) {
    this.#rows = rows
    this.#parts = parts
    this.#pauses = new WaitGroup(parts.host.clock)
  }

  /**
   * Resolves with false if `isWanted` or this node has ended before a quorum had the claim. `isFinal`: a job has run,
   * so the claim will not be taken back.
   */
  async send(
    claim: Claim,
    isWanted = () => this.#parts.host.clock.now() < claim.untilMs,
    isFinal = false,
  ): Promise<boolean> {
    const { clock } = this.#parts.host
    const isShort = claim.untilMs < clock.now() + SHORT_TTL_MS
    const stored = claim.stage === 'done' && !isShort ? this.#rows.flush() : undefined
    let mayPost = isFinal && !isShort
    const round = {
      request: { put: claim },
      askMs: ASK_MS,
      minimum: 0,
      isOrdered: false,
      awaitsAll: isShort,
      recipients: new Set<string>(),
    }
    this.open++
    try {
      for (let retries = 0; ; retries++) {
        const { kind } = await holdRound(this.#parts, round)
        if (kind === 'won') break
        if (kind === 'too-few' && mayPost) this.#rows.post(CLAIM_TABLE, claim)
        mayPost &&= kind !== 'too-few'
        await this.#pauses.pause(backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX), {})
        if (!isWanted()) return false
      }
      // A `claim` that resolves after its time is over would reject.
      const halfMs = Math.max(0, (claim.untilMs - clock.now()) / 2)
      if (stored) await waitAtMost(clock, { timeoutMs: halfMs }, stored)
      return true
    } catch {
      return false
    } finally {
      this.open--
    }
  }

  close(error: Error): void {
    this.#pauses.end(error)
  }
}
