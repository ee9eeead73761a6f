// Finds the jobs, singletons and locks that lack their quorum in the reports of the members, and the
// locks that keep calls waiting for long.

import { waitersText } from '../activity/lock-text.ts'
import { type LockRow, locksOf } from '../activity/summary.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, visible } from '../terminal/text.ts'
import { ageText } from '../terminal/time.ts'
import { broken, warning } from './findings.ts'

const FIX =
  'fix the finding "council" first; without it, check the network, and start as many members as a numeric quorum asks for'
const LOCK_FIX =
  'find out what the section on the holder waits for; if it hangs, restart that process to free the lock, and give the lock a ttlMs'
/** Half of the time after which a call gives up by default. */
const LONG_MS = 30_000

export function checkJobs(survey: Survey): readonly Finding[] {
  return [...checkQuorums(survey), ...checkLocks(survey)]
}

function checkLocks(survey: Survey): readonly Finding[] {
  const texts = locksOf(survey).filter(isBlocking).map(lockText)
  if (texts.length === 0) return []
  return [warning('locks', `long waits for locks: ${listed(texts, 5)}`, LOCK_FIX)]
}

/** Tries and calls with a short time limit never wait for long, but fail one after the other. */
function isBlocking({ holders, refused = 0, timedOut, waitMs }: LockRow): boolean {
  const isWanted = timedOut > 0 || refused > 1
  return waitMs >= LONG_MS || (isWanted && holders.some(({ forMs }) => forMs >= LONG_MS))
}

function lockText(lock: LockRow): string {
  const holds = lock.holders.map(
    ({ member, forMs }) => `held by ${visible(member)} for ${ageText(forMs)}`,
  )
  return `${visible(lock.name)} (${[...holds, ...waitersText(lock)].join(', ')})`
}

function checkQuorums({ members }: Survey): readonly Finding[] {
  const textByJob = new Map<string, string>()
  for (const { member, stalls } of members) {
    for (const { name, reached, needed } of stalls)
      textByJob.set(name, `${visible(name)} (${reached} of ${needed} votes on ${visible(member)})`)
  }
  if (textByJob.size === 0) return []
  return [broken('jobs', `no quorum: ${listed([...textByJob.values()], 5)}`, FIX)]
}
