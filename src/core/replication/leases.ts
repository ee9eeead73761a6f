// Decides about leases: keys of shared maps that readers see only while the run that set them lives.
// Each node decides by its own member table. reactions.ts applies the verdicts, and lease-reports.ts
// has the messages.
//
// The leases of a run are shown, or hidden: some time after a failure, and at once after a crash or a
// leave, or if the member is unknown. When it is back, they stay hidden as `returned`. Another
// generation makes them `restarted`, which is final.
//
// A returned member must confirm its generation, since another process may have taken the name. Its
// writes up to that answer must be here as well, or leases that it ended meanwhile would reappear.
// Only a member that this node cannot reach is believed without an answer, after a wait.
//
// A run that is new to this node must be confirmed too if it comes from a disk, or from a member that
// hides it. A living member of its name may be the next process, whose feed is not here yet.

import { DEPARTED_KEPT_MS } from '../kernel/tables/departed.ts'
import type { Feed } from '../state/feed-index.ts'
import { leaseHolder, slotPlace, withoutLease } from '../state/lattices/index.ts'
import type { Actor } from '../state/lattices/lattice.ts'
import type { Hidden, LeaseRun } from '../state/leases.ts'
import type { SlotRow } from '../state/slots.ts'
import type { StateSync } from '../wire/state-messages.ts'
import { keepMs } from './partners.ts'
import type { StateFacts } from './state-parts.ts'

/** A new age of a run goes to the neighbours so often, since packets may be lost. */
export const REPORTS = 3

/** The leases of a run, and why they are to be hidden; undefined if readers are to see them. */
export type LeaseVerdict = readonly [run: LeaseRun, hidden: Hidden | undefined]

/** Notes which run a key is bound to, if it is a lease. Returns whether it is the first of its run. */
export function bindLease(
  parts: StateFacts<'held' | 'own'>,
  { lattice, slotKey, joined }: SlotRow,
  isUnconfirmed: boolean,
): boolean {
  const isRegister = lattice === 'register' && joined !== undefined
  const holder = isRegister ? leaseHolder(joined) : undefined
  const run = parts.state.leases.bind(slotKey, holder, parts.now)
  if (run !== undefined) {
    if (isUnconfirmed) run.hidden = 'returned'
    run.hidden = whyHidden(parts, run)
    run.wasShown = run.hidden === undefined
    run.reportsLeft = run.wasShown ? 0 : REPORTS
  }
  return run !== undefined
}

/** Judges the leases of a member that has joined, failed, left or restarted. */
export function judgeLeases(
  parts: StateFacts<'held' | 'own'>,
  name: string,
): readonly LeaseVerdict[] {
  return parts.state.leases.runsOf(name).map((run) => [run, whyHidden(parts, run)])
}

/** Whether this feed ends leases of an earlier run of its writer. */
export function endsOlderLeases(
  { state }: StateFacts<'held'>,
  { name, generation }: Feed,
): boolean {
  const runs = state.leases.runsOf(name)
  return runs.some((run) => run.generation < generation && run.hidden !== 'restarted')
}

/** Whether the leases of a returned member have waited for the writes that this feed has now. */
export function hasCaughtUp({ state }: StateFacts<'held'>, run: Actor): boolean {
  const version = state.leases.find(run)?.awaitedVersion
  return version !== undefined && state.store.seen(run.name, run.generation) >= version
}

/** Judges the leases of a returned member that has answered with its present generation. */
export function judgeAnswer(
  parts: StateFacts<'held' | 'own'>,
  name: string,
  sync: StateSync,
): LeaseVerdict[] {
  const { generation, base } = sync.acknowledged.written
  const isAsked = (run: LeaseRun) => run.hidden === 'returned' && run.askedSalt === sync.salt
  const runs = parts.state.leases.runsOf(name).filter(isAsked)
  for (const run of runs) run.awaitedVersion ??= base
  return runs.map((run) => [
    run,
    run.generation === generation ? whyHidden(parts, run) : 'restarted',
  ])
}

/** Whether a key is a lease that will never be shown again. */
export function isEndedLease(parts: StateFacts<'held'>, { slotKey }: SlotRow): boolean {
  const run = parts.state.leases.runOf(slotKey)
  return run !== undefined && (isOverdue(parts, run) || isOver(run))
}

/** Whether a run is known to have ended. */
export function isOver({ hidden }: LeaseRun): boolean {
  return hidden === 'restarted' || hidden === 'left'
}

/** Whether the member of a run is not here, or is another process now. */
export function isAbsent({ hidden }: LeaseRun): boolean {
  return hidden !== undefined && hidden !== 'returned'
}

/** Whether a run has been absent for too long, or was given up. */
export function isOverdue(parts: StateFacts, run: LeaseRun): boolean {
  return isAbsent(run) && parts.now - run.hiddenMs >= leasesKeptMs(parts)
}

/** How long the leases of an absent member wait for its return. */
export function leasesKeptMs(parts: StateFacts): number {
  return Math.max(keepMs(parts), DEPARTED_KEPT_MS)
}

/** The value of a slot after its run has ended: a lease becomes a deletion. */
export function withoutEndedLease(key: string, value: Uint8Array): Uint8Array {
  return slotPlace(key)?.lattice === 'register' ? withoutLease(value) : value
}

/** Why the leases of a run are hidden, or undefined. Sets the time of the next decision. */
function whyHidden(parts: StateFacts<'held' | 'own'>, run: LeaseRun): Hidden | undefined {
  const { state, members, departed, config, now } = parts
  const { name, hidden } = run
  if (hidden === 'restarted') return hidden
  if (!isAbsent(run)) run.hiddenMs = now
  if (isRunOver(parts, run)) return 'restarted'
  if (name === config.name) return undefined
  const row = members.find(name) ?? departed.find(name)
  if (row === undefined) return awaitEnd(parts, run, 'unknown')
  if (row.status === 'left') return 'left'
  if (row.status === 'dead') {
    const untilMs = row.sinceMs + (row.hasCrashed === true ? 0 : config.stateDeadVisibleMs)
    if (hidden !== undefined || now >= untilMs) return awaitEnd(parts, run, 'failed')
    state.leases.due.set(name, untilMs, name)
    return undefined
  }
  if (hidden === undefined || hasCaughtUp(parts, run)) return undefined
  state.leases.due.set(name, now, name)
  return 'returned'
}

function awaitEnd(parts: StateFacts<'held'>, { name, hiddenMs }: LeaseRun, hidden: Hidden): Hidden {
  const untilMs = hiddenMs + leasesKeptMs(parts)
  if (parts.now < untilMs && Number.isFinite(untilMs))
    parts.state.leases.due.set(name, untilMs, name)
  return hidden
}

function isRunOver(
  { state, config }: StateFacts<'held' | 'own'>,
  { name, generation }: LeaseRun,
): boolean {
  const { store, shared } = state
  const newest = store.feedsOf(name).at(-1)?.generation ?? 0
  if (newest > generation) return true
  return name === config.name && shared?.feed.generation !== generation
}
