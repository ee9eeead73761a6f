// Accuses a member that has not answered this node's own pings, and records the evidence for `why`.

import type { Parts } from '../port/parts.ts'
import type { ProbeRound } from '../swim/probe.ts'
import type { Verdict } from '../swim/statements.ts'
import { addEvidence, applyVerdict } from './verdicts.ts'

/** Raises or confirms a suspicion after a failed round. `health` is our score before that round. */
export function accuse(parts: Parts, round: ProbeRound, health: number): Verdict {
  const { incarnation, member } = round
  recordFailedRound(parts, round)
  const accusation = { node: member.name, incarnation, from: parts.members.self.name }
  const verdict = parts.membership.suspect(accusation, parts.now)
  applyVerdict(parts, verdict, member.name, { how: 'own', health })
  return verdict
}

function recordFailedRound(parts: Parts, probe: ProbeRound): void {
  const { member, relays, nacks, stream, indirectMs, streamMs } = probe
  if (member.isGone) return
  const { probeTimeoutMs: timeoutMs } = parts.config
  addEvidence(parts, member, { kind: 'no-ack', timeoutMs }, { atMs: indirectMs })
  if (stream !== undefined) {
    const outcome = stream === 'pending' ? waitingFor(parts, probe) : stream
    addEvidence(parts, member, { kind: 'stream', outcome }, { atMs: streamMs })
  }
  if (relays.length > 0) {
    addEvidence(parts, member, { kind: 'relays', asked: relays, answers: 0, nacks })
  }
}

/** Tells a hanging process (`silent`) from a silent host: only the former accepts connections. */
function waitingFor(parts: Parts, { seqNo }: ProbeRound): 'silent' | 'timeout' {
  return parts.exchanges.findPing(seqNo)?.isOpen === true ? 'silent' : 'timeout'
}

type Pinged = Pick<ProbeRound, 'member' | 'incarnation' | 'startMs' | 'stream'>

/**
 * Gives a member that was silent throughout a check or a sweep the shortest suspicion. No confirmation
 * would shorten it: the other members have finished with this one, or are gone too.
 */
export function limitSuspicion(parts: Parts, pinged: Pinged): void {
  const { members, membership, now } = parts
  const { member, incarnation, startMs, stream } = pinged
  const { name: node } = member
  addEvidence(parts, member, { kind: 'no-ack', timeoutMs: now - startMs })
  if (stream !== undefined && stream !== 'pending') {
    addEvidence(parts, member, { kind: 'stream', outcome: stream })
  }
  const accusation = { node, incarnation, from: members.self.name }
  applyVerdict(parts, membership.silent(member, accusation, now), node, { how: 'own' })
}
