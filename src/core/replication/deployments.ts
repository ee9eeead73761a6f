// Recognizes a deployment that started new members before the old ones were found dead. It has raised the
// size of the cluster, so majorities and tombstones would wait a day for members that were replaced.
// A member that stays sees the cluster grow and shrink. If none stays, the new ones compare their ages.

import { wallMs } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { majorityOf } from '../majority/majority.ts'
import { encodeDeployed } from '../wire/state-messages.ts'
import { hasFeed, NEWER_MS, oldestGeneration, runningSince, showAge } from './ages.ts'
import { recounted, updateCounted } from './counted-members.ts'
import { neighbours } from './partners.ts'
import { reactToEviction } from './reactions.ts'
import { sendState } from './rumor-packets.ts'
import type { LocalParts, PacketParts, StateFacts } from './state-parts.ts'
import { expectTask, FORGET_EVERY_MS } from './tasks.ts'

/** The longest time from the first new member to the end of a deployment. */
const DEPLOYMENT_MS = 3_600_000
/** Time for a short partition to heal, and for the last writes of the old members to spread. */
const SETTLE_MS = 60_000
/** A neighbour that has just joined accepts the news only after `SETTLE_MS`. */
const TELL_MS = 2 * SETTLE_MS

/**
 * Stops counting the failed members if the living ones have replaced them, and tells the neighbours.
 * Returns whether this must run again even in a cluster without state.
 */
export function endDeployment(parts: PacketParts): boolean {
  const { state, config, now } = parts
  if (config.stateEvictAfterMs === 0) return false
  const { living, size, isComplete } = state.counted
  const isMajority = !isComplete && living.size >= majorityOf(size)
  const hasSeen = hasSeenReplacement(parts)
  const ages = isMajority && !hasSeen ? compareAges(parts) : 'other'
  if (ages !== 'other') showAge(parts)
  const areAllNewer = ages === 'newer' && mayDecide(parts)
  if (isMajority && (hasSeen || areAllNewer) && isSettled(parts)) forgetMissing(parts)
  if (now > state.deployedMs + TELL_MS || !state.counted.isComplete) return hasSeen
  for (const member of neighbours(parts)) sendState(parts, member, encodeDeployed())
  return true
}

/** Whether this node saw the cluster grow, and then as many older members fail. */
export function hasSeenReplacement({ state, now }: StateFacts): boolean {
  return state.counted.hasGrownForMissing(now - DEPLOYMENT_MS, NEWER_MS)
}

/**
 * Follows a neighbour that has ended a deployment, unless it has just returned or a member has just failed.
 * A newcomer on the smaller side of a partition may not know of the other side, so a minority never follows.
 */
export function receiveDeployed(parts: LocalParts, from: Member): void {
  const { isComplete, failed, living, size } = recounted(parts)
  const changedMs = Math.max(from.aliveSinceMs, failed[0]?.sinceMs ?? from.aliveSinceMs)
  if (isComplete || 2 * living.size < size || parts.now < changedMs + SETTLE_MS) return
  if (parts.config.stateEvictAfterMs > 0) forgetMissing(parts)
}

function forgetMissing(parts: LocalParts): void {
  const { state, now } = parts
  for (const name of state.counted.missing) reactToEviction(parts, name, 'failed')
  state.counted.forgetMissing()
  state.deployedMs = now
  updateCounted(parts)
  expectTask(parts, 'forget', now + FORGET_EVERY_MS)
}

/**
 * `newer` if all living members are new, a failed one was older than all of them, and no missing one is known
 * to be new. `unknown` if the answer depends on ages that are not known here.
 */
function compareAges(parts: StateFacts): 'newer' | 'unknown' | 'other' {
  const { living, missing, missingCount, failed } = parts.state.counted
  const since = runningSince(parts, living)
  if (wallMs(parts) - since > DEPLOYMENT_MS) return 'other'
  const isOlder = (name: string) => oldestGeneration(parts, [name]) + NEWER_MS <= since
  const mayBeOlder = (name: string) => isOlder(name) || !hasFeed(parts, name)
  const isReplacing = failed.some(({ name }) => isOlder(name)) && missing.every(mayBeOlder)
  if (isReplacing) return [...living].every((name) => hasFeed(parts, name)) ? 'newer' : 'unknown'
  // The last new members may never have met an old one, and depend on their neighbours.
  return missing.length < missingCount ? 'unknown' : 'other'
}

/**
 * After one step of a slow deployment has ended, the next failure may be that of its first new member. Only
 * the oldest living member has seen enough to tell: more members have failed than have come.
 */
function mayDecide(parts: StateFacts): boolean {
  const { counted, deployedMs } = parts.state
  if (deployedMs === Number.NEGATIVE_INFINITY) return true
  const ours = oldestGeneration(parts, [parts.config.name])
  return (
    ours <= oldestGeneration(parts, counted.living) && counted.failed.length <= counted.living.size
  )
}

/**
 * Whether a minute has passed since the last failure, and each living member has been in contact. A silent
 * one may be on the other side of a partition, and make a majority there.
 */
function isSettled(parts: StateFacts): boolean {
  const { state, members, config, now } = parts
  const { living, failed } = state.counted
  const lastFailureMs = failed[0]?.sinceMs ?? now
  const isHeard = (name: string) =>
    name === config.name || (members.find(name)?.seenMs ?? lastFailureMs) > lastFailureMs
  return now >= lastFailureMs + SETTLE_MS && [...living].every(isHeard)
}
