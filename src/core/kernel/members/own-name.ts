// Decides whether we keep our own name when members have it at another address. If no node answers
// there, it was an earlier run of this node: we take a higher incarnation and announce our address
// until members agree. If another node answers, most of the members that were asked decide, and the
// loser gives the name up.
//
// A conflict is open, yielded (`hasName`: the other node has it), or settled. Invariant: a node that
// has yielded no longer announces itself; it passes on the other node's alive message. Both nodes can
// yield at the same moment, so the one with the lower address takes the name back.

import type { Address } from '../../base/address.ts'
import { encodeMessage, type Message, type Ping } from '../../wire/messages.ts'
import { syncWith } from '../port/dialling.ts'
import type { Parts } from '../port/parts.ts'
import { removeObstacle } from '../port/readiness-blockers.ts'
import { aliveMessage, pingMessage } from '../port/views.ts'
import type { OwnNameConflict } from '../swim/own-name-conflict.ts'
import { refute } from './refuting.ts'
import { applyVerdict } from './verdicts.ts'

/** The loser takes the name back after this many pings without an answer. */
const SILENT_ROUNDS = 2
/** Members are asked in each of the first rounds, then in one of this many. */
const BUSY_ROUNDS = 10
const ROUND_MIN_MS = 100

/** Runs the next round: judges the answers of the last one, then asks again. */
export function ownNameConflictDue(parts: Parts): void {
  const conflict = parts.ownNameConflict
  if (conflict === undefined || parts.membership.leaving) return
  if (conflict.rounds > 0) judge(parts, conflict)
  if (conflict.settledMs === undefined) ask(parts, conflict)
}

function judge(parts: Parts, conflict: OwnNameConflict): void {
  const { members } = parts
  conflict.dropReports((name) => members.find(name)?.isGone === true)
  const { answer, hasName } = conflict
  // A leaf cannot ask other leaves, and would wait for their reports for ever.
  const others = (members.self.isLeaf && members.innerCount) || members.livingCount - 1
  const isFirst = String(members.self.address.key) < String(conflict.address.key)
  conflict.silentRounds = answer === 'none' ? conflict.silentRounds + 1 : 0
  const isLeftToUs = answer === 'nack' && !hasName
  if (isLeftToUs || conflict.isOurs(others)) return keepName(parts, conflict)
  if (answer === 'ack') {
    if (!hasName && conflict.isTheirs(others, isFirst)) yieldName(parts, conflict)
    return
  }
  // If both nodes have given the name up, the first one takes it back.
  const isFree = answer === 'nack' ? isFirst : conflict.silentRounds >= SILENT_ROUNDS
  if (!hasName || isFree) claimName(parts, conflict, others)
}

/**
 * Announces that the name is ours, above all known incarnations, since no other node answers for
 * it.
 */
function claimName(parts: Parts, conflict: OwnNameConflict, others: number): void {
  const isReturned = conflict.hasName
  conflict.hasName = false
  if (isReturned) refute(parts, conflict.incarnation, '')
  else surpass(parts, conflict)
  if (others === 0 && conflict.silentRounds >= SILENT_ROUNDS) keepName(parts, conflict)
}

/** Takes a higher incarnation than the other address has, so that our announcement wins. */
function surpass(parts: Parts, { incarnation }: OwnNameConflict): void {
  if (incarnation >= parts.members.self.incarnation) refute(parts, incarnation, '')
}

function keepName(parts: Parts, conflict: OwnNameConflict): void {
  surpass(parts, conflict)
  conflict.settledMs = parts.now
  conflict.hasName = false
  removeObstacle(parts, 'name-taken')
  if (conflict.answer !== 'none') reportConflict(parts, conflict)
}

/** Leaves the name to the other node. Withdraws our alive message, and sends the other one if known. */
function yieldName(parts: Parts, conflict: OwnNameConflict): void {
  conflict.hasName = true
  reportConflict(parts, conflict)
  const { name } = parts.members.self
  parts.outbox.membership.removeWhere((rumor) => rumor.name === name)
  const alive = aliveOf(conflict)
  if (alive !== undefined) parts.outbox.membership.add(encodeMessage(alive), { name })
}

function aliveOf({ alive }: OwnNameConflict): Message | undefined {
  return alive && { kind: 'alive', ...alive }
}

function reportConflict(parts: Parts, { address: other }: OwnNameConflict): void {
  const { self: member } = parts.members
  if (!other.equals(member.address)) {
    applyVerdict(parts, { kind: 'conflict', member, other }, member.name, { how: 'own' })
  }
}

/**
 * Pings the other address, and exchanges tables with a member that does not have our address yet.
 */
function ask(parts: Parts, conflict: OwnNameConflict): void {
  const { pendingPings, members, config, random, now } = parts
  if (conflict.seqNo !== undefined) pendingPings.take(conflict.seqNo)
  conflict.rounds++
  conflict.answer = 'none'
  conflict.seqNo = pendingPings.expectUnlike({ kind: 'own-name-conflict' }, random.bits())
  if (conflict.seqNo !== undefined) {
    const ping = pingMessage(members.self, members.self.name, conflict.seqNo)
    parts.outbox.send(conflict.address, encodeMessage(ping), { bare: true })
  }
  const isBusy = conflict.rounds <= BUSY_ROUNDS || conflict.rounds % BUSY_ROUNDS === 0
  if (!conflict.hasName && isBusy) askMember(parts, conflict)
  const waitMs = Math.max(ROUND_MIN_MS, config.probeTimeoutMs)
  parts.timers.set('own-name-conflict', now + waitMs, { kind: 'own-name-conflict' })
}

function askMember(parts: Parts, conflict: OwnNameConflict): void {
  const { members } = parts
  const [member] = members.pick(1, (row) => {
    return row.status === 'alive' && row !== members.self && !conflict.isConvinced(row.name)
  })
  if (member !== undefined) syncWith(parts, member.name, member.address, false)
}

// ---- answering pings --------------------------------------------------------------------

/** Answers a ping of another node that has our name; false if the sender has another name. */
export function answerOwnNameConflict(parts: Parts, ping: Ping, to: Address): boolean {
  const { ownNameConflict, pendingPings, members, outbox, rules } = parts
  if (!rules.checksNames || ping.sourceNode !== members.self.name) return false
  const { seqNo } = ping
  const news = members.self.status === 'left' ? newsForSender(parts) : undefined
  if (news !== undefined) outbox.send(to, encodeMessage(news))
  else if (pendingPings.find(seqNo)?.kind === 'own-name-conflict') {
    // This is our own ping: the other address leads to this node as well.
    if (ownNameConflict !== undefined) ownNameConflict.isOurselves = true
  } else if (ownNameConflict?.hasName === true)
    outbox.send(to, encodeMessage({ kind: 'nack', seqNo }))
  else outbox.send(to, encodeMessage({ kind: 'ack', seqNo, payload: new Uint8Array(0) }))
  return true
}

/**
 * The news for a member that pings us at this address: where our name is now, or that we have left.
 */
export function newsForSender({ ownNameConflict, members }: Parts): Message | undefined {
  const { self } = members
  const { name: node, incarnation } = self
  if (self.status === 'left') return { kind: 'dead', incarnation, node, from: node }
  if (ownNameConflict?.hasName === true) return aliveOf(ownNameConflict)
  return ownNameConflict?.isOurselves === true ? aliveMessage(self) : undefined
}
