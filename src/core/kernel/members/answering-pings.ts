// Answers pings, and pings members on behalf of others. An answer also tells the sender how this node
// sees it, so that it can refute a suspicion at once.
//
// A relayed ping waits, may send one nack, and ends with the target's ack or its timer. Invariant:
// this node answers no ping for another name, so another node at an old address cannot keep a failed
// member alive. A source address can be forged, so an answer to a stranger stays small, and only
// members are pinged for others.

import { Address } from '../../base/address.ts'
import { EMPTY } from '../../base/bytes.ts'
import { encodeMessage, type IndirectPing, type Ping } from '../../wire/messages.ts'
import { drop, type Parts } from '../port/parts.ts'
import { aliveMessage, pingMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import { checkOf } from './name-checks.ts'
import { answerOwnNameConflict, newsForSender } from './own-name.ts'
import { sendIncarnation } from './refuting.ts'

/**
 * A relay sends its nack after this share of the probe timeout. memberlist waits for the whole
 * timeout: with default settings its nack comes too late, and the asker lowers its own health.
 */
const NACK_SHARE = 0.8

/** Answers a ping with an ack. */
export function receivePing(parts: Parts, ping: Ping, { from, sizeBytes }: PingSource): void {
  const { rules } = parts
  const { self } = parts.members
  if (ping.node !== '' && ping.node !== self.name) return drop(parts, 'other_name')
  // Other members have forgotten by now that this node left. An ack would confirm outdated alive
  // messages about it.
  const silentFromMs = self.sinceMs + parts.config.gossipToTheDeadMs
  const isOver = self.status === 'left' && parts.now > silentFromMs
  if (isOver && rules.checksNewcomers) return drop(parts, 'left')
  const to = replyAddress(parts, ping, from)
  const ack = encodeMessage({ kind: 'ack', seqNo: ping.seqNo, payload: EMPTY })
  if (rules.limitsAnswers && isAmplifying(parts, { to, sizeBytes, ackBytes: ack.length })) {
    return drop(parts, 'amplification')
  }
  if (answerOwnNameConflict(parts, ping, to)) return
  if (rules.tellsAccused) {
    answerAccused(parts, ping, { from: to, sizeBytes })
    const news = parts.members.findByAddress(to.key) && newsForSender(parts)
    if (news !== undefined) parts.outbox.send(to, encodeMessage(news))
  }
  parts.outbox.send(to, ack)
}

/** Where a ping came from, and how many bytes its datagram had. */
interface PingSource {
  readonly from: Address
  readonly sizeBytes: number
}

/**
 * Whether an answer to an unknown address would be more than three times as long as the ping. With
 * a forged sender address, an attacker could use this node to amplify traffic.
 */
function isAmplifying(
  { members, codec }: Parts,
  {
    to,
    sizeBytes,
    ackBytes,
  }: { readonly to: Address; readonly sizeBytes: number; readonly ackBytes: number },
): boolean {
  if (members.findByAddress(to.key) !== undefined) return false
  return ackBytes + codec.overheadBytes > 3 * sizeBytes
}

/**
 * Tells a member that pings us if we hold it suspect, dead or at another address. It can then
 * refute at once instead of waiting for gossip.
 */
function answerAccused(parts: Parts, ping: Ping, { from: to, sizeBytes }: PingSource): void {
  const member = parts.members.find(ping.sourceNode)
  if (member === undefined) return
  const { incarnation, name: node, status } = member
  if (!member.address.equals(to)) return answerOtherAddress(parts, member, { from: to, sizeBytes })
  if (status === 'alive') return
  const kind = status === 'suspect' ? 'suspect' : 'dead'
  const accusation = { kind, incarnation, node, from: parts.members.self.name } as const
  parts.outbox.send(to, encodeMessage(accusation))
}

/** Answers a node whose name belongs to a member at another address in our table. */
function answerOtherAddress(
  parts: Parts,
  member: Member,
  { from: to, sizeBytes }: PingSource,
): void {
  const { incarnation, name: node, status } = member
  if (status === 'left') {
    const goodbye = { kind: 'dead', incarnation, node, from: node } as const
    return parts.outbox.send(to, encodeMessage(goodbye))
  }
  if (status === 'dead' || checkOf(parts, member)?.isVacant === true) {
    return sendIncarnation(parts, member, to)
  }
  // Other memberlist programs would only log this message as a conflict.
  if (status !== 'alive' || !member.hearsay) return
  const row = encodeMessage(aliveMessage(member))
  if (!isAmplifying(parts, { to, sizeBytes, ackBytes: row.length })) parts.outbox.send(to, row)
}

/**
 * Chooses the address for an answer: the one that the request names if a living member has it, else
 * the sender's. Any other address could be a victim that the sender wants to flood.
 */
function replyAddress(parts: Parts, ask: Ping | IndirectPing, from: Address): Address {
  if (ask.sourceAddr.length === 0 || ask.sourcePort === 0) return from
  const named = new Address(ask.sourceAddr, ask.sourcePort)
  if (!parts.rules.limitsAnswers || named.equals(from)) return named
  const member = parts.members.findByAddress(named.key)
  return member !== undefined && !member.isGone ? member.address : from
}

/** Pings a member on behalf of another. */
export function receiveIndirectPing(parts: Parts, ask: IndirectPing, from: Address): void {
  const { members, config, rules } = parts
  const asker = replyAddress(parts, ask, from)
  const target = new Address(ask.target, ask.port || members.self.address.port)
  if (rules.limitsAnswers && !mayRelay(parts, ask, target)) {
    drop(parts, 'relay')
    const isMember = members.findByAddress(asker.key) !== undefined
    if (ask.nack && isMember) sendNack(parts, asker, ask.seqNo)
    return
  }
  const { seqNo: askerSeqNo, nack } = ask
  const seqNo = parts.pendingPings.expect({
    kind: 'relay',
    asker,
    askerSeqNo,
    nack,
    target,
    askedMs: parts.now,
  })
  if (seqNo === undefined) return drop(parts, 'relay')
  parts.counters.add('relays_total')
  parts.outbox.send(target, encodeMessage(pingMessage(members.self, ask.node, seqNo)))
  parts.timers.set(`ack:${seqNo}`, parts.now + config.probeTimeoutMs, { kind: 'ack', seqNo })
  if (!nack || !rules.nacksEarly) return
  const nackAt = parts.now + config.probeTimeoutMs * NACK_SHARE
  parts.timers.set(`nack:${seqNo}`, nackAt, { kind: 'nack', seqNo })
}

/**
 * Whether to relay a ping: only to a member at its own address, and within the budget. Otherwise
 * any host could use this node to scan a network.
 */
function mayRelay(parts: Parts, ask: IndirectPing, target: Address): boolean {
  const member = parts.members.findByAddress(target.key)
  if (member === undefined || member.status === 'left') return false
  if (ask.node !== '' && member.name !== ask.node) return false
  return parts.budgets.relays.spend(parts.now)
}

/** Tells the asker of a relayed ping that there is no ack yet. */
export function sendNack(parts: Parts, asker: Address, seqNo: number): void {
  parts.outbox.send(asker, encodeMessage({ kind: 'nack', seqNo }))
}
