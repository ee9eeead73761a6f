// Keeps the stream of a join open after its time limit, while this node is alone. When many nodes start
// at once, their requests wait in the queue of the seed for longer than that. A node that hung up would
// lose its place, and the seed would still announce it as a member that has never got a table.
//
// The join reports its failure on time. Its next try takes the open stream over, in place of a new one.

import { limitSilence } from '../port/dialling.ts'
import { type Parts, tellServices } from '../port/parts.ts'
import type { Exchange, PushPullOutcome, PushPullPurpose } from '../tables/open-streams.ts'

/** The age of a stream, in time limits, up to which a try takes it over. Its host may have been replaced since. */
const SHARED_LIMITS = 3
const KEPT_LIMITS = 12

/** Returns whether a stream that has timed out stays open. Its answer then only merges the table. */
export function keepOverdueJoin(parts: Parts, exchange: Exchange): boolean {
  const { config, members, membership, now, rules } = parts
  const { purpose, openedMs, stream } = exchange
  if (purpose.kind !== 'push-pull' || !purpose.join || openedMs === undefined) return false
  const leftMs = openedMs + KEPT_LIMITS * config.tcpTimeoutMs - now
  if (!rules.joinsQuickly || members.hasPeers || membership.leaving || leftMs <= 0) return false
  const ended = (outcome: PushPullOutcome) => {
    if ('nodes' in outcome) tellServices(parts, { kind: 'joined' })
  }
  exchange.purpose = { ...purpose, ended }
  exchange.isOverdue = true
  limitSilence(parts, stream, leftMs)
  return true
}

/** Lets a join wait on the overdue stream to its address. Returns false if it needs a new one. */
export function resumeOverdueJoin(parts: Parts, purpose: PushPullPurpose): boolean {
  const { config, exchanges, now } = parts
  const sinceMs = now - SHARED_LIMITS * config.tcpTimeoutMs
  const exchange = exchanges.findOverdue(purpose.target.address, sinceMs)
  if (exchange === undefined) return false
  exchange.purpose = purpose
  exchange.isOverdue = false
  limitSilence(parts, exchange.stream, config.tcpTimeoutMs)
  return true
}
