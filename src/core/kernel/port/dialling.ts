// Opens streams to other nodes, writes to them and ends them. streams.ts reads the answers.

import type { Address } from '../../base/address.ts'
import type { StreamId } from '../../contract/io.ts'
import { encodeMessage } from '../../wire/messages.ts'
import { packStream, type StreamOptions, StreamReader } from '../../wire/stream.ts'
import type { Exchange, Purpose, PushPullPurpose } from '../tables/open-streams.ts'
import type { Port } from './parts.ts'

/** The longest life of a stream that another node has opened. */
export const WHOLE_MS = 30_000
/** A node closes an accepted stream on which no byte arrives in this time. */
export const FIRST_BYTE_MS = 2000

export type PingPurpose = Extract<Purpose, { kind: 'ping' }>

/** Starts a push/pull with a known member. */
export function syncWith(parts: Port, name: string, address: Address, joining: boolean): void {
  openPushPull(parts, { kind: 'push-pull', join: joining, target: { address, seed: name } })
}

/** Exchanges tables with the node at an address, which has `connectMs` to accept the connection. */
export function openPushPull(parts: Port, purpose: PushPullPurpose, connectMs?: number): void {
  parts.counters.add('push_pulls_dialled_total')
  dial(parts, purpose.target.address, purpose, connectMs)
}

/** Sends a ping over a stream, where packets may be lost. */
export function openPing(
  parts: Port,
  to: Address,
  seqNo: number,
  request: Uint8Array,
  ended?: PingPurpose['ended'],
): void {
  dial(parts, to, { kind: 'ping', seqNo, request, ended })
}

/** Sends a user message over a stream. */
export function openUser(
  parts: Port,
  to: Address,
  id: number | undefined,
  payload: Uint8Array,
): void {
  dial(parts, to, { kind: 'user', id, request: encodeMessage({ kind: 'userStream', payload }) })
}

type Dialler = Pick<Port, 'config' | 'effects' | 'exchanges' | 'now' | 'timers' | 'wire'>

export function dial(parts: Dialler, to: Address, purpose: Purpose, connectMs = Infinity): void {
  const stream = parts.exchanges.takeStreamId()
  const reader = new StreamReader(parts.wire, readerOptions(parts, { dialled: true }))
  parts.exchanges.add({ stream, peer: to, purpose, reader, isOpen: false, dialledMs: parts.now })
  parts.effects.push({ kind: 'open', stream, to })
  limitSilence(parts, stream, Math.min(connectMs, parts.config.tcpTimeoutMs))
}

// ---- helpers --------------------------------------------------------------------------

/** A received table may exceed our own limit by this number of rows, for dead and left members. */
const NODES_SLACK = 1024

/** The options for reading a stream. */
export function readerOptions(
  parts: Pick<Port, 'config'>,
  { dialled }: { readonly dialled: boolean },
): StreamOptions {
  return { dialled, nodesMax: parts.config.membersMax + NODES_SLACK }
}

/** Sets the timer that ends a stream unless a byte arrives in time. */
export function limitSilence(
  parts: Pick<Port, 'now' | 'timers'>,
  stream: StreamId,
  withinMs: number,
): void {
  parts.timers.set(`stream:${stream}`, parts.now + withinMs, { kind: 'stream', stream })
}

/** Flushes and ends a stream of ours. */
export function end(parts: Port, stream: StreamId): void {
  forget(parts, stream)
  hangUp(parts, stream)
}

/** Ends a stream that we keep no record of. */
export function hangUp(parts: Port, stream: StreamId): void {
  parts.effects.push({ kind: 'close', stream })
}

/** Deletes all records of a stream. */
export function forget(parts: Port, stream: StreamId): void {
  parts.timers.clear(`stream:${stream}`)
  parts.timers.clear(`stream-hard:${stream}`)
  parts.exchanges.remove(stream)
}

export function write(parts: Port, exchange: Exchange, message: Uint8Array, isRaw = false): void {
  const { stream, purpose } = exchange
  // Compression would make the checksums of a digest longer.
  const isDigest = purpose.kind === 'push-pull' && purpose.digest !== undefined
  const wire = isDigest || isRaw ? { ...parts.wire, compression: false } : parts.wire
  const bytes = packStream(message, wire, { dialled: purpose.kind !== 'accepted' })
  parts.counters.add('stream_bytes_sent_total', bytes.length)
  parts.effects.push({ kind: 'write', stream, bytes })
}
