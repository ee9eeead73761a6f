// Chooses the first receivers of a failure when hosts are lost in numbers. Many of them still count as
// alive then, so that random receivers could use up all copies of the rumor.

import type { Parts } from '../parts.ts'

/** The share of a rumor's copies that is spent here. */
const COPIES_SHARE = 0.75

/** Gossips to the members that sent something last, if our probes fail or further members are suspect. */
export function gossipToSurvivors({ awareness, config, members, outbox }: Parts): void {
  if (config.strict) return
  const others = [...members.fromSelf()]
  if (awareness.score === 0 && !others.some(({ status }) => status === 'suspect')) return
  const latest = others
    .filter((row) => row.status === 'alive' && !row.isUnseen)
    .sort((one, other) => (other.seenMs ?? 0) - (one.seenMs ?? 0))
  for (const member of latest.slice(0, outbox.limit * COPIES_SHARE)) outbox.gossip(member)
}
