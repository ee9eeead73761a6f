// Asks members that have returned for their generation. Only then are their leases shown again, as another
// process may have taken the name.

import { askForAcknowledgement, compareWith } from './anti-entropy.ts'
import { findPartner } from './partners.ts'
import { reactToLeases, updateLeases } from './reactions.ts'
import type { Group } from './replication-state.ts'
import type { PacketParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

type Uses = Exclude<Group, 'ring'>

/** Time until the next question without an answer. */
const ASK_EVERY_MS = 1000
/** Time for other members to bring the feeds of a member that this node cannot ask. */
const RELAYED_MS = 3000

/** Decides about the leases that are due, and asks members that have returned. */
export function leaseTick(parts: PacketParts<Uses>): void {
  const { leases } = parts.state
  for (const name of leases.due.takeAll(parts.now)) {
    updateLeases(parts, name)
    askIfReturned(parts, name)
  }
  expectTask(parts, 'leases', leases.due.next)
}

function askIfReturned(parts: PacketParts<Uses>, name: string): void {
  const { leases } = parts.state
  const returned = leases.runsOf(name).filter(({ hidden }) => hidden === 'returned')
  if (returned.length === 0) return
  leases.due.clear(name)
  const member = findPartner(parts, name)
  if (member === undefined) return
  leases.due.set(name, parts.now + ASK_EVERY_MS, name)
  if (!parts.members.canReach(member)) {
    if (parts.now < member.aliveSinceMs + RELAYED_MS) return
    return reactToLeases(
      parts,
      returned.map((run) => [run, undefined]),
    )
  }
  if (returned.every((run) => run.awaitedVersion !== undefined))
    return void compareWith(parts, member)
  parts.counters.add('state_lease_questions_total')
  // A repeated question keeps its salt, since the answer may take longer than the time between two.
  const isRepeated = returned.every(({ askedSalt }) => askedSalt !== undefined)
  const salt = askForAcknowledgement(parts, member, isRepeated ? returned[0]?.askedSalt : undefined)
  for (const run of returned) run.askedSalt = salt
}
