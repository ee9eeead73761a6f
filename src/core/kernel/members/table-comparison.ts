// Compares member tables by checksum after a change. periodic-repair.ts chooses the partners.
//
// A comparison is scheduled, then waits for the partner's checksum, and opens a stream if that differs
// or does not come. This repairs a lost rumor long before the periodic push/pull. Tables differ while
// a rumor spreads, so the comparison waits up to three seconds for a quiet moment, and streams have a
// budget. A busy member answers late, and further streams would make it busier. So a comparison also
// waits for the end of a running exchange with its partner.

import { silenceMs } from '../../base/waits.ts'
import type { ViewReply } from '../../wire/own-messages.ts'
import type { Parts } from '../port/parts.ts'
import { COMPARING, sendOwn } from '../port/questions.ts'
import type { Member } from '../swim/member.ts'
import { reconcileWith } from './table-digests.ts'

/** The member table must be unchanged for this long before its checksum is compared. */
export const COMPARE_QUIET_MS = 100
const EXCHANGE_MIN_MS = 1000
const EXCHANGE_SPREAD_MS = 2000

/**
 * Schedules a comparison of member tables after a change, since either side may have missed a
 * message. Our own changes count too, because no other member compares with our neighbour. It
 * starts later if the neighbour cannot compare by packet, because it then costs a stream.
 */
export function scheduleComparison(parts: Parts): void {
  const { config, rules, timers, members, now } = parts
  parts.changedMs = now
  if (!rules.comparesTables || config.pushPullIntervalMs === 0 || parts.membership.leaving) return
  if (timers.has('early-push-pull')) return
  parts.changesSinceMs = now
  const [successor] = members.neighbours((row) => row.status === 'alive')
  const delay =
    successor?.hearsay === true
      ? COMPARE_QUIET_MS
      : EXCHANGE_MIN_MS + parts.random.fraction() * EXCHANGE_SPREAD_MS
  timers.set('early-push-pull', now + delay, { kind: 'early-push-pull' })
}

/** Schedules a comparison for `atMs` at the earliest. Until then, tables differ by news that is on its way. */
export function postponeComparison(parts: Parts, atMs: number): void {
  scheduleComparison(parts)
  const dueMs = parts.timers.dueAt('early-push-pull') ?? atMs
  if (dueMs < atMs) parts.timers.set('early-push-pull', atMs, { kind: 'early-push-pull' })
}

/** Sends a member our view checksum. A stream is opened only if its own differs. */
export function compareWith(parts: Parts, member: Member): void {
  if (deferToExchange(parts, member)) return
  const checksum = parts.viewChecksum.value
  sendOwn(parts, member, { kind: 'viewRequest', id: COMPARING, checksum })
  const { awareness, config, members, now } = parts
  const at = now + silenceMs(awareness.lag(now, members.size), config.probeTimeoutMs)
  parts.timers.set(`compare:${member.name}`, at, { kind: 'compare', name: member.name })
}

/** Compares over a stream, because packets to or from this member may be lost. */
export function compareTimedOut(parts: Parts, name: string): void {
  const member = parts.members.find(name)
  if (member?.status !== 'alive' || parts.membership.leaving) return
  if (!deferToExchange(parts, member)) syncSoon(parts, member)
}

export function takeComparison(parts: Parts, { checksum }: ViewReply, member: Member): void {
  parts.timers.clear(`compare:${member.name}`)
  if (parts.membership.leaving || checksum === parts.viewChecksum.value) return
  if (member.isLeaf && hasJustLostNeighbour(parts)) reconcileWith(parts, member)
  else if (!deferToExchange(parts, member)) syncSoon(parts, member)
}

/**
 * Returns true if an exchange with the member is under way, and compares again after it. A dial that has
 * not connected may be lost on a path that works again, so only a busy node waits for one.
 */
function deferToExchange(parts: Parts, member: Member): boolean {
  const exchange = parts.exchanges.findPushPull(member.address)
  if (exchange === undefined) return false
  if (!exchange.isOpen && parts.awareness.recentLagMs(parts.now) === 0) return false
  exchange.deferred = () => scheduleComparison(parts)
  return true
}

/** The leaves of a lost neighbour have missed its news all at once, so they must not wait for the budget. */
function hasJustLostNeighbour({ config, members, now }: Parts): boolean {
  const isRecent = (row: Member) => now - row.sinceMs < config.probeIntervalMs
  return members
    .neighbours((row) => !row.isLeaf && (!row.isGone || isRecent(row)))
    .some((row) => row.isGone)
}

/** Opens a stream if the budget allows it; otherwise schedules another comparison. */
export function syncSoon(parts: Parts, member: Member): void {
  const { budgets, timers, now } = parts
  if (budgets.earlyPushPull.spend(now)) return reconcileWith(parts, member)
  timers.set('early-push-pull', budgets.earlyPushPull.nextAt(now), { kind: 'early-push-pull' })
}
