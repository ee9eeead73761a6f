// A member that has lost the hosts of most voters cannot tell that from a partition, so it counts as cut off.

import { type Call, causeOf, votes, type World } from '../world.ts'
import { REFILL_MS } from './conditions.ts'
import { unaccountedIn } from './council.ts'

/** Whether a call has rejected for this reason while more voters had ended in silence than were running. */
export function rejectsAsCutOff(world: World, call: Call<unknown>, reason: string): boolean {
  const { atMs, error, settledMs } = call
  if (error === undefined || causeOf(error) !== reason) return false
  const running = world.runs.filter(
    (run) => votes(run) && run.readyMs < atMs - REFILL_MS && run.stopMs > settledMs,
  )
  return unaccountedIn(world, atMs, settledMs).length > running.length
}
