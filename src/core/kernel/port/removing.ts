// Deletes all records of a dead or left member, in the kernel and in its services. That happens after
// a day, or when an operator asks for it.

import type { Outcome } from '../../contract/io.ts'
import type { MemberView, Status } from '../../contract/member-view.ts'
import type { Member } from '../swim/member.ts'
import { notify, type Port, tellServices } from './parts.ts'
import { viewOf } from './views.ts'

/** Outcome `ok`, `alive` if it is not gone, or `unknown`. */
export function remove(parts: Port, name: string): Outcome {
  const row = parts.members.find(name)
  if (row !== undefined && !row.isGone) return { kind: 'alive' }
  const view = row === undefined ? parts.departed.find(name) : viewOf(row)
  // Services may keep the data of a member longer than the kernel keeps its record.
  const holding = parts.services.filter((service) => service.remove?.(parts, name))
  if (holding.length === 0 && view === undefined) return { kind: 'unknown' }
  if (row !== undefined) {
    parts.members.remove(row)
    trace(parts, row, row.status, 'removed', 'forgotten')
  }
  parts.departed.remove(name)
  parts.departed.forgetMoves(name)
  if (view !== undefined) announceForgotten(parts, view)
  return { kind: 'ok' }
}

/** Adds a dead or left member to the longer records, after the member table has removed its row. */
export function recordDeparted(parts: Port, member: Member): void {
  trace(parts, member, member.status, 'forgotten', 'forgotten')
  if (!member.known) return
  const crowdedOut = parts.departed.add(viewOf(member), member.aliveSinceMs)
  if (crowdedOut !== undefined) announceForgotten(parts, crowdedOut)
}

/** Deletes the last records of a dead or left member, and emits the `forget` event. */
export function announceForgotten(parts: Port, view: MemberView): void {
  parts.evidenceLog.close(view.name)
  tellServices(parts, { kind: 'member-forgotten', name: view.name })
  notify(parts, { kind: 'member', change: 'forget', member: view, rejoin: false, evidence: [] })
}

/** Reports a change of status to the checkers, if `trace` is on. */
export function trace(
  parts: Port,
  member: Member,
  from: Status | 'unknown',
  cause: string,
  to: Status | 'forgotten' = member.status,
): void {
  if (!parts.config.trace) return
  const { incarnation, name: subject } = member
  notify(parts, { kind: 'transition', subject, from, to, incarnation, cause })
}
