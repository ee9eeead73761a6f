// Decides which of two equal halves of a cluster has the majority: the one without the member that has
// been running for longest. So a deployment that starts all new members before it kills the old ones
// needs no operator. Only one side of a partition wins, unless members start or restart during it.

import type { Member } from '../kernel/swim/member.ts'
import { majorityOf } from '../majority/majority.ts'
import { oldestGeneration, runningSince } from './ages.ts'
import { recounted, updateCounted } from './counted-members.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

/**
 * Whether the members that have answered are a majority. A half counts here only until the silent members
 * are found dead. Then `breakTie` decides once, so that later changes in a half cannot make it the newer one.
 */
export function isMajority(parts: LocalParts, names: readonly string[]): boolean {
  const { living, size } = recounted(parts)
  return (
    names.length >= majorityOf(size) || (living.size > names.length && isNewerHalf(parts, names))
  )
}

/** After a failure: lowers the cluster size by one if exactly the newer half is left. */
export function breakTie(parts: LocalParts, failed: Member): void {
  const { counted } = parts.state
  if (failed.hearsay) counted.checkTie(failed.seenMs ?? failed.metMs)
  if (2 * counted.living.size !== counted.size) return
  updateCounted(parts)
  if (isNewerHalf(parts, [...counted.living])) counted.winTie(parts.now)
}

/** Whether these members are half of the cluster, and another one is older than all of them. */
function isNewerHalf(parts: StateFacts, names: readonly string[]): boolean {
  const { living, missing, size } = parts.state.counted
  // One member is never a majority of two: its writes would have no copy.
  if (names.length < 2 || 2 * names.length !== size) return false
  const since = runningSince(parts, names)
  return oldestGeneration(parts, [...living, ...missing]) < since
}
