// The record of one scheduled job: its latest runs, and how two copies of it merge. Time comes in as an argument.
//
// A run is started, then perhaps lost, then ended. Invariant: a later state wins a merge, so a runner that was only
// silent corrects the report of its loss. That needs the end to be remembered until the two meet, as after a
// partition. So a record keeps some more runs than a history shows.
//
// Times are those of the steady clock and travel as ages, so a wrong wall clock hides no later run. Each transfer
// makes a time later by its own duration, at most `ASK_MS`. So a merge keeps the earliest copy of a time.
// A record has no text of an error and no return value, since each reader of the cluster can see it.

import type { Millis } from '../../../core/index.ts'
import type { JobHistory, JobRun } from '../../api/history-api.ts'
import { ASK_MS } from '../base/times.ts'
import { NOTE_MS } from './run-notes.ts'
import { mergedSkips, type Skips } from './skips.ts'

export interface Run extends Pick<JobRun, 'member' | 'plannedMs' | 'result'> {
  /** The count of starts in the note, by which a report of its loss finds it. Two runs may have read the same count. */
  readonly attempt: number
  /** The token of its key, which no other run has. A report of a loss lacks it. */
  readonly token?: number | undefined
  /** What its planned time depends on, if members may differ in that (adapters/once/ticks.ts). */
  readonly basis?: string | undefined
  readonly startMs: Millis
  /** Until its end or its last sign of life. Undefined if only its loss was reported: `startMs` is an estimate then. */
  readonly forMs: Millis | undefined
  readonly errorType?: string | undefined
}

export interface JobRecord {
  readonly job: string
  /** When the job was first scheduled, and when the record expires. */
  readonly sinceMs: Millis
  readonly untilMs: Millis
  /** It has had runs for two planned times. */
  readonly isRecurring: boolean
  /** The runs that a history shows, and the latest `RECENT_MAX`. */
  readonly runs: readonly Run[]
  readonly skips?: Skips | undefined
}

/** How long a record lasts after the last run, if no member schedules the job. It outlasts a month. */
export const RECORD_MS = 35 * 86_400_000
export const ERROR_TYPE = /^[\w.-]{1,64}$/

export const STATE_BY_RESULT = { started: 0, lost: 1, succeeded: 2, failed: 2, interrupted: 2 }
/** How many of the latest runs a record keeps beside those that a history shows. */
export const RECENT_MAX = 10

/** A record with at most one run, to be merged into the known one. Without a run, it only renews that. */
export function recordOf(job: string, nowMs: Millis, run?: Run): JobRecord {
  const sinceMs = run?.startMs ?? nowMs
  return { job, sinceMs, untilMs: nowMs + RECORD_MS, isRecurring: false, runs: run ? [run] : [] }
}

export function merged(known: JobRecord, news: JobRecord, nowMs: Millis): JobRecord {
  const all = unionOf(known.runs, news.runs)
  const last = lastOf(all)
  // A silent run becomes lost once a later one has begun. The last run stays open, so its next sign of life still counts.
  const runs = all.map((run) => (run !== last && isSilent(run, nowMs) ? lost(run) : run))
  const hasRecurred = all.some(({ plannedMs }) => plannedMs !== last?.plannedMs)
  return {
    job: known.job,
    sinceMs: Math.min(known.sinceMs, news.sinceMs),
    untilMs: Math.max(known.untilMs, news.untilMs),
    isRecurring: known.isRecurring || news.isRecurring || hasRecurred,
    runs: pruned(runs),
    skips: mergedSkips([known.skips, news.skips], last?.plannedMs),
  }
}

function unionOf(known: readonly Run[], news: readonly Run[]): readonly Run[] {
  const all = [...known]
  for (const run of news) {
    const at = all.findIndex((one) => isSameRun(one, run))
    if (at < 0) all.push(run)
    else all[at] = mergedRun(all[at] as Run, run)
  }
  return all
}

