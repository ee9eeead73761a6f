// The record of one scheduled job, and how two copies of it merge. The seats of the council keep it beside the claims.
// It has the latest runs, the claims of runs that were cut off, and the next planned times. Time comes in as an argument.
//
// A run is counted, then started, then perhaps lost, then ended. The later state wins a merge, so a runner that was only
// silent corrects the report of its loss. A planned time is *open* until one of its runs finishes, or is given up.
//
// A record drops old runs, and a stale copy must not open their planned times again. So each run has a serial number,
// and a record remembers the highest that it has dropped. That suffices because a record always travels whole: a
// copy that has dropped a run also has every run that was open when that one won its vote.
//
// Starts are on the steady clock and travel as ages, so a wrong wall clock hides no later run. Each transfer makes
// them later, so a merge keeps the earliest copy. A record has no text of an error, since each reader of the cluster sees it.

import type { Millis } from '../../../core/index.ts'
import type { JobRun, MissedRuns } from '../../api/history-api.ts'
import { ASK_MS } from '../base/times.ts'
import { mergedSkips, type Skips } from './skips.ts'

/** One planned time of a scheduled job. */
export interface PlannedRun {
  readonly job: string
  /** Unix time. */
  readonly plannedMs: Millis
  /** The same, unless the scheduler's clock is far from that of the node, as in a virtual cluster. Then the time of the tick. */
  readonly dueMs: Millis
  /** A repeat must wait until no other run of the job is at work. */
  readonly noOverlap: boolean
}

/** `due`: no member could start it in time. `counted`: it is about to begin. `declined`: it never has. */
export type RunResult = JobRun['result'] | 'due' | 'counted' | 'declined'

export interface RunRow extends Omit<PlannedRun, 'job'>, Pick<JobRun, 'member'> {
  readonly result: RunResult
  /** The token of its key, which no other run has; 0 if that is unknown. */
  readonly token: number
  /** Higher than that of all runs that its member has read; 0 for a run that only belongs to the history. */
  readonly serial: number
  /** How often members have been about to begin this planned time, and how often they called `leave()` during its runs. */
  readonly attempt: number
  readonly leaves: number
  /** No member needs to attend to this planned time any more. */
  readonly isOver: boolean
  /** When a member reported its loss in place of a repeat, as Unix time. */
  readonly givenUpMs?: Millis | undefined
  /** What its planned time depends on, if members may differ in that (adapters/once/ticks.ts). */
  readonly basis?: string | undefined
  readonly startMs: Millis
  /** Until its end or its last sign of life. Undefined unless its runner has reported the start, which is an estimate then. */
  readonly forMs: Millis | undefined
  readonly errorType?: string | undefined
}

/** The planned times that no member has attended to yet, as ascending Unix times. The higher version wins a merge. */
export interface Plan {
  readonly version: number
  readonly times: readonly Millis[]
  readonly noOverlap: boolean
}

export interface JobRecord {
  readonly job: string
  /** When the job was first scheduled, and when the record expires. */
  readonly sinceMs: Millis
  readonly untilMs: Millis
  /** It has had runs for two planned times. */
  readonly isRecurring: boolean
  readonly runs: readonly RunRow[]
  /** The highest serial number of a run that it has dropped. */
  readonly dropped: number
  readonly skips?: Skips | undefined
  readonly plan?: Plan | undefined
  readonly missed?: MissedRuns | undefined
}

/** How long a record lasts after its last change, and a cut-off run after its start. It outlasts a month. */
export const RECORD_MS = 35 * 86_400_000
export const ERROR_TYPE = /^[\w.-]{1,64}$/
/** How many of the latest runs a record keeps beside the open ones, and those that a history shows. */
export const RECENT_MAX = 10
export const OPEN_MAX = 100
export const PLAN_TIMES_MAX = 64

export const STATE_BY_RESULT: Readonly<Record<RunResult, number>> = {
  ...{ due: 0, counted: 0, started: 1, lost: 2 },
  ...{ declined: 3, succeeded: 3, failed: 3, interrupted: 3 },
}

/** The job key that decides who runs a planned time. */
export const jobKeyOf = ({ job, plannedMs }: Pick<PlannedRun, 'job' | 'plannedMs'>) =>
  `${job} ${new Date(plannedMs).toISOString()}`

/** The job to which a key belongs, if it is that of a scheduled run. */
export const jobOf = (key: string): string => key.slice(0, Math.max(0, key.lastIndexOf(' ')))

export function emptyRecord(job: string, nowMs: Millis): JobRecord {
  const untilMs = nowMs + RECORD_MS
  return { job, sinceMs: nowMs, untilMs, isRecurring: false, runs: [], dropped: 0 }
}

