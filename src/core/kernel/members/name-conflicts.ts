// Judges claims to a name that another address holds. A holder that answers keeps the name; a silent
// one loses it to the claimant.
//
// name-checks.ts has the states. A node that was paused may have missed the answer, and would give
// away the name of a living member. So a pause restarts the check, up to three times.

import type { Address } from '../../base/address.ts'
import type { Parts } from '../port/parts.ts'
import type { NameCheck } from '../swim/name-check.ts'
import type { Claim } from '../swim/pending-pings.ts'
import {
  addressOf,
  askHolder,
  extendWait,
  forgetCheck,
  pingClaimant,
  pingHolderAgain,
  vacate,
  wait,
} from './name-checks.ts'
import { applyVerdict, judgeAgain, judgeVacant } from './verdicts.ts'

/** The precision of a host's timers: a wake-up within this time is not late. */
const ALARM_MS = 10
/** For this long, an answer of the holder also rejects further claims. */
const ANSWER_KEPT_MS = 1000

/**
 * Runs the next step of a check: sends another ping, judges the silence of the holder, or ends the
 * check.
 */
export function claimDue(parts: Parts, seqNo: number, claim: Claim): void {
  if (claim.kind !== 'holder') return pingClaimant(parts, seqNo, claim)
  if (claim.result !== 'pending') return endCheck(parts, claim)
  if (claim.stream === 'answered') return holderAnswered(parts, claim)
  if (parts.lagMs > parts.config.probeTimeoutMs) claim.beginAnew()
  if (pingHolderAgain(parts, claim)) return
  if (!claim.isLate && parts.lagMs > ALARM_MS) {
    claim.isLate = true
    return extendWait(parts, seqNo)
  }
  if (hangs(parts, claim)) return holderAnswered(parts, claim)
  if (!claim.wasAsked) return forgetCheck(parts, seqNo)
  moveName(parts, claim, 'silent')
}

/**
 * Ends a check whose result has expired. Starts a new one if further claims came after an answer.
 */
function endCheck(parts: Parts, check: NameCheck): void {
  forgetCheck(parts, check.seqNo)
  const member = parts.members.find(check.update.node)
  const isOpen = check.result === 'answered' && check.hasMore
  if (isOpen && member?.address.equals(check.to) === true) askHolder(parts, member, check)
}

/**
 * Whether the process of the holder hangs: its host has accepted our stream. Such a holder keeps
 * the name until it has failed.
 */
function hangs({ exchanges, members }: Parts, { seqNo, update }: NameCheck): boolean {
  if (members.find(update.node)?.isGone !== false) return false
  return exchanges.findPing(seqNo)?.isOpen === true
}

/** Handles an ack for a ping about a claim. */
export function claimAnswered(parts: Parts, seqNo: number, claim: Claim, from: Address): void {
  if (claim.kind === 'holder') {
    if (claim.result === 'free' || claim.result === 'answered') return
    // The claimant answered a ping to the old address: both addresses lead to one node.
    if (from.equals(addressOf(parts, claim.update))) return moveName(parts, claim, 'free')
    return holderAnswered(parts, claim)
  }
  forgetCheck(parts, seqNo)
  judgeAgain(parts, claim.update, { verified: true })
}

function moveName(parts: Parts, check: NameCheck, why: 'silent' | 'free'): void {
  vacate(parts, check, why)
  judgeVacant(parts, check)
}

function holderAnswered(parts: Parts, check: NameCheck): void {
  const { seqNo } = check
  const { node } = check.update
  const member = parts.members.find(node)
  if (member?.address.equals(check.to) !== true) return forgetCheck(parts, seqNo)
  check.result = 'answered'
  wait(parts, seqNo, ANSWER_KEPT_MS)
  const other = addressOf(parts, check.update)
  applyVerdict(parts, { kind: 'conflict', member, other }, node, { how: 'packet' })
}
