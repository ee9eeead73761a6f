// Learns the Lamport time of events from the members that we have just joined. Without it, Serf agents
// would take our first events for old ones, or for those of our last run.
//
// A node that was alone asks the first member that it meets, and then random ones with growing pauses.
// It stops at an answer, or after six tries. `ready()` waits until then, so that an event sent after
// it does not overtake the answer.

import { backOffMs } from '../base/back-off.ts'
import type { MemberChange } from '../kernel/port/news.ts'
import { setTimer } from '../kernel/port/parts.ts'
import { COMPARING, isComparingWith, sendOwn } from '../kernel/port/questions.ts'
import { addObstacle, removeObstacle } from '../kernel/port/readiness-blockers.ts'
import type { Member } from '../kernel/swim/member.ts'
import type { ViewReply } from '../wire/own-messages.ts'
import { noteReunion, scheduleDigest } from './event-digests.ts'
import type { EventParts } from './event-parts.ts'

/** The first try takes this share of the probe timeout; each further one takes twice as long. */
const FIRST_TRY_SHARE = 0.04
/**
 * After this many tries we continue without the time. With the defaults that takes over a second.
 */
const TRIES_MAX = 6

/** Handles a member that has joined or returned. */
export function memberJoined(parts: EventParts, { member, goneSinceMs }: MemberChange): void {
  const { events, members, now, config } = parts
  if (member === members.self) return
  events.memberSinceMs ??= now
  if (goneSinceMs !== undefined) {
    member.metMs = events.memberSinceMs
    noteReunion(parts, goneSinceMs)
    scheduleDigest(parts)
  }
  if (config.strict || !member.hearsay || hasOtherMembers(parts, member)) return
  addObstacle(parts, { kind: 'event-clock' })
  askTime(parts, member, 1)
}

function hasOtherMembers({ members }: EventParts, member: Member): boolean {
  for (const row of members.rows) {
    if (row !== members.self && row !== member && !row.isGone) return true
  }
  return false
}

/** Asks a member that announces hearsay for its view. Each such answer contains the time. */
function askTime(parts: EventParts, member: Member, tries: number): void {
  const { viewChecksum, now, config } = parts
  sendOwn(parts, member, { kind: 'viewRequest', id: COMPARING, checksum: viewChecksum.value })
  const waitMs = backOffMs(tries - 1, config.probeTimeoutMs * FIRST_TRY_SHARE, Infinity)
  setTimer(parts, 'event-clock', now + waitMs, () => askTimeAgain(parts, tries))
}

/** Handles a missing answer: asks another member, or continues without the time. */
function askTimeAgain(parts: EventParts, tries: number): void {
  const { members } = parts
  const [member] = members.pick(1, (one) => one !== members.self && !one.isGone && one.hearsay)
  if (member === undefined || tries === TRIES_MAX) return removeObstacle(parts, 'event-clock')
  askTime(parts, member, tries + 1)
}

/** Takes the time of the next event from any view reply. True if only this service has asked for that reply. */
export function learnTime(
  parts: EventParts,
  { id, eventLtime: time }: ViewReply,
  from: Member,
): boolean {
  if (time > 0n) parts.events.clock.witness(time - 1n)
  const isAnswer = parts.timers.has('event-clock')
  parts.timers.clear('event-clock')
  removeObstacle(parts, 'event-clock')
  return isAnswer && id === COMPARING && !isComparingWith(parts, from)
}
