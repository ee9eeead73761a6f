// Opens streams to other nodes: for push/pulls, for pings that back up a probe, for user messages
// and for state. Also handles their failures; streams.ts reads the answers.

import type { Address } from '../../base/address.ts'
import type { CloseReason, JoinFailure, StreamId } from '../../contract/io.ts'
import { interruptPull } from '../../replication/tasks.ts'
import { encodeMessage } from '../../wire/messages.ts'
import { type StreamOptions, StreamReader } from '../../wire/stream.ts'
import type { Member } from '../swim/member.ts'
import type { ProbeRound, StreamOutcome } from '../swim/probe.ts'
import type { Exchange, Purpose, PushPullPurpose } from '../tables/open-streams.ts'
import { silenceText } from './foreign-clusters.ts'
import { log, notify, type Parts } from './parts.ts'

type Ping = Extract<Purpose, { kind: 'ping' }>

/** Starts a push/pull with a known member. */
export function syncWith(parts: Parts, name: string, address: Address, joining: boolean): void {
  openPushPull(parts, { kind: 'push-pull', join: joining, target: { address, seed: name } })
}

/** Exchanges tables with the node at an address, which has `connectMs` to accept the connection. */
export function openPushPull(parts: Parts, purpose: PushPullPurpose, connectMs?: number): void {
  parts.counters.add('push_pulls_dialled_total')
  dial(parts, purpose.target.address, purpose, connectMs)
}

/** Sends a ping over a stream, where packets may be lost. */
export function openPing(
  parts: Parts,
  to: Address,
  seqNo: number,
  request: Uint8Array,
  ended?: Ping['ended'],
): void {
  dial(parts, to, { kind: 'ping', seqNo, request, ended })
}

/** Sends a user message over a stream. */
export function openUser(
  parts: Parts,
  to: Address,
  id: number | undefined,
  payload: Uint8Array,
): void {
  dial(parts, to, { kind: 'user', id, request: encodeMessage({ kind: 'userStream', payload }) })
}

/** Asks a member for state over a stream. */
export function openPull(parts: Dialler, { name, address }: Member, request: Uint8Array): void {
  dial(parts, address, { kind: 'pull', name, request })
}

type Dialler = Pick<Parts, 'config' | 'effects' | 'exchanges' | 'now' | 'timers' | 'wire'>

function dial(parts: Dialler, to: Address, purpose: Purpose, connectMs = Infinity): void {
  const stream = parts.exchanges.takeStreamId()
  const reader = new StreamReader(parts.wire, readerOptions(parts, { dialled: true }))
  parts.exchanges.add({ stream, peer: to, purpose, reader, isOpen: false })
  parts.effects.push({ kind: 'open', stream, to })
  limitSilence(parts, stream, Math.min(connectMs, parts.config.tcpTimeoutMs))
}

// ---- failing --------------------------------------------------------------------------

/** Handles a dialled stream that ended without its answer. */
export function failed(parts: Parts, exchange: Exchange, reason: CloseReason, detail = ''): void {
  const { purpose } = exchange
  if (purpose.kind === 'accepted') return
  if (purpose.kind === 'user') {
    if (exchange.isOpen || purpose.id === undefined) return
    return notify(parts, { kind: 'done', id: purpose.id, outcome: { kind: 'timeout' } })
  }
  if (purpose.kind === 'pull') {
    interruptPull(parts, purpose.name)
    return parts.counters.add('state_pulls_failed_total')
  }
  if (purpose.kind === 'ping') {
    return streamPinged(parts, purpose, pingOutcome(reason, exchange.isOpen))
  }
  // The peer closed the stream after our message, without an answer. A node with another label or
  // key does so.
  const silent = exchange.isOpen && detail === '' && (reason === 'end' || reason === 'reset')
  if (silent) return joinFailed(parts, purpose, 'silent', silenceText(parts.wire))
  joinFailed(parts, purpose, detail === '' ? reason : 'garbage', detail || DETAIL[reason])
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
  { target, ended }: PushPullPurpose,
  reason: JoinFailure['reason'],
  detail: string,
): void {
  parts.counters.add('push_pulls_failed_total')
  if (ended !== undefined) return ended({ reason, detail })
  const fields = { with: target.seed, reason, detail }
  log(parts, 'debug', `push-pull:${target.seed}`, 'a push/pull failed', fields)
}

/** Records the outcome of a ping over a stream. It counts when the round ends. */
export function streamPinged(parts: Parts, { seqNo, ended }: Ping, outcome: StreamOutcome): void {
  if (ended !== undefined) return ended(outcome)
  if (parts.probe?.seqNo !== seqNo) return parts.pendingPings.noteStream(seqNo, outcome)
  parts.probe.stream = outcome
  parts.probe.streamMs = parts.now
  if (outcome === 'refused' && !parts.config.strict) endSoon(parts, parts.probe)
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

function pingOutcome(reason: CloseReason, isOpen: boolean): StreamOutcome {
  if (reason === 'timeout') return isOpen ? 'silent' : 'timeout'
  return reason === 'end' || reason === 'limit' ? 'reset' : reason
}

// ---- helpers --------------------------------------------------------------------------

/** A received table may exceed our own limit by this number of rows, for dead and left members. */
const NODES_SLACK = 1024

/** The options for reading a stream. */
export function readerOptions(
  parts: Pick<Parts, 'config'>,
  { dialled }: { readonly dialled: boolean },
): StreamOptions {
  return { dialled, nodesMax: parts.config.membersMax + NODES_SLACK }
}

/** Sets the timer that ends a stream unless a byte arrives in time. */
export function limitSilence(
  parts: Pick<Parts, 'now' | 'timers'>,
  stream: StreamId,
  withinMs: number,
): void {
  parts.timers.set(`stream:${stream}`, parts.now + withinMs, { kind: 'stream', stream })
}

/** Flushes and ends a stream of ours. */
export function end(parts: Parts, stream: StreamId): void {
  forget(parts, stream)
  hangUp(parts, stream)
}

/** Ends a stream that we keep no record of. */
export function hangUp(parts: Parts, stream: StreamId): void {
  parts.effects.push({ kind: 'close', stream })
}

/** Deletes all records of a stream. */
export function forget(parts: Parts, stream: StreamId): void {
  parts.timers.clear(`stream:${stream}`)
  parts.timers.clear(`stream-hard:${stream}`)
  parts.state.answeredPulls.end(stream)
  parts.exchanges.remove(stream)
}