/** A run that no member has begun. */
export function dueRow(run: Omit<PlannedRun, 'job'>, serial: number, nowMs: Millis): RunRow {
  const { plannedMs, dueMs, noOverlap } = run
  const counts = { token: 0, serial, attempt: 0, leaves: 0 }
  const start = { member: '', startMs: nowMs, forMs: undefined }
  return { plannedMs, dueMs, noOverlap, result: 'due', isOver: false, ...counts, ...start }
}

export const nextSerial = ({ dropped, runs }: JobRecord): number =>
  1 + Math.max(dropped, ...runs.map(({ serial }) => serial))

export function merged(known: JobRecord, news: JobRecord, nowMs: Millis): JobRecord {
  const all = closed(unionOf(survivors(known, news), survivors(news, known)))
  const runs = pruned(all, nowMs)
  const last = lastOf(runs)
  const dropped = all.filter((run) => !runs.includes(run)).map(({ serial }) => serial)
  const hasRecurred = runs.some(({ plannedMs }) => plannedMs !== runs[0]?.plannedMs)
  return {
    job: known.job,
    sinceMs: Math.min(known.sinceMs, news.sinceMs),
    untilMs: Math.max(known.untilMs, news.untilMs),
    isRecurring: known.isRecurring || news.isRecurring || hasRecurred,
    runs,
    dropped: Math.max(known.dropped, news.dropped, ...dropped),
    skips: mergedSkips([known.skips, news.skips], last?.plannedMs),
    plan: laterOf(known.plan, news.plan, (plan) => [plan.version, plan.times[0] ?? 0]),
    missed: laterOf(known.missed, news.missed, (one) => [one.plannedMs, one.count, -one.foundMs]),
  }
}

function laterOf<T>(one: T | undefined, other: T | undefined, rankOf: (value: T) => number[]) {
  if (one === undefined || other === undefined) return one ?? other
  const ranks = rankOf(one)
  const lead = rankOf(other).map((rank, at) => rank - (ranks[at] ?? 0))
  return (lead.find((difference) => difference !== 0) ?? 0) > 0 ? other : one
}

/** Leaves out the unfinished runs that the other copy has dropped. */
function survivors({ runs }: JobRecord, other: JobRecord): readonly RunRow[] {
  if (other.dropped === 0) return runs
  const isKept = (run: RunRow) => other.runs.some((one) => isSameRun(one, run))
  return runs.filter((run) => run.serial > other.dropped || isFinished(run) || isKept(run))
}

function unionOf(known: readonly RunRow[], news: readonly RunRow[]): readonly RunRow[] {
  const all = [...known]
  for (const run of news) {
    const at = all.findIndex((one) => isSameRun(one, run))
    if (at < 0) all.push(run)
    else all[at] = mergedRun(all[at] as RunRow, run)
  }
  return all
}

/** Marks each run of a planned time that is over, since the one that shows this may be dropped first. */
function closed(runs: readonly RunRow[]): readonly RunRow[] {
  const over = new Set(runs.flatMap((run) => (run.isOver || isFinished(run) ? run.plannedMs : [])))
  return runs.map((run) => (over.has(run.plannedMs) ? { ...run, isOver: true } : run))
}

/** Ticks that were skipped have rows too, which must not displace the latest real runs. */
function pruned(runs: readonly RunRow[], nowMs: Millis): readonly RunRow[] {
  const sorted = runs.toSorted((run, other) => run.serial - other.serial || byPlan(run, other))
  const kept = new Set([
    ...shownOf(sorted),
    ...sorted.slice(-RECENT_MAX),
    ...sorted.filter(isShown).slice(-RECENT_MAX),
    ...openOf(sorted, nowMs).slice(-OPEN_MAX),
  ])
  return sorted.filter((run) => kept.has(run))
}

/** The latest attempt of each open planned time. */
export function openOf(runs: readonly RunRow[], nowMs: Millis): readonly RunRow[] {
  const isOpen = ({ isOver, serial, startMs, forMs = 0 }: RunRow) =>
    !isOver && serial > 0 && nowMs < startMs + forMs + RECORD_MS
  const open = runs.filter(isOpen)
  return open.filter((run) => latestAttempt(open, run.plannedMs) === run)
}

export function latestAttempt(runs: readonly RunRow[], plannedMs: Millis): RunRow | undefined {
  const attempts = runs.filter((run) => run.plannedMs === plannedMs)
  return attempts
    .sort((run, other) => run.attempt - other.attempt || run.token - other.token)
    .at(-1)
}

const isFinished = ({ result }: RunRow) => result === 'succeeded' || result === 'failed'
const isEstimated = ({ forMs }: RunRow): boolean => forMs === undefined

/** Whether a history may show this run. */
export const isShown = (run: RunRow): run is RunRow & Pick<JobRun, 'result'> =>
  STATE_BY_RESULT[run.result] > 0 && run.result !== 'declined'

