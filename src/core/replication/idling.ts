// Lets the periodic tasks of state share the wake-up of the probe while no comparison finds a difference.
// The comparison then also shares the packets of the ping and its ack.

import type { Member } from '../kernel/swim/member.ts'
import { findPartner } from './partners.ts'
import type { StateTask } from './replication-state.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

/** A node idles after so many intervals without a difference. */
const CALM_INTERVALS = 3

function isIdle({ config, now, state }: StateFacts<'sync'>): boolean {
  const every = config.stateSyncIntervalMs
  return every === config.probeIntervalMs && now - state.differedMs > CALM_INTERVALS * every
}

/** Moves a task that has just been set to the nearest probe, unless it is urgent. */
export function moveToProbe(parts: LocalParts<'sync'>, task: StateTask): void {
  const { config, now, timers } = parts
  const [dueMs, probeMs] = [timers.dueAt(`state:${task}`), timers.dueAt('probe-tick')]
  const every = config.probeIntervalMs
  if (dueMs === undefined || probeMs === undefined || !isIdle(parts)) return
  const atMs = probeMs + Math.round((dueMs - probeMs) / every) * every
  if (Math.min(dueMs, atMs) < now + every / 2) return
  timers.clear(`state:${task}`)
  expectTask(parts, task, atMs)
}

/** Whether the probe is due in this step, and has not run yet. */
export function isBeforeProbe(parts: LocalParts<'sync'>): boolean {
  return isIdle(parts) && (parts.timers.dueAt('probe-tick') ?? Number.NaN) <= parts.now
}

/** The partner that this step pings. Probes also visit each member once, in a shuffled order. */
export function pingedPartner(parts: StateFacts<'sync'>): Member | undefined {
  const pinged = isIdle(parts) ? parts.outbox.addressee : undefined
  return pinged && findPartner(parts, pinged.name)
}
