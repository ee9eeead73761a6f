// Sends answers to Serf's queries, and relays those of other members. A query names the address for
// its answers, and every member answers. So answers go only to members, at their own addresses.

import { Address } from '../base/address.ts'
import { EMPTY } from '../base/bytes.ts'
import { drop } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { encodeMessage } from '../wire/messages.ts'
import { encodeSerfMessage, SERF_TAG, type SerfQuery } from '../wire/serf-messages.ts'
import { decodeRelay, encodeRelay } from '../wire/serf-queries.ts'
import { isOwnConflict } from './internal-queries.ts'
import type { SerfParts } from './serf-data.ts'

/** Serf's limit for answers, sent and received. */
const RESPONSE_BYTES_MAX = 1024
/** The most relays for one answer, even if the query asks for more. */
const RELAYS_MAX = 5
/** The first memberlist protocol version whose members relay answers. */
const RELAY_PROTOCOL = 5
const ACK_FLAG = 1

/** Answers a query, or acknowledges it. */
export function respond(parts: SerfParts, query: SerfQuery, answer: Uint8Array | 'ack'): void {
  const { ltime, id } = query
  const isAck = answer === 'ack'
  const response = encodeSerfMessage({
    kind: 'response',
    ltime,
    id,
    from: parts.config.name,
    flags: isAck ? ACK_FLAG : 0,
    payload: isAck ? EMPTY : answer,
  })
  if (response.length > RESPONSE_BYTES_MAX) return drop(parts, 'response_size')
  const asker = memberAt(parts, query.addr, query.port, query.sourceNode)
  if (asker === undefined) return respondToStranger(parts, query, response)
  send(parts, asker.address, response)
  relay(parts, asker, response, query.relayFactor)
}

/**
 * Answers an agent that is no member here, if it asks about its own name. Two agents claim the
 * name, and we have only one of them as a member. The other one needs the votes against it too:
 * with the votes of its own side alone it would keep the name.
 */
function respondToStranger(parts: SerfParts, query: SerfQuery, response: Uint8Array): void {
  const { addr, port } = query
  const isSound = addr.length === 4 || addr.length === 16
  const isAllowed = isSound && parts.check.ipAllowed?.(addr) !== false
  if (!isAllowed || !isOwnConflict(query) || !parts.serf.votesForStrangers.spend(parts.now)) {
    return drop(parts, 'query_asker')
  }
  send(parts, new Address(addr, port), response)
}

/** Sends copies through other members, in case the direct answer is lost. */
function relay(parts: SerfParts, asker: Member, response: Uint8Array, factor: number): void {
  const { members } = parts
  const copies = Math.min(factor, RELAYS_MAX)
  if (copies === 0 || members.size <= factor) return
  const { ip, port } = asker.address
  const wrapped = encodeRelay({ ip, port, name: asker.name, inner: response })
  if (wrapped.length > RESPONSE_BYTES_MAX) return
  const canRelay = (one: Member) =>
    one !== members.self && one.status === 'alive' && one.protocolMax >= RELAY_PROTOCOL
  for (const { address } of members.pick(copies, canRelay)) send(parts, address, wrapped)
}

/** Relays an answer that another member sent through us. */
export function receiveRelay(parts: SerfParts, payload: Uint8Array): void {
  const relayed = decodeRelay(payload)
  if (relayed === undefined) return drop(parts, 'msgpack')
  const { ip, port, name, inner } = relayed
  const to = memberAt(parts, ip, port, name)
  const isAnswer = inner[0] === SERF_TAG.response && inner.length <= RESPONSE_BYTES_MAX
  if (to === undefined || !isAnswer || !parts.budgets.relays.spend(parts.now)) {
    return drop(parts, 'relay')
  }
  parts.counters.add('relays_total')
  send(parts, to.address, inner)
}

/**
 * The living member with this name and address, except ourselves. Old versions of Serf send no
 * name.
 */
function memberAt(
  { members }: SerfParts,
  ip: Uint8Array,
  port: number,
  name: string,
): Member | undefined {
  if (ip.length !== 4 && ip.length !== 16) return undefined
  const member = members.findByAddress(new Address(ip, port).key)
  if (member === undefined || member === members.self || member.isGone) return undefined
  return name === '' || name === member.name ? member : undefined
}

function send(parts: SerfParts, to: Address, payload: Uint8Array): void {
  parts.outbox.send(to, encodeMessage({ kind: 'user', payload }), { bare: true })
}
