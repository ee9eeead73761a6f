// Brings the end of a job to a quorum of the seats, and repeats that until one has confirmed it.
// Without the report, the key would become free when the lease ends, and the job could run again. Trustees renew with it too.
// The end goes to the storage at the same time, since a stop of all members would free the key as well.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { type Settle, WaitGroup, wait } from '../../../base/async/waiting.ts'
import type { StoredRows } from '../../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { ASK_MS, PAUSE_MS_MAX, PAUSE_MS_MIN } from '../../base/times.ts'
import type { Claim } from '../protocol/claims.ts'
import { CLAIM_TABLE } from '../voter/stored-claims.ts'
import { type BallotParts, holdRound } from './ballot.ts'
import type { Call } from './call.ts'
import { storageError } from './misses.ts'

/** The caller may ask for a key with a shorter time again at once, and a late seat would still name this run. */
const SHORT_TTL_MS = 1000

export class Reports {
  /** The number of claims that no quorum has confirmed yet. */
  open = 0
  readonly #parts: BallotParts & { readonly host: CoordinationHost }
  readonly #rows: StoredRows
  readonly #pauses: WaitGroup

  constructor(parts: BallotParts & { readonly host: CoordinationHost }, rows: StoredRows) {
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
    if (claim.stage === 'done' && !isShort) void this.#rows.flush()
    let mayPost = isFinal && !isShort
    const round = {
      request: { put: claim },
      askMs: ASK_MS,
      minimum: 0,
      isOrdered: false,
      asksAll: true,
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
      return true
    } catch {
      return false
    } finally {
      this.open--
    }
  }

  /** Throws if no member could store the key of this call. */
  checkStorage(call: Call): void {
    const { isScheduled, kind, ttlMs = 0 } = call
    const refusal = isScheduled || ttlMs < SHORT_TTL_MS ? undefined : this.#rows.storage?.refusal
    if (refusal === undefined) return
    throw storageError(
      call,
      refusal,
      kind === 'claim' ? 'the key stays free' : 'the job has not run',
    )
  }

  /** Waits for the report of an end, and for the storage as a write does. Rejects where a write would. */
  async store<T>({ untilMs }: Claim, reported: Promise<T>): Promise<T> {
    const { clock } = this.#parts.host
    if (untilMs < clock.now() + SHORT_TTL_MS) return await reported
    const flushed = this.#rows.flush()
    const report = await reported
    const settled = this.#pauses.ended === undefined ? this.#rows.storage?.settled() : undefined
    const stored = settled ?? flushed
    // A key that has expired needs no storage. And a `claim` that resolves after its time would reject.
    const timeoutMs = Math.max(0, untilMs - clock.now()) / (settled ? 1 : 2)
    const begin = ({ resolve, reject }: Settle<unknown>) => void stored?.then(resolve, reject)
    if (stored) await wait({ clock, waiting: { timeoutMs }, begin })
    return report
  }

  close(error: Error): void {
    this.#pauses.end(error)
  }
}
