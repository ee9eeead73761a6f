// Handles the streams that other nodes open to us, and the answers on those we dial: push/pulls, pings
// and messages. Each side sends one message, then the stream ends. Deadlines and limits protect this
// node from hosts outside the cluster.
//
// A stream is dialled or accepted, then read, and then ended or handed to the host. Invariant: each
// stream in the table has a timer, and leaves the table once. The host may still deliver bytes or a
// close after that, so inputs for an unknown stream are ignored.

import type { Address } from '../base/address.ts'
import { isDepartedName } from '../base/departed-name.ts'
import { ACCEPTED_PER_HOST_MAX, ACCEPTED_STREAMS_MAX } from '../base/limits.ts'
import { isDialled } from '../base/stream-ids.ts'
import type { CloseReason, StreamId } from '../contract/io.ts'
import { announcesHearsay } from '../contract/meta.ts'
import { decodeGreeting, isGreeting } from '../wire/link-messages.ts'
import { encodeMessage, type PushPull, type StreamMessage } from '../wire/messages.ts'
import { type StreamRead, StreamReader } from '../wire/stream.ts'
import { decodeTableMessage } from '../wire/table-messages.ts'
import { decodeTunnelHello, isTunnelHello } from '../wire/tunnel-hello.ts'
import { leaveOwnJoinToSeed } from './members/join-spread.ts'
import { keepOverdueJoin } from './members/overdue-joins.ts'
import { receiveAck } from './members/receiving-acks.ts'
import {
  followReferral,
  referralFor,
  sendWanted,
  tableAnswer,
  tableRequest,
} from './members/table-digests.ts'
import { checkMissingRows, enqueueMerge } from './members/table-merge.ts'
import {
  end,
  FIRST_BYTE_MS,
  forget,
  hangUp,
  limitSilence,
  readerOptions,
  WHOLE_MS,
  write,
} from './port/dialling.ts'
import {
  answerText,
  beginsHttp,
  closedText,
  HTTP_TEXT,
  isLocalTrial,
  logOtherProject,
} from './port/foreign-clusters.ts'
import { isOutside } from './port/networks.ts'
import { drop, log, notify, type Parts, tellServices } from './port/parts.ts'
import { failed, joinFailed, streamPinged } from './stream-failures.ts'
import type { Exchange, Purpose, PushPullPurpose } from './tables/open-streams.ts'
import { receiveUser } from './user-messages.ts'

const PROGRESS_MS = 10_000
/** Accepted streams are refused or closed while all streams together hold more bytes than this. */
const HELD_BYTES_MAX = 64 * 1_048_576
const MERGES_MAX = 8

// ---- inputs ---------------------------------------------------------------------------

/**
 * Handles a stream that has opened: sends our request on a dialled one, accepts or refuses another.
 */
export function opened(parts: Parts, stream: StreamId, peer: Address): void {
  const dialled = parts.exchanges.find(stream)
  if (dialled !== undefined) return sendRequest(parts, dialled)
  if (isDialled(stream) || isOutside(parts, peer)) return hangUp(parts, stream)
  const crowded =
    parts.exchanges.accepted >= ACCEPTED_STREAMS_MAX ||
    parts.exchanges.acceptedFrom(peer) >= ACCEPTED_PER_HOST_MAX ||
    parts.exchanges.heldBytes > HELD_BYTES_MAX
  if (crowded) {
    drop(parts, 'stream_limit')
    return hangUp(parts, stream)
  }
  const reader = new StreamReader(parts.wire, readerOptions(parts, { dialled: false }))
  parts.exchanges.add({ stream, peer, purpose: { kind: 'accepted' }, reader, isOpen: true })
  limitSilence(parts, stream, FIRST_BYTE_MS)
  parts.timers.set(`stream-hard:${stream}`, parts.now + WHOLE_MS, { kind: 'stream-hard', stream })
}

