// Connects messages and timers of replicated state to their code.

import { drop, log } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import type { DropReason } from '../wire/limits.ts'
import { decodeStateMessage } from '../wire/state-messages.ts'
import { noteReceipts } from './acknowledgements.ts'
import { compareWith, receiveSync } from './anti-entropy.ts'
import { catchUpTick, noteAnswer } from './catching-up.ts'
import { checkClock, checkClockOnce, receiveContent, sendContent } from './checksums.ts'
import { compactFeeds } from './compacting.ts'
import {
  endDeployment,
  informNewcomers,
  receiveDeployed,
  receiveMissing,
  updateCounted,
} from './counted-members.ts'
import { beatTick, receiveBeats } from './heartbeats.ts'
import { isBeforeProbe, moveToProbe } from './idling.ts'
import { leaseTick, receiveLeases, reportLeasesTo, reportNewAges } from './lease-reports.ts'
import { fetchMarked } from './marks.ts'
import { collectTombstones, expireKeys } from './own-keys.ts'
import { isSharing } from './partners.ts'
import { retryPulls } from './pulls.ts'
import { quorumTick, settleQuorums } from './quorum.ts'
import type { Group, StateTask } from './replication-state.ts'
import { passToNeighbours } from './ring.ts'
import { announceAgain, receiveRumor, spreadNews } from './rumors.ts'
import type { LocalParts, PullParts } from './state-parts.ts'
import { syncTick, updateDormant } from './sync-schedule.ts'
import { endOverload, expectTask, forgetPauseMs } from './tasks.ts'
import { forgetSome } from './tombstone-gc.ts'
import { retryEarlyFeeds } from './wall-clock.ts'
import { askForMissing } from './wants.ts'

type Uses = Group

/** Time between two slices of a large number of tombstones. */
const NEXT_SLICE_MS = 10

/** The code of each timer. */
export const stateTimers: Readonly<Record<StateTask, (parts: PullParts<Uses>) => void>> = {
  spread(parts) {
    spreadNews(parts)
    checkClockOnce(parts)
  },
  announce: announceAgain,
  'pass-on': passToNeighbours,
  want: askForMissing,
  sync(parts) {
    if (isBeforeProbe(parts)) return expectTask(parts, 'sync', parts.now)
    const partner = syncTick(parts)
    moveToProbe(parts, 'sync')
    if (partner !== undefined) {
      compareWith(parts, partner)
      sendContent(parts, partner)
      reportLeasesTo(parts, partner)
      checkClock(parts)
    }
    beatTick(parts)
  },
  expire: expireKeys,
  leases: leaseTick,
  collect: collectTombstones,
  quorum: quorumTick,
  'catch-up': catchUpTick,
  marks: fetchMarked,
  pull: retryPulls,
  forget(parts) {
    updateCounted(parts)
    const isDeploying = endDeployment(parts)
    informNewcomers(parts)
    reportNewAges(parts)
    const isDone = forgetSome(parts)
    if (isDone && isSharing(parts)) compactFeeds(parts)
    updateDormant(parts)
    if (parts.state.store.size === 0 && !isDeploying) return
    expectTask(parts, 'forget', parts.now + (isDone ? forgetPauseMs(parts) : NEXT_SLICE_MS))
    moveToProbe(parts, 'forget')
  },
  handover: ({ state }) => state.handover?.check(),
  overload: endOverload,
  'early-feeds': retryEarlyFeeds,
}

/** Handles a message that a member sent in a packet. */
export function receiveState(parts: PullParts<Uses>, payload: Uint8Array, member?: Member): void {
  if (member === undefined || member.isGone) return drop(parts, 'stranger')
  if (!isSharing(parts)) return drop(parts, 'state_unshared')
  if (parts.state.invalidMessages.isIgnored(member.name, parts.now))
    return drop(parts, 'state_ignored')
  const message = decodeStateMessage(payload)
  if (typeof message === 'string') return refuse(parts, message, member)
  parts.counters.add('state_messages_received_total')
  if (message.kind === 'rumor') {
    if (noteReceipts(parts, member.name, message)) settleQuorums(parts, parts.state.waits)
    receiveRumor(parts, message, member)
    return checkClockOnce(parts)
  }
  if (message.kind === 'beats') return receiveBeats(parts, message.beats)
  if (message.kind === 'missing' && message.isDeployed) return receiveDeployed(parts, member)
  if (message.kind === 'missing') return receiveMissing(parts, message)
  if (message.kind === 'content') return receiveContent(parts, message, member)
  if (message.kind === 'leases') return receiveLeases(parts, message, member)
  if (message.kind !== 'sync') return drop(parts, 'type')
  checkClock(parts)
  receiveSync(parts, message, member)
  settleQuorums(parts, parts.state.waits)
  noteAnswer(parts, message, member.name)
}

/** Ignores a member for a minute after too many well-formed but invalid messages. */
function refuse(parts: LocalParts<'sync'>, reason: DropReason, { name: member }: Member): void {
  drop(parts, reason)
  const isWellFormed = reason === 'msgpack'
  if (!isWellFormed || !parts.state.invalidMessages.note(member, parts.now)) return
  parts.counters.add('state_ignored_members_total')
  const text = 'a member sends invalid messages of state; they are ignored for a minute'
  log(parts, 'warn', 'state-ignored', text, { member })
}
