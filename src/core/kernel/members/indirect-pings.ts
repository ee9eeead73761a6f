// Pings a member directly and in two indirect ways: other members ping it for us, and a stream
// carries the ping where datagrams are lost. All answers have the same sequence number.

import { encodeMessage } from '../../wire/messages.ts'
import { openPing } from '../port/dialling.ts'
import type { Parts } from '../port/parts.ts'
import { pingMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import type { ProbeRound } from '../swim/probe.ts'

/** The first memberlist protocol versions that understand pings over streams, and nacks. */
const STREAM_PING_PROTOCOL = 3
const NACK_PROTOCOL = 4

/**
 * A sweep sends each request `alone`. A receiver takes only one ping from a packet, and dead members
 * would use up the copies of our rumors.
 */
interface PingOptions {
  readonly alone?: boolean
}

/** Sends the ping of a round, and a suspect its suspicion. */
export function pingDirectly(parts: Parts, round: ProbeRound, { alone }: PingOptions = {}): void {
  const { config, members, outbox } = parts
  const { member, seqNo } = round
  const ping = encodeMessage(pingMessage(members.self, member.name, seqNo))
  if (member.status === 'suspect' && config.buddyPings) {
    const { name: node, incarnation } = member
    const accusation = { kind: 'suspect', incarnation, node, from: members.self.name } as const
    outbox.sendAlone(member, [ping, encodeMessage(accusation)])
  } else if (alone === true) outbox.sendAlone(member, [ping])
  else outbox.send(member.address, ping)
}

/** Members that were asked to ping for us. */
export interface Relays {
  readonly names: readonly string[]
  /** How many of them send a nack if they get no answer. */
  readonly nacksExpected: number
}

/** Asks some other members to ping `member` for us. */
export function askRelays(
  parts: Parts,
  member: Member,
  seqNo: number,
  { alone, qualifies = () => true }: PingOptions & { qualifies?: (row: Member) => boolean } = {},
): Relays {
  const { members, config, outbox } = parts
  const { sourceAddr, sourcePort, sourceNode } = pingMessage(members.self, member.name, seqNo)
  const { ip: target, port } = member.address
  const isRelay = (row: Member) =>
    row.status === 'alive' &&
    !row.isLeaf &&
    row !== members.self &&
    row !== member &&
    qualifies(row)
  const relays = pickRelays(parts, member, isRelay)
  let nacks = 0
  for (const relay of relays) {
    const nack = relay.protocolMax >= NACK_PROTOCOL
    if (nack) nacks++
    const source = { sourceAddr, sourcePort, sourceNode }
    const ask = { kind: 'indirectPing', seqNo, target, port, node: member.name, nack } as const
    const request = encodeMessage({ ...ask, ...source })
    if (alone === true) outbox.sendAlone(relay, [request])
    else outbox.send(relay.address, request)
  }
  // Even if more relays than usual were asked, the usual number of nacks is enough to judge our
  // health.
  const nacksExpected = Math.min(nacks, config.indirectChecks)
  return { names: relays.map(({ name }) => name), nacksExpected }
}

/**
 * Picks the relays for a member. They include the relay that reached it before and the member that
 * answered us last: if this node is partly cut off, random relays may not receive its request.
 */
function pickRelays(
  parts: Parts,
  { name }: Member,
  isRelay: (row: Member) => boolean,
): readonly Member[] {
  const { members, config, rules } = parts
  const { indirectChecks } = config
  if (!rules.prefersRecentContacts || indirectChecks === 0)
    return members.pick(indirectChecks, isRelay)
  const known = members.detours.relayTo(name)
  const near = members.detours.lastReached ?? members.heardLast(isRelay)
  const first = new Set([known, near].filter((row) => row && isRelay(row)))
  const width = members.detours.widthTo(name, indirectChecks)
  const more = members.pick(
    Math.max(0, width - first.size),
    (row) => !first.has(row) && isRelay(row),
  )
  return [...first, ...more].filter((row) => row !== undefined)
}

/**
 * Pings `member` over a stream; false if that is switched off or the member does not understand it.
 */
export function pingByStream(parts: Parts, member: Member, seqNo: number): boolean {
  const { config, members } = parts
  if (!config.tcpPings || member.protocolMax < STREAM_PING_PROTOCOL) return false
  const ping = encodeMessage(pingMessage(members.self, member.name, seqNo))
  openPing(parts, member.address, seqNo, ping)
  return true
}
