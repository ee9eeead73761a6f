// Sends accusations to the accused themselves, so that they can answer at once instead of when
// gossip happens to reach them.

import type { Address } from '../../base/address.ts'
import { encodeMessage } from '../../wire/messages.ts'
import type { Parts } from '../port/parts.ts'
import type { Member } from '../swim/member.ts'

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
 * budget.
 */
export function notifyAccused(
  parts: Parts,
  member: Member,
  { isTold }: { readonly isTold: boolean },
): void {
  const { config, now, budgets } = parts
  if (config.strict) return
  const heardMs = member.seenMs ?? Number.NEGATIVE_INFINITY
  const isHeard = now - heardMs <= HEARD_INTERVALS * config.probeIntervalMs
  if (isHeard || (!isTold && budgets.answers.spend(now)))
    sendIncarnation(parts, member, member.address)
}
