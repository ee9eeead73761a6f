// Asks other members whether the port of a member refuses them too, and answers such requests. A
// witness that reaches the member sends an ack instead, which ends the asker's check.
//
// A witness keeps no state: it dials once for a request, unless the port is already known to
// refuse. Invariant: it answers only if its table has the member at the incarnation in the request.
// After a restart, asker and witness could otherwise mean different processes.

import { EMPTY } from '../../base/bytes.ts'
import { encodeMessage } from '../../wire/messages.ts'
import { encodeWitnessMessage, type WitnessMessage } from '../../wire/witness-messages.ts'
import { openPing } from '../port/dialling.ts'
import { drop, type Parts } from '../port/parts.ts'
import { sendBytes } from '../port/questions.ts'
import { pingMessage } from '../port/views.ts'
import { type CrashCheck, mayCrash } from '../swim/crash-check.ts'
import type { Member } from '../swim/member.ts'
import { detectsCrashes } from '../swim/rules.ts'

/** Witnesses in the first round. They may have crashed too, so each further round doubles the number. */
const WITNESSES_MIN = 2
const WITNESSES_MAX = 8
/** With many checks at a time, the doubling stops at about this many requests for all of them. */
const REQUESTS_A_ROUND = 128

/** Asks members of other hosts, and those of our own host if that leaves too few. */
export function askWitnesses(parts: Parts, check: CrashCheck): void {
  const { members, pendingPings } = parts
  const { member, incarnation, seqNo } = check
  const isWitness = (row: Member) => {
    if (row.status !== 'alive' || row === members.self || row === member) return false
    return mayCrash(row) && pendingPings.crashCheckOf(row)?.isRefused !== true
  }
  const isRemote = (row: Member) => !row.address.hasHostOf(members.self.address) && isWitness(row)
  const share = Math.max(WITNESSES_MIN, Math.floor(REQUESTS_A_ROUND / pendingPings.crashChecks))
  const count = Math.min(WITNESSES_MIN * 2 ** check.asks, WITNESSES_MAX, share)
  const witnesses = new Set<Member | undefined>(members.pick(count, isRemote))
  if (check.asks > 0) {
    witnesses.add(members.heardLast(isRemote)).add(members.heardLast(isWitness))
  }
  if (witnesses.size < count || check.asks > 0) {
    for (const row of members.pick(WITNESSES_MIN, isWitness)) witnesses.add(row)
  }
  const request = encodeWitnessMessage({ kind: 'request', seqNo, incarnation, node: member.name })
  for (const witness of witnesses) if (witness !== undefined) sendBytes(parts, witness, request)
}

/** Handles a request to this node as a witness, or the answer of a witness. */
export function receiveWitness(parts: Parts, message: WitnessMessage, from: Member | undefined) {
  if (from === undefined || from.isGone) return drop(parts, 'stranger')
  if (message.kind === 'request') return answerAsWitness(parts, message, from)
  const check = parts.pendingPings.find(message.seqNo)
  if (check?.kind === 'crash' && check.member.name === message.node) check.addRefused(from)
}

function answerAsWitness(parts: Parts, request: WitnessMessage, asker: Member): void {
  const { incarnation, node, seqNo } = request
  const row = parts.members.find(node)
  const member = row ?? parts.departed.find(node)
  // With another incarnation, the asker may mean another address.
  if (member?.incarnation !== incarnation || row?.status === 'left') return
  if (!detectsCrashes(parts.config) || parts.members.self.isLeaf || member.isLeaf === true) return
  const confirm = () =>
    sendBytes(parts, asker, encodeWitnessMessage({ ...request, kind: 'refused' }))
  if (row && isKnownToRefuse(parts, row)) return confirm()
  if (!parts.budgets.relays.spend(parts.now)) return drop(parts, 'relay')
  openPing(parts, member.address, seqNo, pingFor(parts, member, seqNo), (outcome) => {
    if (outcome === 'refused') confirm()
    else if (outcome === 'answered') {
      parts.outbox.send(asker.address, encodeMessage({ kind: 'ack', seqNo, payload: EMPTY }))
    }
  })
}

/** Whether the member's port has refused a running check, or one that has just proved its crash. */
export function isKnownToRefuse({ config, now, pendingPings }: Parts, member: Member): boolean {
  const hasJustCrashed = member.hasCrashed && now - member.sinceMs < config.probeIntervalMs
  return hasJustCrashed || pendingPings.crashCheckOf(member)?.isRefused === true
}

/** An encoded ping to a member. */
export function pingFor(parts: Parts, { name }: Pick<Member, 'name'>, seqNo: number): Uint8Array {
  return encodeMessage(pingMessage(parts.members.self, name, seqNo))
}