/** Keeps the runs that a history shows, and the latest others, such as one that was still at work when the next began. */
function pruned(runs: readonly Run[]): readonly Run[] {
  const latest = runs.toSorted(byPlan)
  const kept = [...shownOf(runs), ...latest.slice(-RECENT_MAX)]
  return runs.filter((run) => kept.includes(run))
}

/** Whether a record has a run for this time, or so many later ones that it would have dropped that. */
export function mayHaveRun({ runs }: JobRecord, plannedMs: Millis): boolean {
  const later = runs.filter((run) => run.plannedMs > plannedMs)
  return later.length >= RECENT_MAX || runs.some((run) => run.plannedMs === plannedMs)
}

/** Whether a run for this time has returned or thrown, so that it must not be repeated. */
export function hasFinished({ runs }: JobRecord, plannedMs: Millis): boolean {
  return runs.some((run) => run.plannedMs === plannedMs && isFinished(run))
}

const isFinished = ({ result }: Run) => result === 'succeeded' || result === 'failed'

/** A loss is kept apart, because it may turn out to be wrong, and the failure before it counts again then. */
const SHOWN_RESULTS: readonly (readonly Run['result'][])[] = [
  ['succeeded'],
  ['failed', 'interrupted'],
  ['lost'],
]
export const SHOWN_MAX = 1 + SHOWN_RESULTS.length

/** The runs that a history shows: the last one, and the last one in each group of `SHOWN_RESULTS`. */
export function shownOf(runs: readonly Run[]): readonly Run[] {
  const shown = [lastOf(runs), ...SHOWN_RESULTS.map((results) => lastOf(runs, results))]
  return runs.filter((run) => shown.includes(run))
}

/**
 * The runs of each planned time that only the two records together show as repeated by accident. The member that repeats
 * a cut-off run logs that itself, and counts a further attempt. That is an accident only if both runs reach their end.
 */
export function secondRunsOf(known: JobRecord, news: JobRecord): readonly (readonly Run[])[] {
  const all = unionOf(known.runs, news.runs)
  const isNew = (plannedMs: Millis) =>
    hasSecondRun(all, plannedMs) && ![known, news].some(({ runs }) => hasSecondRun(runs, plannedMs))
  const times = [...new Set(news.runs.map(({ plannedMs }) => plannedMs))].filter(isNew)
  return times.map((plannedMs) => begunOf(all, plannedMs))
}

function hasSecondRun(runs: readonly Run[], plannedMs: Millis): boolean {
  const begun = begunOf(runs, plannedMs)
  const finished = begun.filter(isFinished)
  const isUncounted = (run: Run) => begun.some((one) => one !== run && !areCounted(one, run))
  return finished.length > 1 || begun.some(isUncounted)
}

/** Attempt 0 has read no note. */
const areCounted = (one: Run, other: Run) =>
  one.attempt !== other.attempt && one.attempt > 0 && other.attempt > 0

const begunOf = (runs: readonly Run[], plannedMs: Millis) =>
  runs.filter((run) => run.plannedMs === plannedMs && !isEstimated(run))

/**
 * Whether an owner passes a merged record on to the other owners: it has a new end or loss, or shows that the job is older.
 * Each transfer shifts the times a little, so the owners would send a record around for ever if that counted as news.
 */
export function hasGained(before: JobRecord, after: JobRecord): boolean {
  const isKnown = (run: Run) =>
    before.runs.some((one) => isSameRun(one, run) && one.result === run.result)
  const hasNewEnd = after.runs.some((run) => run.result !== 'started' && !isKnown(run))
  return hasNewEnd || after.sinceMs < before.sinceMs - ASK_MS
}

/** Without tokens, only starts within `NOTE_MS` are one run: a member can run a planned time again once its key has expired. */
function isSameRun(one: Run, other: Run): boolean {
  if (one.plannedMs !== other.plannedMs) return false
  if (one.member !== other.member) return false
  if (one.attempt !== other.attempt) return lacksCount(one) || lacksCount(other)
  if (one.token !== undefined && other.token !== undefined) return one.token === other.token
  return isEstimated(one) || isEstimated(other) || Math.abs(one.startMs - other.startMs) < NOTE_MS
}

