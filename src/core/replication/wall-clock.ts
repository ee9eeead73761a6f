// The two clocks that replicated state goes by. Both are the wall clock of this machine, corrected by
// the median of the members (state/peer-clocks.ts). checksums.ts asks for their time. The clock for
// stamps is corrected beyond half a minute, and that for the expiry of keys from a quarter of a
// second.
//
// A clock is unchecked until enough members have answered, but the application may write before that.
// So our writes that turn out to be in the future are stamped anew, in their order and above all
// stamps that others may have accepted. The first check also moves the ends of our keys. Feeds that
// this node refused because of their stamps are fetched again when they are due, or when the clock has
// changed.

import { equalBytes } from '../base/bytes.ts'
import type { Millis } from '../contract/io.ts'
import { log, wallMs } from '../kernel/port/parts.ts'
import { feedKeyOf } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import { COUNTER_MAX, compareStamps, isTooFarAhead } from '../state/lattices/clock.ts'
import { slotPlace } from '../state/lattices/index.ts'
import { register, restamped, withEnd } from '../state/lattices/register.ts'
import { ANSWER_MS, TOLERANCE_MS } from '../state/peer-clocks.ts'
import { compareWith } from './anti-entropy.ts'
import { openShared } from './generations.ts'
import { withoutEndedLease } from './leases.ts'
import { writeEntry } from './own-writes.ts'
import { findPartner, isSharing, partnerCount } from './partners.ts'
import { reportRows } from './reactions.ts'
import type { Group } from './replication-state.ts'
import {
  expiryClockMs,
  type LocalParts,
  machineWallMs,
  type PacketParts,
  type StateFacts,
} from './state-parts.ts'
import { expectExpiry, expectTask } from './tasks.ts'
import { forgetSlots } from './tombstone-gc.ts'

type Uses = Exclude<Group, 'waits' | 'ring'>

/** The host says how far the wall clock is ahead of machine time. */
export function setWall(parts: LocalParts<Uses>, offsetMs: Millis): void {
  const { state } = parts
  const beforeMs = expiryClockMs(parts)
  const backMs = state.machineOffsetMs - offsetMs
  state.peerClocks.shift(backMs)
  state.machineOffsetMs = offsetMs
  // The other clocks may have been set as well, so the next question is due.
  if (Math.abs(backMs) >= TOLERANCE_MS) state.clockQuestion.atMs = Number.NEGATIVE_INFINITY
  correctExpiryClock(parts, beforeMs, 'wall')
  correct(parts)
}

/** Notes the time of a member; true if ours is corrected differently now. */
export function notePeerClock(
  parts: LocalParts<Uses>,
  name: string,
  theirMs: Millis,
  tookMs: Millis,
): boolean {
  const { state } = parts
  state.peerClocks.note(name, theirMs - machineWallMs(parts), tookMs)
  // Otherwise many short runs on one machine with a wrong clock would outvote all living members.
  const { living, missing } = state.counted
  const isMember = (one: string) => living.has(one) || missing.includes(one)
  state.peerClocks.forgetFormer(isMember, partnerCount(parts))
  correctExpiryClock(parts, expiryClockMs(parts), 'answer')
  return correct(parts)
}

/** Whether enough other members have sent their time. */
export function isClockChecked(parts: StateFacts<'skew'>): boolean {
  return parts.state.peerClocks.isEnough(partnerCount(parts))
}

function correct(parts: LocalParts<Uses>): boolean {
  const { state } = parts
  const presentMs = parts.wallOffsetMs - state.machineOffsetMs
  const byMs = state.peerClocks.correctionMs(partnerCount(parts), presentMs)
  const offsetMs = state.machineOffsetMs + byMs
  const hasMoved = Math.abs(offsetMs - parts.wallOffsetMs) >= MOVED_MS
  if (hasMoved || byMs === 0) parts.wallOffsetMs = offsetMs
  expectExpiry(parts)
  if (isClockChecked(parts) && isSharing(parts)) restampFuture(parts)
  if (!hasMoved || byMs === 0) return hasMoved
  const text =
    'the clock of this machine is wrong, so state uses the time of the other members: synchronize it'
  log(parts, 'warn', 'state-clock', text, { aheadMs: -byMs })
  return true
}

/** Smaller differences come from the network. */
const MOVED_MS = 5000

function restampFuture(parts: LocalParts<Uses>): void {
  const { state, config } = parts
  const atMs = wallMs(parts)
  if (!isTooFarAhead(state.clock.last, atMs)) return
  const ours = state.store.feedsOf(config.name).flatMap(stampedIn)
  const early = ours.filter(({ stamp }) => isTooFarAhead(stamp, atMs))
  // The next stamps must still be above all that others may have accepted.
  const acceptedMs = ours
    .filter(({ stamp }) => !isTooFarAhead(stamp, atMs))
    .reduce((latest, { stamp }) => Math.max(latest, stamp.ms), 0)
  state.clock.last = { ms: Math.max(atMs, state.receivedStampMs, acceptedMs), counter: COUNTER_MAX }
  early.sort((one, other) => compareStamps(one.stamp, other.stamp))
  for (const { feed, key, value } of early) {
    const shared = openShared(parts)
    const stamp = state.clock.next(atMs)
    if (stamp === undefined) return
    const { name, generation } = shared.feed
    if (feed !== shared.feed) forgetSlots(parts, key, [feed])
    // A lease of an earlier run must not become one of this run.
    const kept = feed === shared.feed ? value : withoutEndedLease(key, value)
    // The write is confirmed already, so no limit may refuse it.
    const write = { key, value: restamped(kept, stamp, { name, generation }) }
    writeEntry(parts, shared, write, 'restoring')
  }
}