function sendRequest(parts: Parts, exchange: Exchange): void {
  const { purpose, stream } = exchange
  exchange.isOpen = true
  exchange.openedMs = parts.now
  exchange.incarnation = parts.members.self.incarnation
  if (purpose.kind === 'accepted') return
  if (purpose.kind === 'seed-check') return purpose.opened(exchange)
  const request =
    purpose.kind === 'push-pull' ? encodeMessage(tableRequest(parts, purpose)) : purpose.request
  write(parts, exchange, request)
  limitSilence(
    parts,
    stream,
    purpose.kind === 'request' ? purpose.withinMs : parts.config.tcpTimeoutMs,
  )
  if ('isLeave' in purpose) return end(parts, stream)
  if (purpose.kind !== 'user') return
  end(parts, stream)
  if (purpose.id !== undefined)
    notify(parts, { kind: 'done', id: purpose.id, outcome: { kind: 'ok' } })
}

export function received(parts: Parts, stream: StreamId, bytes: Uint8Array): void {
  const exchange = parts.exchanges.find(stream)
  // We have already answered on this stream: further bytes are ignored.
  if (exchange === undefined || exchange.onEnd !== undefined) return
  exchange.firstByte ??= bytes[0]
  exchange.reader.push(bytes)
  const accepted = exchange.purpose.kind === 'accepted'
  if (accepted && refuseBeyondMemory(parts, stream)) return
  limitSilence(parts, stream, accepted ? PROGRESS_MS : parts.config.tcpTimeoutMs)
  // A stream that waits to be read further keeps its position in the queue.
  if (!parts.exchanges.busy.has(stream)) read(parts, exchange)
}

export function closed(parts: Parts, stream: StreamId, reason: CloseReason): void {
  const exchange = parts.exchanges.find(stream)
  if (exchange === undefined) return
  if (exchange.onEnd !== undefined) return forget(parts, stream)
  exchange.reader.end()
  if (exchange.isOpen && reason === 'end') {
    read(parts, exchange)
    if (parts.exchanges.busy.has(stream)) return
  }
  if (parts.exchanges.find(stream) === undefined) return
  forget(parts, stream)
  failed(parts, exchange, reason)
}

/** Ends a stream on which no byte came for too long, or which took too long in total. */
export function streamTimedOut(parts: Parts, stream: StreamId): void {
  const exchange = parts.exchanges.find(stream)
  if (exchange === undefined) return
  const timedOut = { ...exchange }
  if (!keepOverdueJoin(parts, exchange)) end(parts, stream)
  failed(parts, timedOut, 'timeout')
}

/**
 * Continues the stream that has waited longest in the middle of a long read, and only that one.
 * Large messages are inflated one at a time, so that many streams cannot fill the memory together.
 */
export function continueReading(parts: Parts): void {
  const { busy } = parts.exchanges
  const [stream] = busy
  if (stream === undefined) return
  const exchange = parts.exchanges.find(stream)
  if (exchange === undefined) busy.delete(stream)
  else read(parts, exchange)
  if (busy.size > 0) parts.timers.set('work', parts.now, { kind: 'work' })
}

/** Ends an accepted stream if all streams together hold too many bytes; true if it did. */
function refuseBeyondMemory(parts: Parts, stream: StreamId): boolean {
  if (parts.exchanges.heldBytes <= HELD_BYTES_MAX) return false
  drop(parts, 'stream_memory')
  end(parts, stream)
  return true
}

// ---- reading --------------------------------------------------------------------------

function read(parts: Parts, exchange: Exchange): void {
  const { stream, reader, purpose } = exchange
  const { busy } = parts.exchanges
  const step = reader.read()
  if (purpose.kind === 'accepted' && refuseBeyondMemory(parts, stream)) return
  if (step.kind !== 'busy') busy.delete(stream)
  switch (step.kind) {
    case 'more':
      return
    case 'busy':
      busy.add(stream)
      return parts.timers.set('work', parts.now, { kind: 'work' })
    case 'failed':
      return unreadable(parts, exchange, step)
    case 'message':
      return exchange.purpose.kind === 'accepted'
        ? serve(parts, exchange, step.message, step)
        : answered(parts, exchange, exchange.purpose, step.message)
  }
}

