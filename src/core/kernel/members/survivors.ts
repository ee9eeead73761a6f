// Chooses the first receivers of a failure when hosts are lost in numbers. Many of them still count as
// alive then, so that random receivers could use up all copies of the rumor.

import type { Parts } from '../port/parts.ts'

/** The share of a rumor's copies that is spent here. */
const COPIES_SHARE = 0.75

/** A node that has received nothing for this many probe intervals is cut off itself. */
const HEARD_INTERVALS = 5

/** Gossips to the members that sent something last, if our probes fail. */
export function gossipToSurvivors({ awareness, config, members, now, outbox }: Parts): void {
  if (config.strict || awareness.score === 0) return
  const latest = [...members.fromSelf()]
    .filter((row) => row.status === 'alive' && !row.isUnseen)
    .sort((one, other) => (other.seenMs ?? 0) - (one.seenMs ?? 0))
  if (now - (latest[0]?.seenMs ?? 0) >= HEARD_INTERVALS * config.probeIntervalMs) return
  for (const member of latest.slice(0, outbox.limit * COPIES_SHARE)) outbox.gossip(member)
}