/** Our writes that have a stamp. */
function stampedIn(feed: Feed) {
  return [...feed.replica.entries].flatMap(({ key, kind, value }) => {
    const isRegister = kind === 'set' && slotPlace(key)?.lattice === 'register'
    const stamp = isRegister ? register.stampOf(value) : undefined
    return stamp === undefined ? [] : [{ feed, key, value, stamp }]
  })
}

// ---- the clock by which shared keys expire ----------------------------------------------

/** Follows a change of this machine's clock, or the answer of a member. `beforeMs` is the time until now. */
function correctExpiryClock(parts: LocalParts<Uses>, beforeMs: Millis, cause: 'wall' | 'answer') {
  const { state, now } = parts
  const others = partnerCount(parts)
  const agreedMs = state.peerClocks.agreedAheadMs(others) ?? state.expiryAheadMs
  const byMs = agreedMs - state.expiryAheadMs
  if (state.peerClocks.isEnough(others)) state.clockCheckedMs ??= now
  if (Math.abs(byMs) >= TOLERANCE_MS) {
    state.expiryAheadMs = agreedMs
    // A later correction may follow a suspension of this machine, during which keys must go on aging.
    const isFirstCheck = now - (state.clockCheckedMs ?? now) < ANSWER_MS
    if (cause === 'answer' && isFirstCheck && isSharing(parts)) moveOwnEnds(parts, beforeMs, byMs)
    if (Math.abs(agreedMs) >= LOGGED_MS)
      log(parts, 'warn', 'state-expiry-clock', CORRECTED, { aheadMs: -agreedMs })
  }
  if (beforeMs - expiryClockMs(parts) >= TOLERANCE_MS) reportUnexpired(parts, beforeMs)
  if (cause === 'answer') logSplit(parts, state.peerClocks.splitMs(others))
}

const LOGGED_MS = 1000
const CORRECTED =
  'the clock of this machine differs from other members, so keys with a time to live go by theirs: synchronize the clocks'
const SPLIT =
  'the clocks of the members differ and none has a majority, so keys with a time to live end too early or too late: synchronize the clocks'

/**
 * Corrects the keys that this run wrote before it had the time of the others. They keep their stamps,
 * so they win over no further write.
 */
function moveOwnEnds(parts: LocalParts<Uses>, beforeMs: Millis, byMs: Millis): void {
  const { shared, slots } = parts.state
  if (shared === undefined) return
  for (const { key, value } of [...shared.feed.replica.entries]) {
    const row = slots.find(key)
    if (row?.joined === undefined || !equalBytes(row.joined, value)) continue
    const endsMs = row.rules.endsAt(value)
    const isOverForAll = endsMs <= Math.min(beforeMs, beforeMs + byMs)
    if (endsMs === Number.POSITIVE_INFINITY || isOverForAll) continue
    // The write is confirmed already, so no limit may refuse it.
    writeEntry(
      parts,
      shared,
      { key, value: withEnd(value, Math.max(0, endsMs + byMs)) },
      'restoring',
    )
  }
}

/** Reports the keys that readers see again, because the clock has gone back from `beforeMs`. */
function reportUnexpired(parts: LocalParts<Uses>, beforeMs: Millis): void {
  const atMs = expiryClockMs(parts)
  const changes = [...parts.state.slots.rows].flatMap((row) => {
    const endsMs = row.joined === undefined ? 0 : row.rules.endsAt(row.joined)
    return endsMs > atMs && endsMs <= beforeMs ? { row, before: undefined, after: row.joined } : []
  })
  reportRows(parts, changes)
}

function logSplit(parts: LocalParts<'skew'>, apartMs: Millis | undefined): void {
  const { state } = parts
  if (apartMs !== undefined && !state.hasLoggedSplit)
    log(parts, 'warn', 'state-clocks-split', SPLIT, { apartMs })
  state.hasLoggedSplit = apartMs !== undefined
}

// ---- feeds that were refused because of their stamps ------------------------------------

/** Fetches the feeds that are due until `untilMs` from their writers, since other members refused them too. */
export function retryEarlyFeeds(parts: PacketParts<Uses | 'waits'>, untilMs = parts.now): void {
  const { earlyFeeds, store } = parts.state
  for (const feed of earlyFeeds.takeAll(untilMs)) {
    store.welcome(feedKeyOf(feed))
    const writer = findPartner(parts, feed.name)
    if (writer !== undefined && isSharing(parts)) compareWith(parts, writer)
  }
  expectTask(parts, 'early-feeds', earlyFeeds.next)
}

/** Fetches all refused feeds, because our clock has changed. */
export function retryAllEarlyFeeds(parts: PacketParts<Uses | 'waits'>): void {
  retryEarlyFeeds(parts, Number.MAX_VALUE)
}
