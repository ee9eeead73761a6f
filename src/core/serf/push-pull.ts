// Serf's part of a push/pull, its user state: clocks, the last intent about each member, and recent
// events. A new member learns from it what happened before, and which members left.
//
// Its intents and events are judged like those from gossip, but are not passed on. Events from before
// our first exchange are ignored. Members may hold the leave of an earlier run of this node. This node
// then joins again with a later time, or Serf would show it as left.

import { takeEvent } from '../events/user-events.ts'
import { drop } from '../kernel/port/parts.ts'
import {
  decodeSerfMessage,
  encodeSerfMessage,
  SERF_TAG,
  type SerfEventSlot,
  type SerfState,
} from '../wire/serf-messages.ts'
import { askToRefute, sendJoinIntent, takeIntent } from './intents.ts'
import type { SerfParts } from './serf-data.ts'

/** The user state that we send in a push/pull. */
export function ourSerfState(parts: SerfParts): Uint8Array {
  const { serf, events } = parts
  const { members, queries } = serf
  return encodeSerfMessage({
    kind: 'state',
    ltime: members.clock.time,
    statusLtimes: members.ltimes(),
    leftMembers: members.left(),
    eventLtime: events.clock.time,
    events: pastEvents(parts),
    queryLtime: queries.clock.time,
  })
}

/** Applies the user state that the member `via` sent in a push/pull. */
export function takeSerfState(
  parts: SerfParts,
  { userState, via = '' }: { readonly userState: Uint8Array; readonly via: string | undefined },
): void {
  if (userState[0] !== SERF_TAG.state) return
  const state = decodeSerfMessage(userState)
  if (typeof state !== 'object' || state.kind !== 'state') return drop(parts, 'serf_state')
  witnessClocks(parts, state)
  takeIntents(parts, state)
  takePastEvents(parts, state, via)
}

/** A clock shows the time of the next message, so only the time before it has been used. */
function witnessClocks({ serf, events }: SerfParts, state: SerfState): void {
  if (state.ltime > 0n) serf.members.clock.witness(state.ltime - 1n)
  if (state.eventLtime > 0n) events.clock.witness(state.eventLtime - 1n)
  if (state.queryLtime > 0n) serf.queries.clock.witness(state.queryLtime - 1n)
}

function takeIntents(parts: SerfParts, { statusLtimes, leftMembers }: SerfState): void {
  const { members } = parts.serf
  const { name: self } = parts.config
  const left = new Set(leftMembers)
  // A member leaves some time after its last join. As in Serf, its leave gets the next time after
  // that, so that it counts.
  const ltimeOf = (node: string) => (statusLtimes.get(node) ?? 0n) + (left.has(node) ? 1n : 0n)
  for (const node of left) {
    // If it counted in each exchange, its time would soon be later than that of an operator's
    // intent.
    if (node === self || members.statusOf(node) === 'left') continue
    const intent = { kind: 'leave', ltime: ltimeOf(node), node } as const
    if (takeIntent(parts, intent) === 'new') askToRefute(parts, intent)
  }
  for (const node of statusLtimes.keys()) {
    if (left.has(node) || node === self) continue
    takeIntent(parts, { kind: 'join', ltime: ltimeOf(node), node })
  }
  // Other members have an intent about an earlier run of ours. Our later join has not reached them,
  // or came too early.
  const ours = ltimeOf(self)
  if (!members.isOutdone(ours)) return
  members.clock.witness(ours)
  sendJoinIntent(parts)
}

// ---- recent events, for members that gossip has missed and agents that join with `-replay` ----

/** The number of Lamport times that Serf remembers. */
const TIMES = 512n
/** The most bytes of names and payloads in one push/pull. The latest events come first. */
const BYTES_MAX = 32_768

/** Our recent events, the latest first. */
function pastEvents({ events }: SerfParts): readonly SerfEventSlot[] {
  const slots: SerfEventSlot[] = []
  const { time } = events.clock
  let room = BYTES_MAX
  for (let ltime = time - 1n; ltime > 0n && ltime >= time - TIMES; ltime--) {
    const held = events.at(ltime).map(({ name, payload }) => ({ name, payload }))
    for (const { name, payload } of held) room -= name.length + payload.length
    if (room < 0) break
    if (held.length > 0) slots.push({ ltime, events: held })
  }
  return slots
}

/**
 * Takes the events of the member `from` that we have missed. Events from before our first push/pull
 * are ignored, because they happened before we joined.
 */
function takePastEvents(parts: SerfParts, state: SerfState, from: string): void {
  parts.serf.eventsFrom ??= state.eventLtime
  for (const slot of state.events) {
    if (slot === undefined || slot.ltime < parts.serf.eventsFrom) continue
    for (const { name, payload } of slot.events) {
      const event = { kind: 'event', ltime: slot.ltime, name, payload, coalesce: false } as const
      takeEvent(parts, event, { bytes: encodeSerfMessage(event), from, isPassedOn: false })
    }
  }
}