type Unreadable = Extract<StreamRead, { kind: 'failed' }>

function unreadable(parts: Parts, exchange: Exchange, failure: Unreadable): void {
  const { reason, foreignLabel, keyTrouble, authenticated } = failure
  const { stream, peer, purpose } = exchange
  if (purpose.kind === 'accepted' && beginsHttp(exchange.firstByte)) {
    drop(parts, 'http')
    log(parts, 'warn', 'stream:http', HTTP_TEXT, { from: peer.toString() })
    return end(parts, stream)
  }
  drop(parts, reason)
  if (purpose.kind !== 'accepted') {
    end(parts, stream)
    // The peer closed the stream without sending a byte: it refused us.
    if (reason === 'empty') return failed(parts, exchange, 'end')
    const detail = keyTrouble === undefined ? reason : answerText(keyTrouble)
    if (keyTrouble !== undefined && keyTrouble !== 'not-gossip') {
      if (purpose.kind === 'seed-check') return purpose.ended('other-key')
      if (purpose.kind === 'push-pull')
        return joinFailed(parts, purpose, 'key', `unreadable answer: ${detail}`)
    }
    return failed(parts, exchange, 'reset', `unreadable answer: ${detail}`)
  }
  const fields = {
    from: peer.toString(),
    reason,
    ...(foreignLabel !== undefined && { label: foreignLabel }),
  }
  // Load balancers and monitors connect and close at once to check the port.
  const level = reason === 'empty' ? 'debug' : 'warn'
  if (reason === 'label' && isLocalTrial(parts, peer)) logOtherProject(parts, fields)
  else log(parts, level, `stream:${keyTrouble ?? reason}`, closedText(reason, keyTrouble), fields)
  // Only an authenticated member receives the reason; any other host receives nothing.
  if (authenticated) write(parts, exchange, encodeMessage({ kind: 'error', error: ERROR_TEXT }))
  end(parts, stream)
}

const ERROR_TEXT = 'hearsay: the message could not be read'

/** Handles a message on a stream that another node opened. */
function serve(
  parts: Parts,
  exchange: Exchange,
  message: StreamMessage,
  { authenticated }: { readonly authenticated: boolean },
): void {
  const { stream, peer } = exchange
  const { self } = parts.members
  switch (message.kind) {
    case 'ping':
      if (message.node === '' || message.node === self.name) {
        const { seqNo } = message
        write(parts, exchange, encodeMessage({ kind: 'ack', seqNo, payload: new Uint8Array(0) }))
      } else drop(parts, 'other_name')
      return end(parts, stream)
    case 'userStream': {
      const { payload } = message
      if (isTunnelHello(payload)) return handOverTunnel(parts, stream, payload)
      if (parts.services.some((service) => service.serve?.(parts, exchange, payload))) return
      if (isGreeting(payload)) return handOver(parts, stream, payload)
      end(parts, stream)
      receiveUser(parts, payload, { from: peer, member: undefined })
      return
    }
    case 'pushPull':
      return serveTable(parts, exchange, message, authenticated)
    default:
      drop(parts, 'type')
      return end(parts, stream)
  }
}

function serveTable(
  parts: Parts,
  exchange: Exchange,
  request: PushPull,
  authenticated: boolean,
): void {
  if (parts.exchanges.merges.length >= MERGES_MAX) {
    drop(parts, 'merge_limit')
    return end(parts, exchange.stream)
  }
  const referral = referralFor(parts, request)
  // As in memberlist, the answer is written before the merge, so that it shows our previous table.
  write(parts, exchange, encodeMessage(referral ?? tableAnswer(parts, request)))
  end(parts, exchange.stream)
  if (referral !== undefined) return parts.counters.add('joins_referred_total')
  if (request.join) tellServices(parts, { kind: 'join-served' })
  const invited = authenticated && parts.config.keyring.length > 0
  enqueueMerge(parts, request, { invited, via: undefined })
}

