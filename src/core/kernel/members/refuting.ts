// Refutes accusations of this node, and queues rumors about members. Also sends accusations of other
// members to the accused, so that they can refute before gossip reaches them.
//
// A refutation has a higher incarnation than its accusation, up to the ceiling, so it wins in
// whichever order the two arrive. A flood of accusations must not become a flood of rumors, so
// refutations have a budget. Beyond it, only the highest accusation waits for an answer.

import type { Address } from '../../base/address.ts'
import { encodeMessage } from '../../wire/messages.ts'
import { log, type Parts } from '../port/parts.ts'
import { trace } from '../port/removing.ts'
import {
  type Fallback,
  gossipToLastContacts,
  scheduleEager,
  scheduleNews,
  type Urgency,
} from '../port/rumors.ts'
import { aliveMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import type { Accusation } from '../swim/statements.ts'
import { scheduleComparison } from './table-comparison.ts'

/** Refutes an accusation of this node with a higher incarnation, at most ten times a second. */
export function refute(parts: Parts, incarnation: number, by: string): void {
  const accused = Math.max(parts.unanswered?.incarnation ?? 0, incarnation)
  if (parts.rules.limitsAnswers && !parts.budgets.refutations.spend(parts.now)) {
    parts.unanswered = { incarnation: accused, by }
    parts.timers.set('refute', parts.budgets.refutations.nextAt(parts.now), { kind: 'refute' })
    return
  }
  parts.unanswered = undefined
  parts.refutedMs = parts.now
  const { self } = parts.members
  parts.awareness.add(1)
  parts.counters.add('refutations_total')
  if (!parts.membership.refute(accused)) {
    parts.counters.add('incarnation_ceiling_total')
    log(
      parts,
      'error',
      'ceiling',
      'suspected at the highest incarnation, which cannot be refuted; restart with another name',
      { by },
    )
    return
  }
  log(parts, 'info', 'refuted', refutationText(parts), { by, accused })
  queueRumor(parts, self.name, encodeMessage(aliveMessage(self)))
  gossipToLastContacts(parts)
  scheduleComparison(parts)
  trace(parts, self, 'alive', `refute ${accused}`)
}

/**
 * Answers a member that still accuses an earlier incarnation of this node when the refutation has had
 * time to spread. Only a push/pull would correct it otherwise, and that needs TCP.
 */
export function repeatRefutation(
  parts: Parts,
  accusation: Accusation,
  sender: Member | undefined,
): void {
  const { budgets, config, members, membership, now, outbox, rules } = parts
  const { self } = members
  const isRefuted = accusation.node === self.name && accusation.incarnation < self.incarnation
  if (!isRefuted || !rules.tellsAccused || sender?.name !== accusation.from) return
  if (membership.leaving || parts.ownNameConflict !== undefined) return
  if (now >= parts.refutedMs + config.probeIntervalMs && budgets.answers.spend(now))
    outbox.sendAlone(sender, [encodeMessage(aliveMessage(self))])
}

/** Just after the join, an accusation is about the previous process of this name. */
function refutationText({ config, members, now }: Parts): string {
  const isNew = (row: Member) => row === members.self || now - row.metMs < config.probeTimeoutMs
  return [...members.rows].every(isNew)
    ? 'rejoined after a restart: this process replaces an earlier one of the same name'
    : 'refuted a suspicion of this node'
}

/**
 * Sends a member the incarnation that we have for it, or for an earlier run of it. The member
 * refutes with a higher one, so that outdated messages cannot harm it any more.
 */
export function sendIncarnation(parts: Parts, { name, incarnation }: Member, to: Address): void {
  const from = parts.members.self.name
  parts.outbox.send(to, encodeMessage({ kind: 'suspect', incarnation, node: name, from }))
}

/**
 * Only members that received something from the accused within this many probe intervals tell it.
 */
const HEARD_INTERVALS = 3

/**
 * Sends an accusation to the accused itself if we have received something from it recently. A
 * member that is partly cut off may miss the rumor, and would not refute in time. A suspicion from
 * a push/pull is not passed on as a rumor, so the accused then gets it in any case, within a
 * budget. A member that acks late is slow and not cut off, so further packets would only delay it.
 */
export function notifyAccused(
  parts: Parts,
  member: Member,
  { isTold }: { readonly isTold: boolean },
): void {
  const { config, rules, now, budgets } = parts
  if (!rules.tellsAccused) return
  const heardMs = member.seenMs ?? Number.NEGATIVE_INFINITY
  const recentMs = HEARD_INTERVALS * config.probeIntervalMs
  const isSlow = now - parts.members.detours.lateAckMs(member.name) <= recentMs
  const isHeard = now - heardMs <= recentMs && !isSlow
  if (isHeard || (!isTold && budgets.answers.spend(now)))
    sendIncarnation(parts, member, member.address)
}

interface RumorSettings {
  readonly urgency?: Urgency
  /** Without one, the rumor is exempt from the budget for news about members. */
  readonly fallback?: Fallback | undefined
  readonly finished?: (() => void) | undefined
}

/** Queues a rumor about a member in place of the previous one. */
export function queueRumor(
  parts: Parts,
  name: string,
  message: Uint8Array,
  { urgency = 'urgent', fallback, finished }: RumorSettings = {},
): void {
  // Another node holds our name: members would take this message as news about that node.
  if (parts.ownNameConflict?.hasName === true && name === parts.members.self.name)
    return finished?.()
  // A leaf knows of other leaves only through the members that it would send this to.
  const { self } = parts.members
  if (self.isLeaf && name !== self.name && parts.members.find(name)?.isLeaf === true) return
  parts.outbox.membership.add(message, { name, finished, repaired: urgency === 'calm' })
  if (fallback === undefined) scheduleEager(parts, urgency)
  else scheduleNews(parts, urgency, fallback)
}
