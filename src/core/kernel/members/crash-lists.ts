// Gossips the reports of proven crashes. A single report is a dead message with a witness. In a flood, a
// node gathers them in a list, so that one packet carries about a hundred.

import { encodeMessage } from '../../wire/messages.ts'
import { encodeWitnessMessage, listedBytes } from '../../wire/witness-messages.ts'
import type { Parts } from '../port/parts.ts'
import { limitsNews, scheduleNews } from '../port/rumors.ts'
import { type Member, ringPositionOf } from '../swim/member.ts'
import type { CrashReport } from '../swim/suspicion.ts'
import { queueRumor } from './refuting.ts'
import { postponeComparison } from './table-comparison.ts'

/** Leaves room in the packet for the head of the list, and for a refutation. */
const SPARE_BYTES = 100
/** The pings of other members and an urgent refutation fit into this part of a probe interval. */
const REFUTE_SHARE = 0.5

/** How long a listed member has to refute. */
export function refutationMs({ awareness, config, now }: Parts): number {
  return REFUTE_SHARE * config.probeIntervalMs + awareness.answerLagMs(now)
}

/** Counts a new report, and returns whether it belongs to a flood. Other programs cannot read a list. */
export function isFlood(parts: Parts): boolean {
  const { crashFlood, members, now } = parts
  return limitsNews(parts) && crashFlood.count(now) && members.plainCount === 0
}

/** Gossips a report before the verdict, so that all members judge it at the same time. */
export function spreadReport(parts: Parts, member: Member, report: CrashReport, inList: boolean) {
  if (!parts.membership.noteCrashReport(member)) return
  if (inList) list(parts, member, report)
  else queueRumor(parts, member.name, encodeMessage({ kind: 'dead', ...report }))
}

function list(parts: Parts, member: Member, { from, incarnation }: CrashReport): void {
  const { crashFlood, outbox, timers, now } = parts
  const crash = { position: member.ringPosition, incarnation, accuser: ringPositionOf(from) }
  const isFull = crashFlood.bytes + listedBytes(crash) > outbox.payloadRoom - SPARE_BYTES
  if (isFull && timers.has('crash-list')) gossipList(parts)
  if (isFull || crashFlood.rumor?.done === true) crashFlood.beginList()
  crashFlood.add(member, crash)
  // A suspicion of the member is no news any more.
  const older = outbox.membership.find(member.name)
  if (older !== undefined) outbox.membership.remove(older)
  if (!timers.has('crash-list')) timers.set('crash-list', now, { kind: 'crash-list' })
}

/** Queues the list in place of its shorter form. */
export function gossipList(parts: Parts): void {
  const { config, crashFlood, members, now, outbox } = parts
  const payload = encodeWitnessMessage({ kind: 'list', crashes: [...crashFlood.listed.values()] })
  if (crashFlood.rumor !== undefined) outbox.membership.remove(crashFlood.rumor)
  const message = encodeMessage({ kind: 'user', payload })
  crashFlood.rumor = outbox.membership.add(message, { exclusive: true })
  scheduleNews(parts, 'calm', 'tick')
  // Tables differ until the slowest member has reached its verdicts. But a leaf that has lost its neighbours
  // gets the news only by a comparison.
  if (members.innerCount < members.livingCount) return
  postponeComparison(parts, now + config.probeIntervalMs + 2 * refutationMs(parts))
}
