// Recognizes a deployment that started new members before the old ones were found dead. It has raised
// the size of the cluster, so majorities and tombstones would wait a day for members that were
// replaced.
//
// States: complete, members missing, replacement seen, settled. A member that stays sees the cluster
// grow and shrink. If none stays, the new ones compare their ages.
//
// A member ends a deployment only with a majority by its own count, and follows a neighbour only with
// at least half. A partition during a deployment looks like its end. So the decision waits for a
// minute, and until each living member has been in contact. A longer partition can still lower the
// size on one side only.

import { wallMs } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { hasFeed, NEWER_MS, oldestGeneration, runningSince } from './ages.ts'
import type { CountedMembers } from './counted-members.ts'
import { type CountFacts, majorityOf } from './majority.ts'

/** The longest time from the first new member to the end of a deployment. */
const DEPLOYMENT_MS = 3_600_000
/** Time for a short partition to heal, and for the last writes of the old members to spread. */
const SETTLE_MS = 60_000
/** A neighbour that has just joined accepts the news only after `SETTLE_MS`. */
export const TELL_MS = 2 * SETTLE_MS

/** `needsAge`: the other members can decide only if they know the age of this node. */
export function judgeDeployment(parts: CountFacts) {
  const { living, size, isComplete } = parts.state.counted
  const isMajority = !isComplete && living.size >= majorityOf(size)
  const hasSeen = hasSeenReplacement(parts)
  const ages = isMajority && !hasSeen ? compareAges(parts) : 'other'
  const areAllNewer = ages === 'newer' && mayDecide(parts)
  const hasEnded = isMajority && (hasSeen || areAllNewer) && isSettled(parts)
  return { hasSeen, needsAge: ages !== 'other', hasEnded }
}

/** Whether this node saw the cluster grow, and then as many older members fail. */
export function hasSeenReplacement({ state, now }: CountFacts): boolean {
  return state.counted.hasGrownForMissing(now - DEPLOYMENT_MS, NEWER_MS)
}

/**
 * Whether to follow a neighbour that has ended a deployment: not if it has just returned or a member has just failed.
 * A newcomer on the smaller side of a partition may not know of the other side, so a minority never follows.
 */
export function mayFollow(counted: CountedMembers, from: Member, nowMs: number): boolean {
  const { isComplete, failed, living, size } = counted
  const changedMs = Math.max(from.aliveSinceMs, failed[0]?.sinceMs ?? from.aliveSinceMs)
  if (isComplete || 2 * living.size < size) return false
  return nowMs >= changedMs + SETTLE_MS
}

/**
 * `newer` if all living members are new, a failed one was older than all of them, and no missing one is known
 * to be new. `unknown` if the answer depends on ages that are not known here.
 */
function compareAges(parts: CountFacts): 'newer' | 'unknown' | 'other' {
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
function mayDecide(parts: CountFacts): boolean {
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
function isSettled(parts: CountFacts): boolean {
  const { state, members, config, now } = parts
  const { living, failed } = state.counted
  const lastFailureMs = failed[0]?.sinceMs ?? now
  const isHeard = (name: string) =>
    name === config.name || (members.find(name)?.seenMs ?? lastFailureMs) > lastFailureMs
  return now >= lastFailureMs + SETTLE_MS && [...living].every(isHeard)
}
