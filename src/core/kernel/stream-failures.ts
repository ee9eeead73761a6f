// Passes the failure of a dialled stream on to the join, probe or service that waits for it.

import type { CloseReason, JoinFailure } from '../contract/io.ts'
import { roundOf } from './members/receiving-acks.ts'
import { FIRST_BYTE_MS, openPushPull, type PingPurpose } from './port/dialling.ts'
import { silenceText } from './port/foreign-clusters.ts'
import { log, notify, type Parts } from './port/parts.ts'
import type { ProbeRound, StreamOutcome } from './swim/probe.ts'
import type {
  Exchange,
  PushPullFailure,
  PushPullPurpose,
  SeedFinding,
} from './tables/open-streams.ts'

/** Handles a dialled stream that ended without its answer. */
export function failed(parts: Parts, exchange: Exchange, reason: CloseReason, detail = ''): void {
  const { purpose } = exchange
  if (purpose.kind === 'accepted') return
  if (purpose.kind === 'user') {
    if (exchange.isOpen || purpose.id === undefined) return
    return notify(parts, { kind: 'done', id: purpose.id, outcome: { kind: 'timeout' } })
  }
  if (purpose.kind === 'request') return purpose.ended(undefined)
  if (purpose.kind === 'seed-check') return purpose.ended(seedFinding(reason, exchange.isOpen))
  if (purpose.kind === 'ping') {
    return streamPinged(parts, purpose, pingOutcome(reason, exchange.isOpen))
  }
  // The peer closed the stream after our message, without an answer. A node with another label or
  // key does so, and also one that has waited in vain for our first byte.
  const silent = exchange.isOpen && detail === '' && (reason === 'end' || reason === 'reset')
  if (silent && wasLate(exchange)) return repeatLate(parts, purpose)
  if (silent) return joinFailed(parts, purpose, 'silent', silenceText(parts.wire))
  if (exchange.isOpen && reason === 'timeout') return reportFailure(parts, purpose, BLOCKED)
  joinFailed(parts, purpose, detail === '' ? reason : 'garbage', detail || DETAIL[reason])
}

/** Covers the timers of the other side, and the way of our request. */
const LATE_MARGIN_MS = 100
/** A process that loads its modules one after the other may block several times in a row. */
const LATE_REPEATS = 3
const LATE_TEXT =
  'this process wrote its request too late, and the connection was closed: its event loop was blocked, or the network is slow'

/** Whether the other side may have closed the stream before our request arrived. */
function wasLate({ dialledMs = 0, openedMs = dialledMs }: Exchange): boolean {
  return openedMs - dialledMs >= FIRST_BYTE_MS - LATE_MARGIN_MS
}

/** Dials a join again at once, since the closed stream says nothing about the other side. */
function repeatLate(parts: Parts, purpose: PushPullPurpose): void {
  const lateTries = (purpose.lateTries ?? 0) + 1
  const mayRepeat = purpose.join && lateTries <= LATE_REPEATS && !parts.membership.leaving
  if (mayRepeat) openPushPull(parts, { ...purpose, lateTries })
  else joinFailed(parts, purpose, 'reset', LATE_TEXT)
}

const BLOCKED: PushPullFailure = {
  reason: 'timeout',
  detail: 'it accepts connections but does not answer: its process is paused or overloaded',
  isBlocked: true,
}

const DETAIL: Readonly<Record<CloseReason, string>> = {
  end: 'the connection closed before the answer was complete',
  refused: 'connection refused: no process listens on this port',
  unreachable: 'no route: the address may not exist',
  timeout: 'no answer in time: the address is wrong, or a firewall drops TCP',
  reset: 'the connection was reset',
  limit: 'this node has too many connections',
}

/** Reports a failed push/pull to the code that started it, or else to the log. */
export function joinFailed(
  parts: Parts,
  purpose: PushPullPurpose,
  reason: JoinFailure['reason'],
  detail: string,
): void {
  reportFailure(parts, purpose, { reason, detail })
}

function reportFailure(parts: Parts, { target, ended }: PushPullPurpose, failure: PushPullFailure) {
  parts.counters.add('push_pulls_failed_total')
  if (ended !== undefined) return ended(failure)
  const { reason, detail } = failure
  const fields = { with: target.seed, reason, detail }
  log(parts, 'debug', `push-pull:${target.seed}`, 'a push/pull failed', fields)
}

/** Records the outcome of a ping over a stream. It counts when the round ends. */
export function streamPinged(
  parts: Parts,
  { seqNo, ended }: PingPurpose,
  outcome: StreamOutcome,
): void {
  if (ended !== undefined) return ended(outcome)
  const round = roundOf(parts, seqNo)
  if (round === undefined) return parts.pendingPings.noteStream(seqNo, outcome)
  round.stream = outcome
  round.streamMs = parts.now
  if (outcome === 'refused' && round === parts.probe && parts.rules.checksCrashes)
    endSoon(parts, round)
}

/** The share of the probe timeout that relays still get once the process is known to be gone. */
const REFUSED_SHARE = 0.2

/**
 * Ends the round early after a refused stream, because no process listens there. A relay that
 * reaches the member can still answer within this time.
 */
function endSoon(parts: Parts, probe: ProbeRound): void {
  const at = parts.now + parts.config.probeTimeoutMs * REFUSED_SHARE
  if (at >= probe.endMs) return
  probe.isCutShort = true
  parts.timers.set('probe-end', at, { kind: 'probe-end', seqNo: probe.seqNo })
}

function seedFinding(reason: CloseReason, isOpen: boolean): SeedFinding {
  if (isOpen) return reason === 'timeout' ? 'silent' : 'closed'
  return reason === 'refused' ? reason : 'unreachable'
}

function pingOutcome(reason: CloseReason, isOpen: boolean): StreamOutcome {
  if (reason === 'timeout') return isOpen ? 'silent' : 'timeout'
  return reason === 'end' || reason === 'limit' ? 'reset' : reason
}
