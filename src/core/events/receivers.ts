// Decides how much of the work gossip may leave to digests. That depends on the earliest release
// among the receivers of events, since Serf agents and release 0.1 get events by gossip alone.

import { earlierOf, OTHER_PROGRAM, type Release } from '../base/releases.ts'
import { type BacklogLimits, GOSSIP_LIMITS } from '../kernel/tables/own-broadcasts.ts'
import type { EventParts } from './event-parts.ts'

/** The limits of gossip if digests bring events to every member, which costs less in a burst. */
export const LIMITS_WITH_DIGESTS: BacklogLimits = {
  queuedMax: 64,
  spreadMax: Number.POSITIVE_INFINITY,
  // By then, an event has been in several digests.
  skipAfterMs: 1000,
}

/** The capabilities that all receivers of events have; none beside Serf. */
export function releaseOfReceivers({ events, members, config }: EventParts): Release {
  const { revision } = members
  if (events.receivers.revision === revision) return events.receivers.release
  let release = config.strict ? OTHER_PROGRAM : members.self.release
  for (const row of members.rows) {
    const isReceiver = row.hearsay || config.application === 'serf'
    if (isReceiver && !row.isGone) release = earlierOf(release, row.release)
  }
  events.receivers = { revision, release }
  return release
}

/** Whether every member that may receive our events understands digests of them. */
export function doDigestsSuffice(parts: EventParts): boolean {
  return releaseOfReceivers(parts).repairsEvents
}

export function backlogLimits(parts: EventParts): BacklogLimits {
  return doDigestsSuffice(parts) ? LIMITS_WITH_DIGESTS : GOSSIP_LIMITS
}
