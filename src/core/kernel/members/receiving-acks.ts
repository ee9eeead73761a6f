// Passes each received ack and nack to what waits for it: the probe round, a sweep, a relayed ping, a
// command of the application, the healer, or a check of a name.
//
// A sequence number is pending until its ack or its timer, and a later ack is dropped. Checks of
// crashes and of holders keep theirs until they end. Another node may have seen a ping. So if an
// unexpected host answers a probe, a ping over TCP decides, where one can be sent.

import type { Address } from '../../base/address.ts'
import { EMPTY } from '../../base/bytes.ts'
import { type Ack, encodeMessage, type Nack } from '../../wire/messages.ts'
import { drop, notify, type Parts } from '../port/parts.ts'
import type { Claim, Waiting } from '../swim/pending-pings.ts'
import type { ProbeRound } from '../swim/probe.ts'
import { sendNack } from './answering-pings.ts'
import { lostAnswered, lostTimedOut } from './healing.ts'
import { claimAnswered, claimDue } from './name-conflicts.ts'
import { closeRound, probeIndirectly } from './probing.ts'

/** Handles an ack. Drops it if nothing waits for it, or if it comes from an unexpected host. */
export function receiveAck(parts: Parts, ack: Ack, from: Address): void {
  const found = parts.pendingPings.find(ack.seqNo)
  if (found !== undefined && 'update' in found) {
    if (isStray(found, from)) return drop(parts, 'unknown_ack')
    return claimAnswered(parts, ack.seqNo, found, from)
  }
  if (found?.kind === 'probe' && !isFromAsked(parts, from) && checkSource(parts, from)) return
  if (found?.kind === 'relay' && !isFrom(parts, found.target, from)) {
    return drop(parts, 'unknown_ack')
  }
  if (found?.kind === 'crash') {
    found.isAnswered = true
    return parts.crashFlood.noteAlive(found.member, parts.now)
  }
  const waiting = parts.pendingPings.take(ack.seqNo)
  switch (waiting?.kind) {
    case undefined:
      noteLateAck(parts, ack, from)
      return drop(parts, 'unknown_ack')
    case 'probe':
      return probeAcked(parts, from)
    case 'sweep':
      return void waiting.rounds.delete(ack.seqNo)
    case 'relay': {
      parts.timers.clear(`ack:${ack.seqNo}`)
      parts.timers.clear(`nack:${ack.seqNo}`)
      const answer = encodeMessage({ kind: 'ack', seqNo: waiting.askerSeqNo, payload: EMPTY })
      return parts.outbox.send(waiting.asker, answer)
    }
    case 'command': {
      parts.timers.clear(`ack:${ack.seqNo}`)
      const outcome = { kind: 'rtt', rttMs: parts.now - waiting.sentMs } as const
      return notify(parts, { kind: 'done', id: waiting.id, outcome })
    }
    case 'lost':
      parts.timers.clear(`ack:${ack.seqNo}`)
      return lostAnswered(parts, waiting)
    case 'own-name-conflict':
      if (parts.ownNameConflict?.seqNo === ack.seqNo) parts.ownNameConflict.answer = 'ack'
  }
}

function noteLateAck(parts: Parts, { seqNo }: Ack, from: Address): void {
  parts.awareness.noteLateAck(seqNo)
  const member = parts.members.findByAddress(from.key)
  if (member !== undefined) parts.members.detours.ackedLate(member, parts.now)
}

/**
 * Whether the member at this address sends from the host of `from`: its own host, or the one that
 * its earlier answers came from.
 */
function isFrom({ members, rules }: Parts, { host, key }: Address, from: Address): boolean {
  if (!rules.checksAcks || host === from.host) return true
  return members.findByAddress(key)?.answersFrom === from.host
}

/** Whether an ack comes from the probed member or from one of the relays. */
function isFromAsked(parts: Parts, from: Address): boolean {
  const { probe, members } = parts
  if (probe === undefined) return true
  const asked = [probe.member, ...probe.relays.map((name) => members.find(name))]
  return asked.some((member) => member !== undefined && isFrom(parts, member.address, from))
}

/**
 * Handles an ack from an unexpected host: the member may be behind a gateway, or another node may
 * have seen the ping. A ping over a stream to the member's own address decides. False if none can
 * be sent; the ack counts then.
 */
function checkSource(parts: Parts, from: Address): boolean {
  const { probe } = parts
  probeIndirectly(parts)
  if (probe?.stream === undefined) return false
  drop(parts, 'unknown_ack')
  probe.otherHost = from.host
  return true
}

function probeAcked(parts: Parts, from: Address): void {
  const { probe, now, members } = parts
  if (probe === undefined) return
  const relay = from.equals(probe.member.address) ? undefined : members.findByAddress(from.key)
  members.detours.reached(probe.member, relay)
  if (!probe.isIndirect) probe.member.rttMs = now - probe.startMs
  probe.member.seenMs = now
  parts.awareness.add(-1)
  closeRound(parts, probe)
}

/** The round with this number, of the probe or of the sweep. */
export function roundOf({ probe, sweep }: Parts, seqNo: number): ProbeRound | undefined {
  return probe?.seqNo === seqNo ? probe : sweep?.rounds.get(seqNo)
}

export function receiveNack(parts: Parts, { seqNo }: Nack): void {
  const { pendingPings, ownNameConflict } = parts
  const round = roundOf(parts, seqNo)
  if (round !== undefined) round.nacks++
  if (ownNameConflict?.seqNo === seqNo) ownNameConflict.answer = 'nack'
  const waiting = pendingPings.find(seqNo)
  if (waiting?.kind === 'holder') waiting.nacks++
  if (waiting?.kind === 'crash') waiting.hasNack = true
}

/**
 * Whether an ack about a forgotten member comes from another host than the pinged one. Such an ack
 * must not bring the member back. Ports are not compared, since NAT may change them.
 */
function isStray(claim: Claim, from: Address): boolean {
  return claim.kind !== 'holder' && claim.to.host !== from.host
}

/** Ends the wait for a ping outside the probe round that got no ack in time. */
export function ackTimedOut(parts: Parts, seqNo: number): void {
  const found = parts.pendingPings.find(seqNo)
  if (found !== undefined && 'update' in found) return claimDue(parts, seqNo, found)
  const waiting = parts.pendingPings.take(seqNo)
  if (waiting?.kind === 'relay') nackIfWanted(parts, waiting)
  if (waiting?.kind === 'command') {
    notify(parts, { kind: 'done', id: waiting.id, outcome: { kind: 'timeout' } })
  }
  if (waiting?.kind === 'lost') lostTimedOut(parts, waiting)
}

/** Sends a nack for a relayed ping that has no ack yet, while the asker still waits for it. */
export function relayNackDue(parts: Parts, seqNo: number): void {
  const waiting = parts.pendingPings.find(seqNo)
  if (waiting?.kind !== 'relay' || !waiting.nack) return
  parts.pendingPings.replace(seqNo, { ...waiting, nack: false })
  nackIfWanted(parts, waiting)
}

/** After a pause of this length the asker has given up, and another host may have its address. */
const NACK_LATE_MS = 30_000

function nackIfWanted(parts: Parts, relay: Extract<Waiting, { kind: 'relay' }>): void {
  const isLate = parts.now - relay.askedMs > parts.config.probeTimeoutMs + NACK_LATE_MS
  if (relay.nack && !isLate) sendNack(parts, relay.asker, relay.askerSeqNo)
}
