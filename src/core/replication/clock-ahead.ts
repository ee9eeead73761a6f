// Refuses writes while most other members refuse them, because our clock is ahead: own keys from a day
// on, shared keys from a minute on. A node cannot see the clocks of others, but they report it with
// their acknowledgements. Without this check, the writes would exist on this node alone.
//
// A report holds until the member's next acknowledgement, or until it is too old. It counts only for
// versions that this run has written, so the wrong clock of an earlier run blocks no writes.

import type { Millis, Outcome } from '../contract/io.ts'
import { log } from '../kernel/port/parts.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { Acknowledgement } from '../wire/acknowledgement.ts'
import { partnerNames } from './partners.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

const REPORT_MS = 120_000
/** In large clusters, two members compare less often than every two minutes. */
const REPORT_ROUNDS = 3

/** Reports of refusals count if they are not older than this. */
export function answersSinceMs({ config, members, now }: StateFacts): Millis {
  return now - Math.max(REPORT_MS, REPORT_ROUNDS * config.stateSyncIntervalMs * members.size)
}

/** Notes whether a member refuses our writes because of their stamps. */
export function noteAhead(parts: LocalParts<'own'>, name: string, theirs: Acknowledgement): void {
  for (const [channel, report] of [theirs.ahead, theirs.sharedAhead].entries()) {
    const own = parts.state.ownFeed(channel)
    // Otherwise another node has written it under our name.
    const isOurs = report !== undefined && own?.hasWritten(report) === true
    if (isOurs) own.aheadBy.note(name, report.ms, parts.now)
    else own?.aheadBy.forget(name)
  }
  const members = rejectedBy(parts)
  if (members === 0) return
  const text =
    'most members reject the writes of this node, because its clock is ahead: synchronize it'
  log(parts, 'error', 'state-unheard', text, { members })
}

/** The number of members that refuse our writes because of our clock; 0 unless they are most. */
export function rejectedBy(parts: StateFacts<'own'>): number {
  const { owned, shared } = parts.state
  return Math.max(refusing(parts, owned).length, refusing(parts, shared).length)
}

/**
 * The problem if most members would refuse a write. With only one other member, its clock may be wrong
 * as well, so only writes that wait for it are refused.
 */
export function refusedProblem(
  parts: StateFacts,
  owned: OwnFeed | undefined,
  isAcknowledged: boolean,
): Outcome | undefined {
  const refusals = refusing(parts, owned)
  const members = refusals.length
  // The median is right as long as most members are.
  const aheadMs = refusals[Math.floor((members - 1) / 2)]
  if (aheadMs === undefined || (members === 1 && !isAcknowledged)) return undefined
  return { kind: 'unheard', members, aheadMs }
}

/**
 * How far our clock is ahead of the members that refuse a feed, the least first. Empty unless they are
 * most of the others: at least two, or the only one.
 */
function refusing(parts: StateFacts, owned: OwnFeed | undefined): readonly Millis[] {
  if (owned === undefined || owned.aheadBy.size === 0) return []
  const sinceMs = answersSinceMs(parts)
  const partners = partnerNames(parts)
  const refusals = partners.flatMap((name) => owned.aheadBy.of(name, sinceMs) ?? [])
  const isMost =
    refusals.length * 2 > partners.length && (refusals.length >= 2 || partners.length === 1)
  return isMost ? refusals.sort((one, other) => one - other) : []
}
