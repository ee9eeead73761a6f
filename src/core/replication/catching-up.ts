// Implements `sync()`: catches up with enough members. It compares with each of them until both hold
// the same, and fetches everything from a member if comparisons alone do not get there.
//
// Calls are numbered, and each asked member is caught up with up to some number. Invariant: a
// comparison or a pull counts only for the calls before its start. One that was under way could miss a
// write that was acknowledged just before the call. Later calls share the next comparison.

import type { Command, CommandId } from '../contract/io.ts'
import { introduceTo } from '../kernel/port/introducing.ts'
import { done } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { ALL_SIXTEENTHS } from '../state/feed-hash.ts'
import { Asked } from '../state/waits.ts'
import type { StateSync } from '../wire/state-messages.ts'
import { compareWith } from './anti-entropy.ts'
import { startFullSync } from './full-sync.ts'
import { findPartner, reachablePartners } from './partners.ts'
import { startPull } from './pulls.ts'
import {
  countOf,
  endDueWaits,
  membersNeeded,
  SPARE,
  settleQuorums,
  waitForQuorum,
} from './quorum.ts'
import type { Group } from './replication-state.ts'
import type { LocalParts, PullParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

type Uses = Exclude<Group, 'ring'>

/** After so many comparisons, everything is fetched. */
const COMPARISONS = 3
/** Time until the next comparison after an answer with news. */
const AGAIN_MS = 20
/** Time until the next comparison without an answer. */
const UNANSWERED_MS = 250

/** In a large cluster that lags, a repeated question would void the late answer, and add to the lag. */
function unansweredMs({ awareness, members, now }: LocalParts<'waits'>): number {
  const lateMs = Math.min(awareness.answerLagMs(now), awareness.patienceMs(now, members.size))
  return UNANSWERED_MS + lateMs
}

type Sync = Extract<Command, { kind: 'state-sync' }>

/** Catches up with members; outcome `synced`. */
export function catchUp(parts: PullParts<Uses>, { peers, timeoutMs }: Sync, id: CommandId): void {
  const { catchUps: progress, syncWaits } = parts.state
  if (syncWaits.groups.size === 0) progress.askedByName.clear()
  const rule = peers === 'majority' ? peers : 'count'
  // A quorum includes this node; a number of peers does not.
  const count = typeof peers === 'object' ? 1 : peers
  const needed = typeof count === 'string' ? membersNeeded(parts, count) : count + 1
  const finished = (members: number, quorum = countOf(parts, needed)) =>
    done(parts, id, { kind: 'synced', synced: members - 1, needed: quorum - 1 })
  const [sinceMs, untilMs] = [parts.now, parts.now + timeoutMs]
  const wait = { version: ++progress.calls, sinceMs, untilMs, finished }
  const counted = typeof peers === 'object' ? progress.only(peers.name) : progress
  if (waitForQuorum(parts, syncWaits, { progress: counted, needed, rule }, wait))
    askDue(parts, untilMs)
}

/** Ends the waits that are due, and goes on with the others. */
export function catchUpTick(parts: PullParts<Uses>): void {
  const untilMs = endDueWaits(parts, parts.state.syncWaits)
  if (parts.state.syncWaits.groups.size > 0) askDue(parts, untilMs)
}

/** Asks the members that are due, unless the budget is used up. The next tick is at `untilMs` or earlier. */
function askDue(parts: PullParts<Uses>, untilMs: number): void {
  const { state, now } = parts
  const { catchUps, syncRounds } = state
  addMembers(parts)
  const behind = [...catchUps.askedByName].filter(([, { caughtUp }]) => caughtUp < catchUps.calls)
  const due = syncRounds.nextAt(now) > now ? [] : behind.filter(([, one]) => one.againMs <= now)
  if (due.length > 0) syncRounds.charge(now, 1)
  // Few pulls run at once, and silent members must not take their places.
  due.sort(([, one], [, other]) => Number(other.differs) - Number(one.differs))
  for (const [name, asked] of due) ask(parts, name, asked)
  const againMs = behind.reduce(
    (min, [, one]) => Math.min(min, one.againMs),
    now + unansweredMs(parts),
  )
  expectTask(parts, 'catch-up', Math.min(untilMs, Math.max(againMs, syncRounds.nextAt(now))))
}

/** Adds members until enough of those that are asked may answer. Some may be dead, and not yet found. */
function addMembers(parts: LocalParts<'waits'>): void {
  const { askedByName } = parts.state.catchUps
  let lacking = 0
  for (const { progress, needed } of parts.state.syncWaits.groups) {
    if (progress.name === undefined) lacking = Math.max(lacking, needed - 1)
    else if (!askedByName.has(progress.name)) askedByName.set(progress.name, new Asked())
  }
  for (const [name, asked] of askedByName) {
    if (findPartner(parts, name) === undefined) askedByName.delete(name)
    else if (parts.now < asked.unansweredMs + unansweredMs(parts)) lacking--
  }
  if (lacking <= 0) return
  const spare = reachablePartners(parts).filter(({ name }) => !askedByName.has(name))
  parts.random.shuffle(spare)
  for (const { name } of spare.slice(0, Math.ceil(lacking * SPARE)))
    askedByName.set(name, new Asked())
}

/** Compares with a member, or fetches everything. A pull that cannot start now is tried again. */
function ask(parts: PullParts<Uses>, name: string, asked: Asked): void {
  const member = findPartner(parts, name)
  if (member === undefined) return
  introduceTo(parts, member)
  const call = parts.state.catchUps.calls
  asked.againMs = parts.now + unansweredMs(parts)
  // Streams may be blocked, so later calls do not rely on the pull of an earlier one.
  if (asked.tries > COMPARISONS && asked.comparison.call < call) asked.tries = 0
  if (asked.tries++ < COMPARISONS) {
    asked.comparison = { salt: compareWith(parts, member, 'all'), call }
    asked.unansweredMs = Math.min(asked.unansweredMs, parts.now)
    // A slow process is always a turn behind members that write, so it cannot wait for equal stores.
    if (!asked.differs || !parts.state.overload.isOn(parts.now)) return
  }
  pullFrom(parts, member, asked)
}

function pullFrom(parts: PullParts<Uses>, member: Member, asked: Asked): void {
  const { catchUps, pulls, syncWaits } = parts.state
  const call = catchUps.calls
  const finished = () => {
    const { store, earlyFeeds, isBehind } = parts.state
    if (isBehind) return startFullSync(parts, member, () => caughtUp(parts, asked, call))
    if (earlyFeeds.size === 0 && !store.isShort(parts.now)) return caughtUp(parts, asked, call)
    // Some of it may have been refused here, for lack of room or because of its stamps. So the next
    // comparison decides.
    asked.startOver()
  }
  if (startPull(parts, member, { mask: ALL_SIXTEENTHS, unknownOwners: true, finished })) return
  // Pulls of announced values would take each free place before the next tick.
  pulls.enqueue(member.name, () => {
    const isAwaited = syncWaits.groups.size > 0 && catchUps.askedByName.get(member.name) === asked
    if (isAwaited && asked.differs) pullFrom(parts, member, asked)
  })
}

/** Finishes the calls up to `call` if this was the last member that they needed. */
function caughtUp(parts: LocalParts<'waits'>, asked: Asked, call: number): void {
  asked.caughtUp = Math.max(asked.caughtUp, call)
  asked.startOver()
  settleQuorums(parts, parts.state.syncWaits)
  askAgain(parts, asked, parts.now)
}

function askAgain(parts: LocalParts<'waits'>, asked: Asked, atMs: number): void {
  const { catchUps, syncRounds } = parts.state
  asked.againMs = atMs
  if (asked.caughtUp === catchUps.calls) return
  expectTask(parts, 'catch-up', Math.max(atMs, syncRounds.nextAt(parts.now)))
}

/**
 * Handles the first answer to a comparison that this node began. Only equal stores count as caught up:
 * other answers may have several packets, some of which may be lost.
 */
export function noteAnswer(parts: LocalParts<'waits'>, sync: StateSync, name: string): void {
  const { hops, salt, equalMask } = sync
  const asked = parts.state.catchUps.askedByName.get(name)
  if (hops !== 1 || asked === undefined || asked.tries === 0) return
  const isEqual = equalMask === ALL_SIXTEENTHS
  asked.differs ||= !isEqual
  if (asked.comparison.salt !== salt) return
  asked.unansweredMs = Number.POSITIVE_INFINITY
  if (isEqual) caughtUp(parts, asked, asked.comparison.call)
  else askAgain(parts, asked, parts.now + AGAIN_MS)
}
