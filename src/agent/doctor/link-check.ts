// Finds slow members, broken paths and stuck links in the reports of the members. A link is stuck if a
// message waits for seconds, or if it gave up.

import { SLOW_FIX, SLOWED_CALLS } from '../../host/base/slow-texts.ts'
import { slowMembersOf } from '../activity/summary.ts'
import type { Survey } from '../http/activity-shapes.ts'
import type { Finding } from '../http/shapes.ts'
import { listed, plural, visible, visibleList } from '../terminal/text.ts'
import { measuredText } from '../terminal/time.ts'
import { type Symptom, seenFrom } from './causes.ts'
import { good, note, warning } from './findings.ts'

const STUCK_MS = 3000
const FIX =
  'check that the event loop of the receiver is not blocked, and that its gossip port is open for TCP'

export function checkLinks(survey: Survey, selfName: string): readonly Symptom[] {
  return [...linkFindings(survey, selfName), ...pathFindings(survey), ...slowFindings(survey)]
}

function slowFindings(survey: Survey): readonly Finding[] {
  const slow = slowMembersOf(survey).map(
    ({ name, blockMs }) => `${visible(name)} (about ${measuredText(blockMs)})`,
  )
  if (slow.length === 0) return []
  const text = `the event loop blocks again and again on ${listed(slow, 5)}; a slow member delays ${SLOWED_CALLS}`
  return [warning('slow', text, SLOW_FIX)]
}

function pathFindings({ members }: Survey): readonly Symptom[] {
  const broken = members.flatMap(({ member, brokenPaths }) =>
    brokenPaths.map(({ to, protocol, reason }) =>
      visible(`from ${member} to ${to} over ${protocol} (${reason})`, 400),
    ),
  )
  if (broken.length === 0) return []
  const fix = 'open the gossip port between these members, and check their routes and proxies'
  const paths = members.flatMap(({ member, brokenPaths }) =>
    brokenPaths.map(({ to }) => ({ from: member, to })),
  )
  return [{ paths, ...warning('paths', `no connection ${listed(broken, 5)}`, fix) }]
}

function linkFindings({ members, silent }: Survey, selfName: string): readonly Symptom[] {
  const stuck = members.flatMap(stuckLinks)
  if (stuck.length > 0) {
    const texts = stuck.map(
      ({ from, to, reason }) => `from ${visible(from)} to ${visible(to)} (${reason})`,
    )
    return [{ paths: stuck, ...warning('links', `stuck: ${listed(texts, 5)}`, FIX) }]
  }
  if (members.length > 0 && silent.length > 0) {
    const names = visibleList(silent)
    return [seenFrom(selfName, silent, note('links', `no answer over the link to ${names}`, FIX))]
  }
  return members.length > 1 ? [good('links', `no link of ${members.length} members is stuck`)] : []
}

function stuckLinks({ member, queues, unreachable }: Survey['members'][number]) {
  const reasons = new Map(unreachable.map((to) => [to, 'gave up within the last minute']))
  for (const { to, messages, waitMs } of queues) {
    if (waitMs < STUCK_MS) continue
    reasons.set(to, `no receipt for ${measuredText(waitMs)}, ${plural(messages, 'message')} queued`)
  }
  return [...reasons].map(([to, reason]) => ({ from: member, to, reason }))
}
