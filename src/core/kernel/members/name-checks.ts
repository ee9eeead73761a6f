// Checks claims to a name that another address holds. Before a name moves, its holder is asked by
// several pings, by relays and over a stream; one answer keeps the name where it is. This file sends
// the questions; name-conflicts.ts judges the results.
//
// A check is pending, answered, or vacant (the holder was silent or gave the name up). Invariant: a
// name has one check at a time, about its present address. Further claims join it and cause no more
// pings. If the name is vacant, the claim with the highest incarnation gets it.

import { Address } from '../../base/address.ts'
import { encodeMessage } from '../../wire/messages.ts'
import type { Parts } from '../port/parts.ts'
import { pingMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import { NameCheck, type NameClaim } from '../swim/name-check.ts'
import type { ReturnCheck } from '../swim/pending-pings.ts'
import type { AliveUpdate } from '../swim/statements.ts'
import { askRelays, pingByStream } from './indirect-pings.ts'

/**
 * The pings of one check, evenly spread over 1.5 probe timeouts: at 30 % loss one in 30 000 checks
 * errs.
 */
const PINGS = 15
const PING_EVERY = 0.1
/** After this many unanswered pings, relays and a stream are tried too. Relays are asked twice. */
const RELAYS_AFTER = [3, 9]
const STREAM_AFTER = 3
/**
 * The last ping, the relays and the stream may be answered within this share of a probe timeout.
 */
const LAST_WAIT = 0.5
/** The wait after each ping to a forgotten member, in probe timeouts. */
const CLAIMANT_WAITS = [0.2, 0.8, 1]

/**
 * Starts a check of whether the holder of a name answers, unless one is running or has just ended.
 */
export function askHolder(parts: Parts, member: Member, claim: NameClaim): void {
  const check = inquiryInto(parts, member, claim)
  if (check?.pings === 0 && check.result === 'pending') pingHolderAgain(parts, check)
}

/**
 * Frees a name after its holder has confirmed that another address has it. The best claim wins.
 */
export function release(parts: Parts, member: Member, claim: NameClaim): NameCheck | undefined {
  const check = inquiryInto(parts, member, claim)
  if (check !== undefined) vacate(parts, check, 'free')
  return check
}

/**
 * Returns the present check with this claim added, or a new one; undefined if there are too many.
 */
function inquiryInto(parts: Parts, member: Member, claim: NameClaim): NameCheck | undefined {
  const present = checkOf(parts, member)
  if (present !== undefined) {
    present.add(claim)
    return present
  }
  const { pendingPings, now } = parts
  const outdated = pendingPings.checkOf(member.name)
  if (outdated !== undefined) forgetCheck(parts, outdated.seqNo)
  const check = new NameCheck(member.address, claim)
  const seqNo = pendingPings.expectClaim(check, now)
  if (seqNo === undefined) return undefined
  check.seqNo = seqNo
  return check
}

/** Sends the next ping to the holder of a name; false if all pings have been sent. */
export function pingHolderAgain(parts: Parts, check: NameCheck): boolean {
  const { seqNo } = check
  const member = parts.members.find(check.update.node)
  if (member === undefined || check.pings === PINGS) return false
  check.pings++
  ping(parts, check.to, member.name, seqNo)
  if (RELAYS_AFTER.includes(check.pings)) askRelays(parts, member, seqNo)
  if (check.pings === STREAM_AFTER) pingByStream(parts, member, seqNo)
  const share = check.pings < PINGS ? PING_EVERY : LAST_WAIT
  wait(parts, seqNo, parts.config.probeTimeoutMs * share)
  return true
}

/** The present check of this member's name, if it is about the member's present address. */
export function checkOf(
  { pendingPings, now }: Parts,
  { name, address }: Member,
): NameCheck | undefined {
  const check = pendingPings.checkOf(name)
  return check?.to.equals(address) === true && now <= check.freeUntilMs ? check : undefined
}

/** Pings a forgotten member. Only its own answer confirms an alive message that may be outdated. */
export function askClaimant(parts: Parts, update: AliveUpdate, to: Address): void {
  const present = parts.pendingPings.returnCheckOf(update.node)
  if (present !== undefined && update.incarnation > present.update.incarnation)
    present.update = update
  const check: ReturnCheck = { kind: 'claim', update, to, pings: 0 }
  const seqNo = parts.pendingPings.expectClaim(check, parts.now)
  if (seqNo !== undefined) pingClaimant(parts, seqNo, check)
}

/**
 * Sends the next ping to a forgotten member, or gives up. The first ping may be lost, or leave before
 * the member's tunnel is open. The rumor of its return ends meanwhile, so nothing would start another check.
 */
export function pingClaimant(parts: Parts, seqNo: number, check: ReturnCheck): void {
  const share = CLAIMANT_WAITS[check.pings++]
  if (share === undefined) return forgetCheck(parts, seqNo)
  ping(parts, check.to, check.update.node, seqNo)
  wait(parts, seqNo, parts.config.probeTimeoutMs * share)
}

/** For this long, a free name goes to any newer claim without another check. */
const VACANT_MS = 5000

/** Records that the holder of a name is silent, or has given the name up. */
export function vacate(parts: Parts, check: NameCheck, why: 'silent' | 'free'): void {
  check.result = why
  check.freeUntilMs = parts.now + VACANT_MS
  wait(parts, check.seqNo, VACANT_MS)
}

/** Ends a check and deletes its result. */
export function forgetCheck(parts: Parts, seqNo: number): void {
  parts.pendingPings.take(seqNo)
  parts.timers.clear(`ack:${seqNo}`)
}

/** Gives the last answers more time, because this process was late. */
export function extendWait(parts: Parts, seqNo: number): void {
  wait(parts, seqNo, parts.config.probeTimeoutMs * LAST_WAIT)
}

/** Sets the time of the next step of a check. */
export function wait(parts: Parts, seqNo: number, ms: number): void {
  parts.timers.set(`ack:${seqNo}`, parts.now + ms, { kind: 'ack', seqNo })
}

function ping(parts: Parts, to: Address, node: string, seqNo: number): void {
  const message = encodeMessage(pingMessage(parts.members.self, node, seqNo))
  parts.outbox.send(to, message, { bare: true })
}

/** The address that an alive message names. */
export function addressOf({ members }: Parts, { addr, port }: AliveUpdate): Address {
  return new Address(addr, port || members.self.address.port)
}
