// The budget for news about members. Every member repeats each rumor, so eager sends of all
// suspicions, confirmations and verdicts would overload a large cluster, and cause further
// suspicions. Rare news fits the budget. The rest shares the packets of the gossip ticks.

import type { Port } from './parts.ts'

/** So few members have little news, and their stated times of detection rest on eager sends. */
const UNLIMITED_MEMBERS_MAX = 20
/** A busy node adds this multiple of its usual delay to the gossip interval. */
const REST_LAGS = 4
const REST_INTERVALS_MAX = 5

/** Whether this node limits the traffic that news about members causes. That needs ticks. */
export function limitsNews({ config, members, rules }: Port): boolean {
  if (!rules.limitsMemberNews || config.gossipIntervalMs === 0) return false
  // Stops early, since `livingCount` reads the whole table after each change.
  let living = 0
  for (const row of members.rows) if (!row.isGone && ++living > UNLIMITED_MEMBERS_MAX) return true
  return false
}

/** Takes packets from the budget; false if it has too few. A busy node has none. */
export function spendOnNews(parts: Port, packets: number): boolean {
  if (!limitsNews(parts)) return true
  return !parts.awareness.isBusy && parts.budgets.memberNews.spend(parts.now, packets)
}

/** The time that a busy node adds before a tick that carries only news about other members. */
export function tickRestMs(parts: Port): number {
  const { awareness, config, outbox } = parts
  if (!awareness.isBusy || outbox.queuedUser > 0 || !limitsNews(parts)) return 0
  if (outbox.membership.find(config.name) !== undefined) return 0
  return Math.min(REST_LAGS * awareness.usualLagMs, REST_INTERVALS_MAX * config.gossipIntervalMs)
}
