// Leaves the cluster in three phases. The services drain their queues, then hand their data over, and
// then the kernel sends memberlist's leave message.
//
// Invariant: the leave message comes last, because members ignore a node that has left. The command is
// answered once: when that message was sent often enough, no other member is left, or its time is
// over. A service that never finishes its hand-over cannot hold the node.
//
// A seed that has our request to join makes this node a member, and would later report it as failed. So
// the phases begin after its answer. A seed that stays silent gets the leave behind that request.

import type { Address } from '../../base/address.ts'
import type { CommandId, Millis, Outcome } from '../../contract/io.ts'
import { openPushPull } from '../port/dialling.ts'
import type { LeaveStep } from '../port/news.ts'
import { DONE, done, type Parts } from '../port/parts.ts'
import { sendEagerly } from '../port/rumors.ts'
import { transmitLimit } from '../tables/transmit-queue.ts'
import { applyVerdict } from './verdicts.ts'

const JOIN_POLL_MS = 5
/** Just after the join, this many members that have answered get the leave by a stream. */
const FIRST_CONTACTS = 3

/** Starts to leave. */
export function leave(parts: Parts, timeoutMs: Millis, id: CommandId): void {
  const startMs = parts.now
  const { probeTimeoutMs } = parts.config
  const run = () => {
    const waitedMs = parts.now - startMs
    const seedsMs = awaitedSeeds(parts).length > 0 ? probeTimeoutMs : 0
    const joinWaitMs = isNameInDoubt(parts) ? 3 * probeTimeoutMs : seedsMs
    if (waitedMs < Math.min(joinWaitMs, timeoutMs / 2))
      parts.timers.set(`leave-join:${id}`, parts.now + JOIN_POLL_MS, { kind: 'service', run })
    else runPhases(parts, Math.max(timeoutMs / 2, timeoutMs - waitedMs), id)
  }
  run()
}

/** If another node has our name, members would take our leave for its own. */
function isNameInDoubt({ ownNameConflict }: Parts): boolean {
  return ownNameConflict?.hasName === false && ownNameConflict.settledMs === undefined
}

/** The seeds that may know this node, although it does not know them. */
function awaitedSeeds({ exchanges, members, rules }: Parts): readonly Address[] {
  if (!rules.leavesQuickly) return []
  return exchanges.unansweredJoins().filter(({ key }) => members.findByAddress(key) === undefined)
}

function runPhases(parts: Parts, timeoutMs: Millis, id: CommandId): void {
  const handOver = (leftMs: Millis) => {
    parts.leaveId = id
    parts.timers.set('leave', parts.now + leftMs, { kind: 'leave', id })
    runPhase(parts, { phase: 'hand-over', id, timeoutMs: leftMs, next: () => sendLeave(parts) })
  }
  runPhase(parts, { phase: 'drain', id, timeoutMs, next: handOver })
}

/** Gives the step to one service after the other. */
function runPhase(parts: Parts, step: LeaveStep, [service, ...rest] = parts.services): void {
  if (service === undefined) return step.next(step.timeoutMs)
  const next = (timeoutMs: Millis) => runPhase(parts, { ...step, timeoutMs }, rest)
  if (service.leave === undefined) next(step.timeoutMs)
  else service.leave(parts, { ...step, next })
}

/** Sends memberlist's leave message: a dead message about ourselves. */
export function sendLeave(parts: Parts): void {
  if (parts.membership.leaving) return
  const finished = () => {
    if (!parts.exchanges.hasUnsentLeave) leaveEnded(parts, DONE)
  }
  const counted = parts.members.hasPeers
  applyVerdict(parts, parts.membership.leave(parts.now), parts.config.name, {
    how: 'own',
    finished,
  })
  const isOurName = parts.ownNameConflict?.hasName !== true
  for (const address of isOurName ? [...awaitedSeeds(parts), ...firstContacts(parts)] : []) {
    const target = { address, seed: String(address) }
    openPushPull(
      parts,
      { kind: 'push-pull', join: false, target, isLeave: true },
      parts.config.probeTimeoutMs,
    )
  }
  if (parts.rules.leavesQuickly) sendEagerly(parts, 'urgent')
  else if (!counted) leaveEnded(parts, DONE)
}

/** Just after the join, random members may not know this node yet, and would ignore its leave. */
function firstContacts({ config, members, now, rules, seeds }: Parts): readonly Address[] {
  if (!rules.leavesQuickly || !seeds.wereSought) return []
  const others = [...members.rows].filter((row) => row !== members.self && !row.isGone)
  // Gossip reaches both ring neighbours in any case.
  if (others.length <= 2 || others.some(({ metMs }) => now - metMs >= config.probeIntervalMs))
    return []
  const contacts = others.filter(({ isLeaf, seenMs }) => !isLeaf && seenMs !== undefined)
  return contacts.slice(0, FIRST_CONTACTS).map(({ address }) => address)
}

/**
 * Ends the `leave` command when no other member is left, or when the leave message was sent often
 * enough for the remaining ones. Checked after each step: members that leave together would
 * otherwise wait for each other, as in memberlist.
 */
export function endLeaveIfSent(parts: Parts): void {
  const { config, rules, members, outbox } = parts
  if (parts.leaveId === undefined || !rules.leavesQuickly || !parts.membership.leaving) return
  if (parts.exchanges.hasUnsentLeave) return
  const told = outbox.membership.find(config.name)?.transmissions ?? Number.POSITIVE_INFINITY
  const isTold = told >= transmitLimit(config.retransmitMult, members.livingCount + 1)
  if (isTold || !members.hasPeers) leaveEnded(parts, DONE)
}

export function leaveEnded(parts: Parts, outcome: Outcome): void {
  const { leaveId } = parts
  if (leaveId === undefined) return
  parts.leaveId = undefined
  parts.timers.clear('leave')
  done(parts, leaveId, outcome)
}
