// Sends heartbeats of the state loop, with the option `stateBeat`. They travel beside comparisons: this
// node's own beat, and the newest ones it has received. They give the phi of a member, and an event when a
// member that answers pings has a silent state loop. Off in clusters above 300 members.

import { drop, notify, wallMs } from '../kernel/port/parts.ts'
import type { Beat } from '../state/heartbeats.ts'
import { encodeBeats } from '../wire/state-messages.ts'
import { findPartner, isSharing, partnerTest } from './partners.ts'
import { payloadRoom, sendState } from './rumor-packets.ts'
import { isFutureGeneration } from './slot-checks.ts'
import type { LocalParts, PacketParts } from './state-parts.ts'

const MEMBERS_MAX = 300
/** Beats in one message. In larger clusters, each member's beat is sent less often. */
const BEATS_MAX = 64
/** After such a pause of this node, silence of others says nothing. */
const OWN_PAUSE_MS = 2000

/** Sends a beat with a comparison, but not more often than the interval. */
export function beatTick(parts: PacketParts<'push' | 'stats'>): void {
  const { state, config, members, now } = parts
  if (!config.stateBeat || members.size > MEMBERS_MAX || !isSharing(parts)) return
  const every = config.stateSyncIntervalMs
  const sinceMs = now - state.beatMs
  if (sinceMs < every / 2) return
  if (state.beatMs > 0 && sinceMs > every + OWN_PAUSE_MS) state.beats.postpone(sinceMs - every)
  state.beatMs = now
  lookForSilence(parts)
  const [receiver] = members.pick(1, partnerTest(parts))
  if (receiver === undefined) return
  const own = { name: config.name, beat: state.beats.next(wallMs(parts)) }
  const payload = encodeBeats([own, ...state.beats.newest(BEATS_MAX - 1)], payloadRoom(parts))
  sendState(parts, receiver, payload)
}

/** Notes the beats of members. */
export function receiveBeats(parts: LocalParts<'stats'>, beats: readonly Beat[]): void {
  const { state, config, members, now } = parts
  if (!config.stateBeat || members.size > MEMBERS_MAX) return
  const expectedMs = config.stateSyncIntervalMs * Math.max(1, members.size / BEATS_MAX)
  for (const beat of beats) {
    if (findPartner(parts, beat.name) === undefined) continue
    if (isFutureGeneration(parts, beat.beat)) drop(parts, 'state_beat')
    else state.beats.note(beat, now, expectedMs)
  }
}

function lookForSilence(parts: LocalParts<'stats'>): void {
  const { state, members, now } = parts
  state.beats.keep((name) => findPartner(parts, name) !== undefined)
  for (const member of members.rows) {
    member.phi = state.beats.phi(member.name, now)
    const silentMs = state.beats.silence(member.name, now)
    if (silentMs === undefined) continue
    notify(parts, { kind: 'state-silent', node: member.name, phi: member.phi ?? 0, silentMs })
  }
}
