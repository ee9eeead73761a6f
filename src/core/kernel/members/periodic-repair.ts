// Runs the periodic repairs: push/pulls with random members, an early one after a change, and the
// healer, which never stops looking for failed members and unreached seeds.
//
// A node that has sent its leave message starts none of them, because its outdated table would bring
// back members that the others have forgotten.

import type { Millis } from '../../contract/io.ts'
import { syncWith } from '../port/dialling.ts'
import { notify, type Parts } from '../port/parts.ts'
import { announceForgotten } from '../port/removing.ts'
import type { Member } from '../swim/member.ts'
import { chooseLost, pingLost } from './healing.ts'
import { unreachedSeeds } from './joining.ts'
import { COMPARE_QUIET_MS, compareWith } from './table-comparison.ts'
import { reconcileWith } from './table-digests.ts'

/** A larger table travels as a digest. Members that have started together also send theirs together. */
const WHOLE_ROWS_MAX = 128
const COMPARE_LATEST_MS = 3000
/** The former parents of a leaf compare with it for this long, since it may not know the new ones. */
const NEW_PARENT_MS = 10_000
/** About this many members look the seeds up in a round, which spares the name server. */
const LOOK_UPS = 8
/**
 * The most plain members (without hearsay's own messages) that a node exchanges tables with after a
 * change. In a longer row, some wait for their own push/pull.
 */
const PLAIN_MAX = 3

// ---- push/pull --------------------------------------------------------------------------

/** The interval of memberlist: the configured one up to 32 members, longer with each doubling. */
export function pushPullIntervalMs(intervalMs: Millis, n: number): Millis {
  if (n <= 32) return intervalMs
  return intervalMs * (Math.ceil(Math.log2(n) - Math.log2(32)) + 1)
}

export function pushPullTick(parts: Parts): void {
  const { config, timers, members, now } = parts
  const wait = pushPullIntervalMs(config.pushPullIntervalMs, members.size)
  timers.set('push-pull', now + wait, { kind: 'push-pull' })
  // A member that has left receives no more news. Its table would bring back members that others
  // have forgotten.
  if (parts.membership.leaving) return
  // Tables differ by the joins that are on their way. A comparison follows the flood.
  if (parts.joinFlood.isSpreading(now) && timers.has('early-push-pull')) return
  const [member] = members.pick(1, partnerTest(parts))
  if (member === undefined) return
  if (members.size > WHOLE_ROWS_MAX) reconcileWith(parts, member)
  else syncWith(parts, member.name, member.address, false)
}

/**
 * Compares our member table with that of our neighbour on the ring, soon after a change. If every
 * pair agrees, all members agree. A stream is opened only if the tables differ, or if the neighbour
 * cannot compare by packet.
 */
export function earlyPushPull(parts: Parts): void {
  const { joinFlood, members, timers, now } = parts
  if (parts.membership.leaving) return
  const restsAt = comparisonMs(parts)
  if (restsAt > now) return timers.set('early-push-pull', restsAt, { kind: 'early-push-pull' })
  for (const leaf of members.ownLeaves(now - NEW_PARENT_MS)) compareWith(parts, leaf)
  const { plain, successor } = ringNeighbours(parts)
  if (plain.length === 0 && successor === undefined) return
  parts.counters.add('early_push_pulls_total')
  const few =
    plain.length <= PLAIN_MAX ? plain : members.pick(PLAIN_MAX, (one) => plain.includes(one))
  for (const { name, address } of few) syncWith(parts, name, address, false)
  if (successor !== undefined) compareWith(parts, successor)
  if (!joinFlood.takeUntold()) return
  // Along the ring alone, the joins that gossip has left out would need a step for each member.
  const isPartner = partnerTest(parts)
  for (const member of members.pick(1, (one) => one !== successor && isPartner(one)))
    compareWith(parts, member)
}

/** When the table has come to rest, or has been changing for too long to wait. */
function comparisonMs(parts: Parts): Millis {
  const { awareness, config, joinFlood, members, now } = parts
  // A member that is behind reads no changes between its turns, which proves no quiet.
  const quietMs = parts.changedMs + COMPARE_QUIET_MS + awareness.graceMs(now)
  const latestMs = joinFlood.isSpreading(now)
    ? pushPullIntervalMs(config.pushPullIntervalMs, members.size)
    : COMPARE_LATEST_MS
  return Math.min(Math.max(quietMs, joinFlood.treeUntilMs), parts.changesSinceMs + latestMs)
}

/**
 * Returns the next member on the ring that announces hearsay, and the plain members before it.
 * Plain members start no early comparison, so the member before them does it.
 */
function ringNeighbours(parts: Parts): { plain: readonly Member[]; successor: Member | undefined } {
  const isPartner = partnerTest(parts)
  const plain: Member[] = []
  for (const member of parts.members.fromSelf()) {
    if (!isPartner(member) || member.isLeaf) continue
    if (member.hearsay) return { plain, successor: member }
    plain.push(member)
  }
  return { plain, successor: undefined }
}

function partnerTest(parts: Parts): (member: Member) => boolean {
  return (member) => member.status === 'alive' && member !== parts.members.self
}

// ---- healing ---------------------------------------------------------------------------

/** Pings lost members, and has the next unreached seed dialled. Runs every `healIntervalMs`. */
export function healTick(parts: Parts): void {
  const { config, timers } = parts
  const jitter = 0.9 + 0.2 * parts.random.fraction()
  timers.set('heal', parts.now + config.healIntervalMs * jitter, { kind: 'heal' })
  for (const view of parts.departed.expire(parts.now)) announceForgotten(parts, view)
  if (parts.membership.leaving) return
  const departed = chooseLost(parts)
  const seeds = unreachedSeeds(parts)
  if (departed.length + seeds.length > 0) {
    parts.counters.add('heal_tries_total')
    pingLost(parts, departed)
  }
  if (seeds.length > 0 || looksSeedsUp(parts)) notify(parts, { kind: 'seeds-wanted' })
}

/** A name may list other members later, which have formed a cluster of their own. */
function looksSeedsUp({ seeds, members, random }: Parts): boolean {
  if (!seeds.areConfigured || !members.hasPeers) return false
  return members.livingCount <= LOOK_UPS || random.fraction() < LOOK_UPS / members.livingCount
}
