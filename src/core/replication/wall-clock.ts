// The time that replicated state goes by: the wall clock of this machine, corrected where most other
// members have another time. Writes of ours that are stamped in the future by the corrected clock
// are stamped anew, since no other member has accepted them.

import type { Millis } from '../contract/io.ts'
import { log, wallMs } from '../kernel/port/parts.ts'
import type { Feed } from '../state/feed-index.ts'
import { COUNTER_MAX, compareStamps, isTooFarAhead } from '../state/lattices/clock.ts'
import { slotPlace } from '../state/lattices/index.ts'
import { register, restamped } from '../state/lattices/register.ts'
import { TOLERANCE_MS } from '../state/peer-clocks.ts'
import { correctExpiryClock } from './expiry-clock.ts'
import { openShared } from './generations.ts'
import { withoutEndedLease } from './leases.ts'
import { writeEntry } from './own-writes.ts'
import { isSharing, partnerNames } from './partners.ts'
import type { Group } from './replication-state.ts'
import { expiryClockMs, type LocalParts, machineWallMs, type StateFacts } from './state-parts.ts'
import { expectExpiry } from './tasks.ts'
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
  state.peerClocks.forgetFormer(isMember, partnerNames(parts).length)
  correctExpiryClock(parts, expiryClockMs(parts), 'answer')
  return correct(parts)
}

/** Whether enough other members have sent their time. */
export function isClockChecked(parts: StateFacts<'skew'>): boolean {
  return parts.state.peerClocks.isEnough(partnerNames(parts).length)
}

function correct(parts: LocalParts<Uses>): boolean {
  const { state } = parts
  const presentMs = parts.wallOffsetMs - state.machineOffsetMs
  const byMs = state.peerClocks.correctionMs(partnerNames(parts).length, presentMs)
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