function mergedRun(known: Run, run: Run): Run {
  const further = STATE_BY_RESULT[run.result] > STATE_BY_RESULT[known.result] ? run : known
  const measured = [known, run].filter((one) => !isEstimated(one))
  const attempt = Math.max(known.attempt, run.attempt)
  if (measured.length === 0) return { ...known, attempt }
  const startMs = Math.min(...measured.map((one) => one.startMs))
  const forMs = Math.max(...measured.map((one) => one.forMs ?? 0))
  return { ...further, attempt, startMs, forMs, token: known.token ?? run.token }
}

/**
 * The run that began last. Starts are only exact to a transfer, so the plan decides among those that close to the latest.
 * Comparing pairs in that way would not do: three close runs could beat each other in a circle.
 */
function lastOf(runs: readonly Run[], results?: readonly Run['result'][]): Run | undefined {
  const matching = runs.filter(({ result }) => results?.includes(result) ?? true)
  const latest = matching.filter((run) => !matching.some((one) => supersedes(one, run)))
  // Counts and tokens disagree if a note was lost, and may then supersede all runs.
  const candidates = latest.length > 0 ? latest : matching
  const latestMs = Math.max(...candidates.map(({ startMs }) => startMs))
  const close = candidates.filter(({ startMs }) => latestMs - startMs < ASK_MS)
  return close.sort(byPlan).at(-1)
}

/** A repeat began after the attempt before it, whatever an estimated or delayed start says. */
function supersedes(repeat: Run, run: Run): boolean {
  if (repeat.plannedMs !== run.plannedMs) return false
  if (repeat.token !== undefined && run.token !== undefined) return repeat.token > run.token
  return repeat.attempt > run.attempt && (isEstimated(repeat) || isEstimated(run))
}

/** An order that is the same on all members, since no transfer changes these fields. */
function byPlan(run: Run, other: Run): number {
  const byMember = Number(run.member > other.member) - Number(run.member < other.member)
  return run.plannedMs - other.plannedMs || run.attempt - other.attempt || byMember
}

function isSilent({ result, startMs, forMs = 0 }: Run, nowMs: Millis): boolean {
  return result === 'started' && nowMs > startMs + forMs + NOTE_MS
}

/** Only the loss of this run was reported, by a member that does not know when it began. */
const isEstimated = (run: Run): boolean => run.forMs === undefined

/** The member that reported this loss found no start in the note, whose replicas may all be behind a partition. */
const lacksCount = (run: Run): boolean => isEstimated(run) && run.attempt === 0

const lost = (run: Run): Run => ({ ...run, result: 'lost' })

/** The member that shows a record. */
export interface Viewpoint {
  readonly nowMs: Millis
  readonly wallOffsetMs: Millis
  readonly hasFailed: (member: string) => boolean
  /** A run that it has no news of may have ended behind a partition. */
  readonly isCutOff?: boolean
}

/** Shows a run as lost also if no member that schedules its job is left to report that. */
export function historyOf(record: JobRecord, view: Viewpoint): JobHistory {
  const unixMs = (ms: Millis) => Math.round(ms + view.wallOffsetMs)
  const isLost = (run: Run) =>
    isSilent(run, view.nowMs) || (run.result === 'started' && view.hasFailed(run.member))
  const runs = record.runs.map((run) => (!view.isCutOff && isLost(run) ? lost(run) : run))
  const shown = ({ member, plannedMs, startMs, forMs = 0, result, errorType }: Run): JobRun => ({
    member,
    plannedMs,
    startMs: unixMs(startMs),
    ...(result !== 'started' && result !== 'lost' && { durationMs: Math.round(forMs) }),
    result,
    ...(errorType !== undefined && { errorType }),
  })
  const last = lastOf(runs)
  const success = lastOf(runs, ['succeeded'])
  const failure = lastOf(runs, ['failed', 'interrupted', 'lost'])
  return {
    sinceMs: unixMs(record.sinceMs),
    ...(last && { last: shown(last) }),
    ...(success && { lastSuccess: shown(success) }),
    ...(failure && { lastFailure: shown(failure) }),
  }
}
