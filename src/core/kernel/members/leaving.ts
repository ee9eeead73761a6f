// Leaves the cluster: hands over state, sends the leave intent beside Serf, then memberlist's leave
// message. Answers the `leave` command when that was sent often enough or the time is over.

import type { CommandId, Millis, Outcome } from '../../contract/io.ts'
import { handOverThen } from '../../replication/handing-over.ts'
import { sendLeaveIntent } from '../../serf/own-intents.ts'
import { done, type Parts } from '../port/parts.ts'
import { sendEagerly } from '../port/rumors.ts'
import { transmitLimit } from '../tables/transmit-queue.ts'
import { applyVerdict } from './verdicts.ts'

const DONE: Outcome = { kind: 'ok' }

/** Starts to leave, by handing over state. */
export function leave(parts: Parts, timeoutMs: number, id: CommandId): void {
  parts.leaveId = id
  parts.timers.set('leave', parts.now + timeoutMs, { kind: 'leave', id })
  const untilMs = parts.now + timeoutMs
  handOverThen(parts, timeoutMs, () => announceLeave(parts, untilMs - parts.now))
}

function announceLeave(parts: Parts, timeoutMs: Millis): void {
  if (parts.membership.leaving) return
  if (parts.config.application === 'serf' && parts.members.hasPeers) {
    sendLeaveIntent(parts)
    // Serf passes an intent on at its own ticks. A member that is gone before that counts as
    // failed.
    const head = Math.min(timeoutMs / 2, INTENT_TICKS * parts.config.gossipIntervalMs)
    return parts.timers.set('leave-intent', parts.now + head, { kind: 'leave-intent' })
  }
  sendLeave(parts)
}

const INTENT_TICKS = 3

/** Sends memberlist's leave message: a dead message about ourselves. */
export function sendLeave(parts: Parts): void {
  parts.timers.clear('leave-intent')
  if (parts.membership.leaving) return
  const finished = () => leaveEnded(parts, DONE)
  const counted = parts.members.hasPeers
  applyVerdict(parts, parts.membership.leave(parts.now), parts.config.name, {
    how: 'own',
    finished,
  })
  if (!parts.config.strict) sendEagerly(parts, 'urgent')
  else if (!counted) leaveEnded(parts, DONE)
}

/**
 * Ends the `leave` command when no other member is left, or when the leave message was sent often
 * enough for the remaining ones. Checked after each step: members that leave together would
 * otherwise wait for each other, as in memberlist.
 */
export function endLeaveIfSent(parts: Parts): void {
  const { config, members, outbox } = parts
  if (parts.leaveId === undefined || config.strict || !parts.membership.leaving) return
  const told = outbox.membership.find(config.name)?.transmissions ?? 0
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
