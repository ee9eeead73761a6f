// Records reports that another address has our own name, until own-name.ts has decided whether that
// is an earlier run of this node or another node with the same name.

import type { Address } from '../../base/address.ts'
import type { Parts } from '../port/parts.ts'
import { addObstacle, removeObstacle } from '../port/readiness-blockers.ts'
import { OwnNameConflict, type OwnNameReport } from '../swim/own-name-conflict.ts'

/** After a decision, late copies of the same reports are ignored for this long. */
const SETTLED_MS = 10_000

/**
 * Handles a report that another address has our name. `from` is the member that has it so, or '' if
 * we do not know its name yet.
 */
export function takeOwnNameReport(
  parts: Parts,
  report: OwnNameReport,
  from: string | undefined,
): void {
  const { members, timers, now } = parts
  if (isSettled(parts, report) || parts.membership.leaving) return
  if (parts.ownNameConflict === undefined || parts.ownNameConflict.settledMs !== undefined) {
    parts.ownNameConflict = new OwnNameConflict(report)
    timers.set('own-name-conflict', now, { kind: 'own-name-conflict' })
  }
  parts.ownNameConflict.follow(report)
  noteHolder(parts, parts.ownNameConflict.address)
  if (from !== undefined && from !== members.self.name)
    parts.ownNameConflict.takeReport(from, false)
}

/** Adds the obstacle because of which `ready()` waits and names the other address. */
function noteHolder(parts: Parts, holder: Address): void {
  const noted = parts.obstacles.get('name-taken')
  if (noted?.kind === 'name-taken' && noted.holder.equals(holder)) return
  addObstacle(parts, { kind: 'name-taken', holder })
}

function isSettled(
  { ownNameConflict, members, now }: Parts,
  { incarnation }: OwnNameReport,
): boolean {
  if (ownNameConflict?.settledMs === undefined) return false
  return now - ownNameConflict.settledMs < SETTLED_MS && incarnation < members.self.incarnation
}

/** Records that a member has our name at our own address. */
export function noteNameIsOurs(parts: Parts, from: string | undefined): void {
  if (!parts.rules.checksNames) removeObstacle(parts, 'name-taken')
  if (from === undefined || from === '' || from === parts.members.self.name) return
  parts.ownNameConflict?.takeReport(from, true)
}

/**
 * Handles a leave message under our name that we did not send: the other node has given the name
 * up.
 */
export function takeOwnNameLeave({ ownNameConflict, timers, now }: Parts): void {
  if (ownNameConflict?.hasName !== true) return
  ownNameConflict.hasName = false
  timers.set('own-name-conflict', now, { kind: 'own-name-conflict' })
}
