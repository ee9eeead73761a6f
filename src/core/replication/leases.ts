// Hides and shows leases: keys of shared maps that readers see only while the run that set them lives.
// Each node decides by its own member table. It hides the leases of a member some time after a failure, and
// at once after a leave or a restart. When a member returns, it must first confirm that it is the same run.

import { DEPARTED_KEPT_MS } from '../departed.ts'
import { notify, wallMs } from '../parts.ts'
import type { Feed } from '../state/feed-index.ts'
import { leaseHolder, slotPlace, withoutLease } from '../state/lattices/index.ts'
import type { Hidden, LeaseRun } from '../state/leases.ts'
import type { SlotRow } from '../state/slots.ts'
import type { SharedChange } from '../state-io.ts'
import type { StateSync } from '../wire/state-messages.ts'
import { keepMs } from './partners.ts'
import type { StateParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

/** Notes which run a key is bound to, if it is a lease. */
export function bindLease(parts: StateParts, { lattice, slotKey, joined }: SlotRow): void {
  const isRegister = lattice === 'register' && joined !== undefined
  const holder = isRegister ? leaseHolder(joined) : undefined
  const run = parts.state.leases.bind(slotKey, holder, parts.now)
  if (run === undefined) return
  run.hidden = whyHidden(parts, run)
  expectTask(parts, 'leases', parts.state.leases.due.next)
}

/** Shows or hides the leases of a member that has joined, failed or left. */
export function updateLeases(parts: StateParts, name: string): void {
  for (const run of parts.state.leases.runsOf(name)) show(parts, run, whyHidden(parts, run))
  expectTask(parts, 'leases', parts.state.leases.due.next)
}

/** Hides the leases of earlier runs once a feed of a later run arrives. */
export function endOldLeases(parts: StateParts, { name, generation }: Feed): void {
  const runs = parts.state.leases.runsOf(name)
  if (runs.some((run) => run.generation < generation)) updateLeases(parts, name)
}

/** A member has sent its present generation. */
export function noteGeneration(parts: StateParts, name: string, sync: StateSync): void {
  const { generation } = sync.acknowledged.written
  for (const run of parts.state.leases.runsOf(name)) {
    if (run.hidden !== 'returned' || run.askedSalt !== sync.salt) continue
    show(parts, run, run.generation === generation ? undefined : 'restarted')
  }
}

/** Whether a key is a lease that will never be shown again. */
export function isEndedLease(parts: StateParts, { slotKey }: SlotRow): boolean {
  const run = parts.state.leases.runOf(slotKey)
  if (run?.hidden === 'unknown') return parts.now >= keptUntilMs(parts, run)
  return run?.hidden === 'restarted' || run?.hidden === 'left'
}

/** An unknown member may be one that others remember as failed, and that returns. */
function keptUntilMs(parts: StateParts, { hiddenMs }: LeaseRun): number {
  return hiddenMs + Math.max(keepMs(parts), DEPARTED_KEPT_MS)
}

/** The value of a slot after its run has ended: a lease becomes a deletion. */
export function withoutEndedLease(key: string, value: Uint8Array): Uint8Array {
  return slotPlace(key)?.lattice === 'register' ? withoutLease(value) : value
}

// ---- deciding -------------------------------------------------------------------------------

/** Why the leases of a run are hidden, or undefined. Sets the time of the next decision. */
function whyHidden(parts: StateParts, run: LeaseRun): Hidden | undefined {
  const { state, members, departed, config, now } = parts
  const { name, hidden } = run
  if (hidden === 'restarted') return hidden
  if (isRunOver(parts, run)) return 'restarted'
  if (name === config.name) return undefined
  const row = members.find(name) ?? departed.find(name)
  if (hidden === undefined) run.hiddenMs = now
  if (row === undefined) {
    const untilMs = keptUntilMs(parts, run)
    if (now < untilMs && Number.isFinite(untilMs)) state.leases.due.set(name, untilMs, name)
    return 'unknown'
  }
  if (row.status === 'left') return 'left'
  if (row.status === 'dead') {
    const untilMs = row.sinceMs + config.stateDeadVisibleMs
    if (hidden !== undefined || now >= untilMs) return 'failed'
    state.leases.due.set(name, untilMs, name)
    return undefined
  }
  if (hidden === undefined) return undefined
  state.leases.due.set(name, now, name)
  return 'returned'
}

function isRunOver({ state, config }: StateParts, { name, generation }: LeaseRun): boolean {
  const { store, shared } = state
  const newest = store.feedsOf(name).at(-1)?.generation ?? 0
  if (newest > generation) return true
  return name === config.name && shared?.feed.generation !== generation
}

// ---- reporting ------------------------------------------------------------------------------

function show(parts: StateParts, run: LeaseRun, hidden: Hidden | undefined): void {
  const isSame = (run.hidden === undefined) === (hidden === undefined)
  run.hidden = hidden
  const { slots, leases } = parts.state
  // A lease of an ended run can be forgotten like a deletion.
  if (hidden !== undefined) for (const key of run.slotKeys) slots.unsettle(key, parts.now)
  if (isSame) return
  leases.changedMs = parts.now
  const changes: SharedChange[] = []
  for (const slotKey of run.slotKeys) {
    const row = slots.find(slotKey)
    if (row?.joined === undefined) continue
    const { lattice, map, key, joined, rules } = row
    // Its expiry was reported already.
    if (rules.isTombstone(joined, wallMs(parts))) continue
    changes.push({ kind: hidden === undefined ? 'set' : 'expire', lattice, map, key, joined })
  }
  if (changes.length === 0) return
  const counter = hidden === undefined ? 'state_leases_shown_total' : 'state_leases_hidden_total'
  parts.counters.add(counter, changes.length)
  notify(parts, { kind: 'shared', changes })
}