/** Gives a stream to the host, if a living member wants to keep it for messages. */
function handOver(parts: Parts, stream: StreamId, payload: Uint8Array): void {
  const hello = decodeGreeting(payload)
  if (typeof hello === 'string') {
    drop(parts, hello)
    return end(parts, stream)
  }
  const isForUs = hello.kind === 'hello' && hello.to === parts.members.self.name
  // A member that has just joined may not be in our table yet. It tries again.
  const isMember = parts.members.find(hello.from)?.isGone === false
  if (!isForUs || !(isMember || isDepartedName(hello.from))) return end(parts, stream)
  forget(parts, stream)
  notify(parts, { kind: 'link', stream, hello })
}

/** Gives a stream to the host for packets. As with UDP, the sender need not be a living member. */
function handOverTunnel(parts: Parts, stream: StreamId, payload: Uint8Array): void {
  const hello = decodeTunnelHello(payload)
  if (typeof hello === 'string') drop(parts, hello)
  if (typeof hello === 'string' || isOutside(parts, hello.from)) return end(parts, stream)
  forget(parts, stream)
  notify(parts, { kind: 'tunnel', stream, hello })
}

/** Handles the answer on a stream that we dialled. */
function answered(
  parts: Parts,
  exchange: Exchange,
  purpose: Exclude<Purpose, { kind: 'accepted' }>,
  message: StreamMessage,
): void {
  end(parts, exchange.stream)
  if (purpose.kind === 'ping') {
    const matches = message.kind === 'ack' && message.seqNo === purpose.seqNo
    if (matches && parts.pendingPings.find(purpose.seqNo)?.kind === 'lost') {
      return receiveAck(parts, message, exchange.peer)
    }
    return streamPinged(parts, purpose, matches ? 'answered' : 'garbage')
  }
  if (purpose.kind === 'user') return
  if (purpose.kind === 'request') return purpose.ended(message)
  if (purpose.kind === 'seed-check')
    return purpose.ended(message.kind === 'ack' ? 'same-key' : 'closed')
  if (message.kind === 'error') return joinFailed(parts, purpose, 'error', message.error)
  if (message.kind !== 'pushPull') return joinFailed(parts, purpose, 'garbage', message.kind)
  takeTable(parts, purpose, message, exchange)
}

function takeTable(
  parts: Parts,
  purpose: PushPullPurpose,
  message: PushPull,
  { incarnation }: Exchange,
): void {
  const own = decodeTableMessage(message.userState)
  if (own?.kind === 'referral') {
    if (purpose.join && purpose.digest === undefined)
      return followReferral(parts, purpose, own.member)
    return joinFailed(parts, purpose, 'garbage', 'a referral where a table was expected')
  }
  const via = parts.members.findByAddress(purpose.target.address.key)?.name
  const isFirst = !parts.members.hasPeers && parts.exchanges.merges.length === 0
  // Members know the table of the first seed already, so it is not passed on. The table of a
  // second seed may come from another part of the cluster, so it is. So is a table with members
  // that do not announce hearsay: they rely on new members to pass it on.
  const quiet =
    isFirst &&
    parts.rules.skipsKnownRumors &&
    message.nodes.every(({ meta }) => announcesHearsay(meta))
  if (quiet && incarnation === parts.members.self.incarnation) leaveOwnJoinToSeed(parts, message)
  enqueueMerge(
    parts,
    { ...message, join: purpose.join },
    {
      invited: true,
      via,
      quiet,
      finished: (merge) => {
        const foreign = merge.others > 0 && merge.versionSkips === merge.others
        if (foreign)
          return joinFailed(
            parts,
            purpose,
            'version',
            'no member supports the protocol versions of this node',
          )
        const teller = parts.members.findByAddress(purpose.target.address.key)
        if (teller !== undefined) teller.seenMs = parts.now
        if (!purpose.join) checkMissingRows(parts, message.nodes, own?.checksums)
        if (own?.kind === 'wanted' && sendWanted(parts, purpose, own.checksums)) return
        purpose.ended?.({ nodes: message.nodes })
      },
    },
  )
}
