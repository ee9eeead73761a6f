// Serf's part of a push/pull, its user state: clocks, the last intent about each member, and recent
// events. A new member learns from it what happened before, and which members left.

import { EMPTY } from '../base/bytes.ts'
import { drop, type Parts } from '../kernel/port/parts.ts'
import type { SerfState } from '../wire/serf-messages.ts'
import { decodeSerfMessage, encodeSerfMessage, SERF_TAG } from '../wire/serf-messages.ts'
import { takeIntent } from './intents.ts'
import { sendJoinIntent } from './own-intents.ts'
import { pastEvents, takePastEvents } from './past-events.ts'

/** The user state that we send in a push/pull; empty for plain memberlist. */
export function ourSerfState(parts: Parts): Uint8Array {
  const { config, serf, events } = parts
  if (config.application !== 'serf') return EMPTY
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
  parts: Parts,
  { userState, via = '' }: { readonly userState: Uint8Array; readonly via: string | undefined },
): void {
  if (parts.config.application !== 'serf' || userState[0] !== SERF_TAG.state) return
  const state = decodeSerfMessage(userState)
  if (typeof state !== 'object' || state.kind !== 'state') return drop(parts, 'serf_state')
  witnessClocks(parts, state)
  takeIntents(parts, state)
  takePastEvents(parts, state, via)
}

/** A clock shows the time of the next message, so only the time before it has been used. */
function witnessClocks({ serf, events }: Parts, state: SerfState): void {
  if (state.ltime > 0n) serf.members.clock.witness(state.ltime - 1n)
  if (state.eventLtime > 0n) events.clock.witness(state.eventLtime - 1n)
  if (state.queryLtime > 0n) serf.queries.clock.witness(state.queryLtime - 1n)
}

function takeIntents(parts: Parts, { statusLtimes, leftMembers }: SerfState): void {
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
    takeIntent(parts, { kind: 'leave', ltime: ltimeOf(node), node })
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
