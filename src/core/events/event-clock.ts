// Learns the Lamport time of events from the members that we have just joined. Without it, Serf
// agents and earlier releases would take our first events for old ones, or for those of our last
// run.

import type { Millis } from '../contract/io.ts'
import { signedFor } from '../kernel/port/message-sender.ts'
import type { Parts } from '../kernel/port/parts.ts'
import { addObstacle, removeObstacle } from '../kernel/port/readiness-blockers.ts'
import type { Member } from '../kernel/swim/member.ts'
import { encodeMessage } from '../wire/messages.ts'
import { encodeOwnMessage } from '../wire/own-messages.ts'
import { noteReunion, scheduleDigest } from './event-digests.ts'

/** The first try takes this share of the probe timeout; each further one takes twice as long. */
const FIRST_TRY_SHARE = 0.04
/**
 * After this many tries we continue without the time. With the defaults that takes over a second.
 */
const TRIES_MAX = 6

/** Handles a member that has joined. `goneSinceMs`: it had failed, or we were cut off from it. */
export function memberJoined(
  parts: Parts,
  member: Member,
  { goneSinceMs }: { readonly goneSinceMs: Millis | undefined },
): void {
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

function hasOtherMembers({ members }: Parts, member: Member): boolean {
  for (const row of members.rows) {
    if (row !== members.self && row !== member && !row.isGone) return true
  }
  return false
}

/** Asks a member that announces hearsay for its view. Each such answer contains the time. */
function askTime(parts: Parts, member: Member, tries: number): void {
  const { members, viewChecksum, outbox, timers, now, config } = parts
  const question = encodeOwnMessage({ kind: 'viewRequest', id: 0, checksum: viewChecksum.value })
  const payload = signedFor(member, question, members.self)
  outbox.send(member.address, encodeMessage({ kind: 'user', payload }), { bare: true })
  const waitMs = config.probeTimeoutMs * FIRST_TRY_SHARE * 2 ** (tries - 1)
  timers.set('event-clock', now + waitMs, { kind: 'event-clock', tries })
}

/** Handles a missing answer: asks another member, or continues without the time. */
export function askTimeAgain(parts: Parts, tries: number): void {
  const { members } = parts
  const [member] = members.pick(1, (one) => one !== members.self && !one.isGone && one.hearsay)
  if (member === undefined || tries === TRIES_MAX) return removeObstacle(parts, 'event-clock')
  askTime(parts, member, tries + 1)
}

/** Takes the time of the next event from a member's answer; true if we had asked for it. */
export function learnTime(parts: Parts, time: bigint): boolean {
  if (time > 0n) parts.events.clock.witness(time - 1n)
  const isAnswer = parts.timers.has('event-clock')
  parts.timers.clear('event-clock')
  removeObstacle(parts, 'event-clock')
  return isAnswer
}
