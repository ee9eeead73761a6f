// Applies the results of crash checks. A crashed member becomes suspect and then failed in one step,
// because the check gave it time to answer.

import { encodeMessage } from '../../wire/messages.ts'
import { log, type Parts } from '../port/parts.ts'
import { type CrashCheck, detectsCrashes } from '../swim/crash-check.ts'
import type { Member } from '../swim/member.ts'
import { addEvidence, applyVerdict, type Origin, queueRumor } from './verdicts.ts'

/** Explains the slow detection if a member with a closed port runs an earlier release. */
export function logEarlierRelease(parts: Parts, { hearsay, name, speaksV8 }: Member): void {
  if (!hearsay || speaksV8 || !detectsCrashes(parts.config)) return
  const text =
    'this member runs an earlier release, so its crash takes seconds to detect; update it'
  log(parts, 'info', 'slow-crash', text, { name })
}

/** Gossips the report before the verdict, so that all members send their last ping at the same time. */
export function spreadReport(parts: Parts, check: CrashCheck): void {
  const { member, report } = check
  if (report === undefined || !parts.membership.noteCrashReport(member)) return
  check.isSpread = true
  queueRumor(parts, member.name, encodeMessage({ kind: 'dead', ...report }))
}

/** Fails the member of a check that has proved its crash. */
export function declareCrash(parts: Parts, check: CrashCheck): void {
  const { members, membership, now } = parts
  const { member, report, isSpread } = check
  if (report === undefined) return
  const { from, incarnation, node, witness } = report
  const isOwn = from === members.self.name && !check.isReported
  const origin: Origin = { how: isOwn ? 'own' : 'check', isSpread }
  addEvidence(parts, member, { kind: 'no-ack', timeoutMs: now - check.startMs })
  for (const by of new Set([from, witness])) {
    addEvidence(parts, member, { kind: 'stream', outcome: 'refused' }, { by })
  }
  applyVerdict(parts, membership.suspectCrashed(member, report, now), node, origin)
  if (isOwn) addEvidence(parts, member, { kind: 'dead', incarnation, heldMs: 0 })
  parts.counters.add('crashes_total')
  applyVerdict(parts, membership.crashed(member, report, now), node, origin)
}

/**
 * Gives a member that was silent throughout a check the shortest suspicion. No confirmation would
 * shorten it: the other members have finished with this one, or have crashed too.
 */
export function declareSilence(parts: Parts, check: CrashCheck): void {
  const { members, membership, now } = parts
  const { member, incarnation, stream } = check
  const { name: node } = member
  addEvidence(parts, member, { kind: 'no-ack', timeoutMs: now - check.startMs })
  if (stream !== undefined && stream !== 'pending') {
    addEvidence(parts, member, { kind: 'stream', outcome: stream })
  }
  const accusation = { node, incarnation, from: members.self.name }
  applyVerdict(parts, membership.silent(member, accusation, now), node, { how: 'own' })
}
