// Recognizes a deployment that started new members before the old ones were found dead. It has raised the
// size of the cluster, so majorities and tombstones would wait a day for members that were replaced.

import { majorityOf } from '../majority.ts'
import { wallMs } from '../parts.ts'
import type { Member } from '../swim/member.ts'
import { encodeDeployed } from '../wire/state-messages.ts'
import { firstWrite, hasFeed, NEWER_MS, runningSince, showAge } from './ages.ts'
import { recounted, updateCounted } from './counted-members.ts'
import { neighbours } from './partners.ts'
import { reactToEviction } from './reactions.ts'
import { sendState } from './rumor-packets.ts'
import type { LocalParts, PacketParts, StateFacts } from './state-parts.ts'

/** The longest time from the first new member to the end of a deployment. */
const DEPLOYMENT_MS = 3_600_000
/** Time for a short partition to heal, and for the last writes of the old members to spread. */
const SETTLE_MS = 60_000
/** A neighbour that has just joined accepts the news only after `SETTLE_MS`. */
const TELL_MS = 2 * SETTLE_MS

/** Stops counting the failed members if the living ones have replaced them, and tells the neighbours. */
export function endDeployment(parts: PacketParts): void {
  if (parts.config.stateEvictAfterMs === 0) return
  // This node is new in one deployment only. Later failures are those of its own cohort.
  if (parts.state.deployedMs === Number.NEGATIVE_INFINITY && isNewMajority(parts)) {
    const { missing, missingCount } = parts.state.counted
    const isReplacing = areMissingOlder(parts)
    // The last new members may never have met an old one, and depend on their neighbours.
    if (isReplacing || missing.length < missingCount) showAge(parts)
    if (isReplacing && isSettled(parts)) forgetMissing(parts)
  }
  const { deployedMs, counted } = parts.state
  if (parts.now > deployedMs + TELL_MS || !counted.isComplete) return
  for (const member of neighbours(parts)) sendState(parts, member, encodeDeployed())
}

/** Follows a neighbour that has ended a deployment, unless it has just returned or a member has just failed. */
export function receiveDeployed(parts: LocalParts, from: Member): void {
  const { isComplete, failed } = recounted(parts)
  const changedMs = Math.max(from.aliveSinceMs, failed[0]?.sinceMs ?? from.aliveSinceMs)
  if (isComplete || parts.now < changedMs + SETTLE_MS) return
  if (parts.config.stateEvictAfterMs > 0) forgetMissing(parts)
}

function forgetMissing(parts: LocalParts): void {
  const { state, now } = parts
  for (const name of state.counted.missing) reactToEviction(parts, name, 'failed')
  state.counted.forgetMissing()
  state.deployedMs = now
  updateCounted(parts)
}

/** Whether some members are missing, and the others are a majority without an old feed. */
function isNewMajority(parts: StateFacts): boolean {
  const { living, size, isComplete } = parts.state.counted
  if (isComplete || living.size < majorityOf(size)) return false
  return wallMs(parts) - runningSince(parts, living) <= DEPLOYMENT_MS
}

/** Whether a failed member was older than all living ones, and no missing one is known to be new. */
function areMissingOlder(parts: StateFacts): boolean {
  const { living, missing, failed } = parts.state.counted
  const since = runningSince(parts, living)
  const isOlder = (name: string) => firstWrite(parts, [name]) + NEWER_MS <= since
  const mayBeOlder = (name: string) => isOlder(name) || !hasFeed(parts, name)
  return failed.some(({ name }) => isOlder(name)) && missing.every(mayBeOlder)
}

/**
 * Whether each living member has shown its age, and has been in contact since the last failure. A silent
 * one may be on the other side of a partition, and make a majority there.
 */
function isSettled(parts: StateFacts): boolean {
  const { state, members, config, now } = parts
  const { living, failed } = state.counted
  const lastFailureMs = failed[0]?.sinceMs ?? now
  const isHeard = (name: string) =>
    name === config.name || (members.find(name)?.seenMs ?? lastFailureMs) > lastFailureMs
  if (now < lastFailureMs + SETTLE_MS) return false
  return [...living].every((name) => isHeard(name) && hasFeed(parts, name))
}
