// Brings the end of a job to a quorum of the seats, and repeats that until one has confirmed it.
// Without the report, the key would become free when the lease ends, and the job could run again. Trustees renew with it too.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { WaitGroup, waitAtMost } from '../../../base/async/waiting.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { ASK_MS, PAUSE_MS_MAX, PAUSE_MS_MIN } from '../../hand-over/times.ts'
import type { Claim } from '../protocol/claims.ts'
import { type BallotParts, holdRound } from './ballot.ts'

/** The caller may ask for a key with a shorter time again at once, and a late seat would still name this run. */
const SHORT_TTL_MS = 1000
/** A job has run whether or not that can be stored, so its call waits no longer for a disk or database. */
const STORED_MS = 1000

/** Resolves when the finished keys of this node are stored; undefined if no caller has to wait for that. */
export type Stored = () => Promise<void> | undefined

export class Reports {
  /** The number of claims that no quorum has confirmed yet. */
  open = 0
  readonly #parts: BallotParts & { readonly host: TableHost }
  readonly #stored: Stored
  readonly #pauses: WaitGroup

  constructor(parts: BallotParts & { readonly host: TableHost }, stored: Stored) {
    this.#stored = stored
    this.#parts = parts
    this.#pauses = new WaitGroup(parts.host.clock)
  }

  /** Resolves with false if `isWanted` or this node has ended before a quorum had the claim. */
  async send(
    claim: Claim,
    isWanted = () => this.#parts.host.clock.now() < claim.untilMs,
  ): Promise<boolean> {
    const round = {
      request: { put: claim },
      askMs: ASK_MS,
      minimum: 0,
      isOrdered: false,
      awaitsAll: claim.untilMs < this.#parts.host.clock.now() + SHORT_TTL_MS,
      recipients: new Set<string>(),
    }
    this.open++
    try {
      for (let retries = 0; (await holdRound(this.#parts, round)).kind !== 'won'; retries++) {
        await this.#pauses.pause(backOffMs(retries, PAUSE_MS_MIN, PAUSE_MS_MAX), {})
        if (!isWanted()) return false
      }
      const stored = claim.stage === 'done' ? this.#stored() : undefined
      if (stored) await waitAtMost(this.#parts.host.clock, { timeoutMs: STORED_MS }, stored)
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
