// Asks about runs that keep other calls from a key. A voter misses the end of a run if it was paused or cut
// off at that moment. The key would then stay taken there, and so for all, until the lease ends.
//
// A check frees no key by itself, since only news of the run's end does. A run is checked when news of it is overdue, so a run
// that renews a lease of up to 30 s costs no message.

import type { Millis } from '../../../../core/index.ts'
import type { Clock } from '../../../base/clock.ts'
import { Deadlines, type Expiring } from '../../../base/deadline.ts'
import { LEASE_MS } from '../../base/times.ts'
import { type Claim, DEPARTED, hasBegun, isFinished } from '../protocol/claims.ts'

/** A run that has not reported its begin is checked after this time. Locks report only with their first renewal. */
const CHECK_MS = 500

export interface BlockingRunsParts {
  readonly clock: Clock
  /** Returns the same object until this voter has news of the key. */
  readonly claimOf: (key: string) => Claim | undefined
  /** Whether a member has left, or has never been in the table of this node. Its end would go unnoticed. */
  readonly isUnknown: (name: string) => boolean
  /** Resolves with whether the holder has answered. It then reports the end of the run to this voter. */
  readonly verify: (claim: Claim) => Promise<boolean>
}

/** A timer of its own would take more memory than the line of its key. */
interface Check extends Expiring {
  readonly claim: Claim
}

export class BlockingRuns {
  readonly #parts: BlockingRunsParts
  readonly #checkByKey = new Map<string, Check>()
  #isClosed = false

  constructor(parts: BlockingRunsParts) {
    this.#parts = parts
  }

  /** Notes that a call waits for this run, or was refused because of it. */
  add(claim: Claim): void {
    const { clock } = this.#parts
    const before = this.#checkByKey.get(claim.key)
    if (this.#isClosed || before?.claim === claim || isFinished(claim)) return
    const isUnknown = this.#parts.isUnknown(claim.holder)
    const deadlineMs = clock.now() + (isUnknown ? CHECK_MS : overdueMs(claim, clock.now()))
    const check: Check = { claim, deadlineMs, heapIndex: -1, expire: () => void this.#check(check) }
    if (before !== undefined) Deadlines.of(clock).remove(before)
    Deadlines.of(clock).add(check)
    this.#checkByKey.set(claim.key, check)
  }

  close(): void {
    this.#isClosed = true
    for (const check of this.#checkByKey.values()) Deadlines.of(this.#parts.clock).remove(check)
    this.#checkByKey.clear()
  }

  async #check(check: Check): Promise<void> {
    const { claimOf, verify } = this.#parts
    const { claim } = check
    const { key } = claim
    if (this.#checkByKey.get(key) !== check) return
    this.#checkByKey.delete(key)
    if (claimOf(key) !== claim) return
    if (!(await verify(claim)) && claimOf(key) === claim) this.add(claim)
  }
}

/** A run renews its lease after a third of it. A departed holder does not know who has its key. */
function overdueMs(claim: Claim, nowMs: Millis): Millis {
  return hasBegun(claim) && claim.address !== DEPARTED
    ? Math.max(CHECK_MS, Math.min(LEASE_MS, claim.untilMs - nowMs) / 2)
    : CHECK_MS
}
