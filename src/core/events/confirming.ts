// Completes a broadcast once a second member holds its event. The event says that its author waits. The
// author's two neighbours on the ring are among its first receivers, and each answers with a receipt. So
// the author sends nothing more, and no single member can delay it.
//
// Without a receipt in time, the author sends the events to random members, first in packets and then by
// TCP, which also passes a path that drops large packets.
//
// A wait ends once: with a receipt, when no member is left that could give it, or at its time limit.

import type { CommandId, EventAcks, EventId, Millis, Outcome } from '../contract/io.ts'
import { done, setTimer } from '../kernel/port/parts.ts'
import { canRepair } from './event-digests.ts'
import type { EventParts } from './event-parts.ts'
import { sendRepair } from './event-repairs.ts'
import { neighboursOf, noteHeld } from './holding-receipts.ts'
import { NumberSet } from './log/number-set.ts'

/** The time for a receipt, beside the round trip and the delays of a busy node. */
const RECEIPT_MS = 250
const RTT_MS_MAX = 1000
/** The time until random members are asked, if this node has no neighbour. */
const SPREAD_MS = 1
const MEMBERS_ASKED = 2
const RANGES_MAX = 8

/** Whether some member could confirm an event of this node now. */
export function canBeConfirmed(parts: EventParts): boolean {
  const { config, members } = parts
  if (config.strict || !members.self.hearsay) return false
  for (const member of members.fromSelf()) if (canRepair(parts, member)) return true
  return false
}

/** Completes the command of an event that this node has just written, once a second member holds it. */
export function awaitReceipt(parts: EventParts, id: CommandId, event: EventId, acks: EventAcks) {
  const { events, now } = parts
  const untilMs = now + acks.timeoutMs
  events.unconfirmed.add({ id, event, seq: events.broadcasts?.last ?? 0, sinceMs: now, untilMs })
  if (events.unconfirmed.size > 1) return
  expectCheck(parts, now + (neighboursOf(parts).length > 0 ? RECEIPT_MS : SPREAD_MS))
}

/** Completes the broadcasts that no member can confirm. Beside other programs, they must have been sent. */
export function endWithoutReceipt(parts: EventParts): void {
  const { events, members } = parts
  if (events.unconfirmed.size === 0 || canBeConfirmed(parts)) return
  const hasReaders = members.hasPeers && parts.config.application === 'serf'
  const to = hasReaders ? (events.broadcasts?.sentSeq ?? 0) : Number.POSITIVE_INFINITY
  noteHeld(parts, [{ from: 1, to }])
}

function expectCheck(parts: EventParts, atMs: Millis): void {
  setTimer(parts, 'confirm', atMs, () => check(parts))
}

const TIMEOUT: Outcome = { kind: 'timeout' }

function check(parts: EventParts): void {
  const { events, now } = parts
  const { unconfirmed } = events
  for (const { id } of unconfirmed.takeLate(now)) done(parts, id, TIMEOUT)
  if (unconfirmed.size === 0) return
  const near = neighboursOf(parts)
  const rttMs = Math.max(0, ...near.map((one) => one.rttMs ?? 0))
  const patienceMs = RECEIPT_MS + Math.min(rttMs, RTT_MS_MAX) + parts.awareness.graceMs(now)
  const dueMs = unconfirmed.waitsSinceMs + (near.length > 0 ? patienceMs : SPREAD_MS)
  if (now < dueMs) return expectCheck(parts, dueMs)
  askMembers(parts)
  expectCheck(parts, now + patienceMs)
}

function askMembers(parts: EventParts): void {
  const { events, members } = parts
  const { broadcasts: feed, unconfirmed } = events
  if (feed === undefined || !canBeConfirmed(parts)) return
  const sent = new NumberSet()
  // Beside Serf agents, members must not get an event before gossip has sent it.
  for (const seq of unconfirmed.numbers) if (seq <= feed.sentSeq) sent.add(seq)
  const { author, generation } = feed
  const missing = sent.ranges.slice(0, RANGES_MAX)
  if (missing.length === 0) return
  const items = [{ author, generation, withinMs: Number.MAX_SAFE_INTEGER, missing }]
  const byTcp = unconfirmed.tries++ > 0
  const chosen = members.pick(MEMBERS_ASKED, (one) => canRepair(parts, one))
  for (const member of chosen) sendRepair(parts, { items, ...(byTcp && { byTcp }) }, member)
}
