// Moves back the time since which a run is absent, so that its leases are freed sooner.

import { EMPTY } from '../base/bytes.ts'
import { wallMs } from '../kernel/port/parts.ts'
import { register } from '../state/lattices/register.ts'
import type { LeaseRun } from '../state/leases.ts'
import { isAbsent, leasesKeptMs, REPORTS } from './leases.ts'
import { reactToLeases, updateLeases } from './reactions.ts'
import type { LocalParts } from './state-parts.ts'

type Uses = 'held' | 'own' | 'time' | 'gc' | 'push' | 'sync' | 'stats'

/** Leases from disk wait at least this long for their member. */
const RESTORED_MS = 3_600_000

/** Gives up the leases of a member that an operator has removed. */
export function giveUpLeases(parts: LocalParts<Uses>, name: string): void {
  for (const run of parts.state.leases.runsOf(name)) {
    reactToLeases(parts, [[run, run.hidden ?? 'failed']])
    backdate(parts, run, Number.POSITIVE_INFINITY)
  }
}

/** Dates the runs from disk by their last lease. Otherwise each restart of all members would start their day anew. */
export function dateRestoredLeases(parts: LocalParts<Uses>): void {
  const { leases, slots } = parts.state
  const stampMs = (key: string) => register.stampOf(slots.find(key)?.joined ?? EMPTY)?.ms ?? 0
  for (const run of leases.runs) {
    const writtenMs = [...run.slotKeys].reduce((latest, key) => Math.max(latest, stampMs(key)), 0)
    const keptMs = leasesKeptMs(parts)
    if (wallMs(parts) - writtenMs > keptMs) backdate(parts, run, keptMs - RESTORED_MS)
  }
}

/** Sets how long an absent run has been so. The neighbours then get a report. */
export function backdate(parts: LocalParts<Uses>, run: LeaseRun, absentMs: number): void {
  if (!isAbsent(run)) return
  run.hiddenMs = parts.now - absentMs
  run.reportsLeft = REPORTS
  updateLeases(parts, run.name)
}