/** A loss is kept apart, because it may turn out to be wrong, and the failure before it counts again then. */
const SHOWN_RESULTS: readonly (readonly RunResult[])[] = [
  ['succeeded'],
  ['failed', 'interrupted'],
  ['lost'],
]
export const SHOWN_MAX = 1 + SHOWN_RESULTS.length

/** The runs that a history shows: the last one, and the last one in each group of `SHOWN_RESULTS`. */
export function shownOf(runs: readonly RunRow[]): readonly RunRow[] {
  const shown = [lastOf(runs), ...SHOWN_RESULTS.map((results) => lastOf(runs, results))]
  return runs.filter((run) => shown.some((one) => one === run))
}

/**
 * The runs of each planned time that only the two records together show as repeated by accident. The member that repeats
 * a cut-off run logs that itself, and counts a further attempt. That is an accident only if both runs reach their end.
 */
export function secondRunsOf(known: JobRecord, news: JobRecord): readonly (readonly RunRow[])[] {
  const all = unionOf(known.runs, news.runs)
  const isNew = (plannedMs: Millis) =>
    hasSecondRun(all, plannedMs) && ![known, news].some(({ runs }) => hasSecondRun(runs, plannedMs))
  const times = [...new Set(news.runs.map(({ plannedMs }) => plannedMs))].filter(isNew)
  return times.map((plannedMs) => begunOf(all, plannedMs))
}

function hasSecondRun(runs: readonly RunRow[], plannedMs: Millis): boolean {
  const begun = begunOf(runs, plannedMs)
  const attempts = new Set(begun.map(({ attempt }) => attempt))
  return begun.filter(isFinished).length > 1 || attempts.size < begun.length
}

const begunOf = (runs: readonly RunRow[], plannedMs: Millis) =>
  runs.filter((run) => run.plannedMs === plannedMs && !isEstimated(run))

/** A member that reports a loss may know neither the token of the run nor its attempt. */
export function isSameRun(one: RunRow, other: RunRow): boolean {
  if (one.plannedMs !== other.plannedMs || one.member !== other.member) return false
  if (one.token > 0 && other.token > 0) return one.token === other.token
  return one.attempt === other.attempt || one.attempt === 0 || other.attempt === 0
}

function mergedRun(known: RunRow, run: RunRow): RunRow {
  const further = STATE_BY_RESULT[run.result] > STATE_BY_RESULT[known.result] ? run : known
  const measured = [known, run].filter((one) => !isEstimated(one))
  const starts = (measured.length > 0 ? measured : [known, run]).map(({ startMs }) => startMs)
  return {
    ...further,
    token: Math.max(known.token, run.token),
    serial: Math.max(known.serial, run.serial),
    attempt: Math.max(known.attempt, run.attempt),
    leaves: Math.max(known.leaves, run.leaves),
    noOverlap: known.noOverlap || run.noOverlap,
    isOver: known.isOver || run.isOver,
    givenUpMs: known.givenUpMs ?? run.givenUpMs,
    basis: known.basis ?? run.basis,
    startMs: Math.min(...starts),
    forMs: measured.length > 0 ? Math.max(...measured.map((one) => one.forMs ?? 0)) : undefined,
  }
}

/**
 * The run that began last. Starts are only exact to a transfer, so the plan decides among those that close to the latest.
 * Comparing pairs in that way would not do: three close runs could beat each other in a circle.
 */
export function lastOf(runs: readonly RunRow[], results?: readonly RunResult[]) {
  const matching = runs.filter(isShown).filter(({ result }) => results?.includes(result) ?? true)
  const latest = matching.filter((run) => !matching.some((one) => supersedes(one, run)))
  // Attempts and tokens disagree after a split brain, and may then supersede all runs.
  const candidates = latest.length > 0 ? latest : matching
  const latestMs = Math.max(...candidates.map(({ startMs }) => startMs))
  const close = candidates.filter(({ startMs }) => latestMs - startMs < ASK_MS)
  return close.sort(byPlan).at(-1)
}

/** A repeat began after the attempt before it, whatever an estimated or delayed start says. */
function supersedes(repeat: RunRow, run: RunRow): boolean {
  if (repeat.plannedMs !== run.plannedMs) return false
  if (repeat.token > 0 && run.token > 0) return repeat.token > run.token
  return repeat.attempt > run.attempt && (isEstimated(repeat) || isEstimated(run))
}

/** An order that is the same on all members, since no transfer changes these fields. */
function byPlan(run: RunRow, other: RunRow): number {
  const byMember = Number(run.member > other.member) - Number(run.member < other.member)
  return run.plannedMs - other.plannedMs || run.attempt - other.attempt || byMember
}
