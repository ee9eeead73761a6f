// Ends the run of a `claim` that has won its vote. A claim is a job without work. It is true only when a quorum and the
// storage have its end, since a crash must not free the key. Invariant: a claim whose end is not confirmed takes it back.
// Rivals give up at that end, so `leave()` waits for the outcome, and is no reason to take it back.

import { HearsayError, type Millis } from '../../../../core/index.ts'
import { waitAtMost } from '../../../base/async/waiting.ts'
import type { Clock } from '../../../base/clock.ts'
import { LEASE_MS } from '../../base/times.ts'
import { titleOf } from './call.ts'
import { errorOf, storageError } from './misses.ts'
import type { Run } from './run.ts'

export async function endClaim(
  run: Run,
  ttlMs: Millis,
  clock: Clock,
  whyEnded: () => Error | undefined,
) {
  const { bid, call } = run
  const [endMs, timeoutMs] = [clock.now() + ttlMs, bid.untilMs - LEASE_MS / 2 - clock.now()]
  let failure: Error | undefined
  const reported = run.finish(ttlMs, false)
  const stored = run.stored(reported).catch((error) => {
    if (call.isScheduled) return reported
    failure = storageError(call, error, 'the key is free again')
    return false
  })
  const isConfirmed = (await waitAtMost(clock, { timeoutMs }, stored)) === true
  if (!isConfirmed || whyEnded() !== undefined || clock.now() >= bid.untilMs) {
    run.revoke()
    throw whyEnded() ?? failure ?? errorOf(call, { kind: 'undecided' })
  }
  // If this process was paused in between, another node may have the key now.
  if (clock.now() < endMs) return true
  const text = `${titleOf(call)}: its ttlMs of ${ttlMs} was over before the members had answered; use a longer one`
  throw new HearsayError('HEARSAY_TIMEOUT', text)
}
