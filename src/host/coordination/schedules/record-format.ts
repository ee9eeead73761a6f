// Writes and reads the record of a job as JSON, for messages and for the storage. Steady times become durations.
//
// The field `runs` has the four runs that a history shows, `earlier` has the ten latest others, and `claims` has the rest.

import { DATE_MS_MAX } from '../../../core/base/limits.ts'
import type { Millis } from '../../../core/index.ts'
import type { MissedRuns } from '../../api/history-api.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import { readCount } from '../council/messages.ts'
import { KEY_LENGTH_MAX } from '../leases/protocol/claim-messages.ts'
import {
  ERROR_TYPE,
  isShown,
  type JobRecord,
  OPEN_MAX,
  PLAN_TIMES_MAX,
  type Plan,
  RECENT_MAX,
  RECORD_MS,
  type RunResult,
  type RunRow,
  SHOWN_MAX,
  STATE_BY_RESULT,
  shownOf,
} from './job-record.ts'
import { readSkips, readTime } from './skips.ts'

const BASIS_LENGTH_MAX = 32

export function writeRecord(record: JobRecord, nowMs: Millis) {
  const { job, sinceMs, untilMs, isRecurring, dropped, skips, plan, missed } = record
  const ageOf = (ms: Millis) => Math.max(0, Math.floor(nowMs - ms))
  const write = ({ startMs, dueMs, noOverlap, leaves, ...run }: RunRow) => ({
    ageMs: ageOf(startMs),
    dueMs: dueMs === run.plannedMs ? undefined : dueMs,
    noOverlap: noOverlap || undefined,
    leaves: leaves || undefined,
    ...run,
  })
  const shown = shownOf(record.runs)
  const others = record.runs.filter((run) => !shown.includes(run))
  const earlier: readonly RunRow[] = others
    .filter((run) => run.isOver && isShown(run))
    .slice(-RECENT_MAX)
  return {
    ...{ job, isRecurring, dropped, skips, plan, missed },
    ageMs: ageOf(sinceMs),
    ttlMs: Math.min(Math.max(0, Math.floor(untilMs - nowMs)), RECORD_MS),
    runs: shown.map(write),
    earlier: earlier.map(write),
    claims: others.filter((run) => !earlier.includes(run)).map(write),
  }
}

/** Throws if the value is no record. */
export function readRecord(value: unknown, nowMs: Millis): JobRecord {
  const { job, ageMs, ttlMs, isRecurring, dropped = 0, skips, plan, missed } = fieldsOf(value)
  const { runs, earlier = [], claims = [] } = fieldsOf(value)
  const all = [
    ...listOf(runs, SHOWN_MAX),
    ...listOf(earlier, RECENT_MAX),
    ...listOf(claims, OPEN_MAX + 2 * RECENT_MAX),
  ]
  return {
    job: textOf(job, KEY_LENGTH_MAX),
    sinceMs: nowMs - numberOf(ageMs, 0, DATE_MS_MAX),
    untilMs: nowMs + numberOf(ttlMs, 0, RECORD_MS),
    isRecurring: isRecurring === true,
    runs: all.flatMap((run) => readRun(run, nowMs) ?? []),
    dropped: readCount(dropped),
    skips: skips === undefined ? undefined : readSkips(skips),
    plan: plan === undefined ? undefined : readPlan(plan),
    missed: missed === undefined ? undefined : readMissed(missed),
  }
}

/** Undefined for a result that only a later release knows. */
function readRun(value: unknown, nowMs: Millis): RunRow | undefined {
  const { member, plannedMs, dueMs = plannedMs, noOverlap, basis, ageMs, forMs } = fieldsOf(value)
  const { attempt, token = 0, serial = 0, leaves = 0 } = fieldsOf(value)
  const { result, errorType, isOver, givenUpMs } = fieldsOf(value)
  if (!Object.hasOwn(STATE_BY_RESULT, textOf(result))) return undefined
  return {
    member: textOf(member),
    plannedMs: readTime(plannedMs),
    dueMs: readTime(dueMs),
    noOverlap: noOverlap === true,
    token: readCount(token),
    serial: readCount(serial),
    attempt: readCount(attempt),
    leaves: readCount(leaves),
    isOver: isOver === true,
    givenUpMs: givenUpMs === undefined ? undefined : readTime(givenUpMs),
    basis: basis === undefined ? undefined : textOf(basis, BASIS_LENGTH_MAX),
    startMs: nowMs - numberOf(ageMs, 0, DATE_MS_MAX),
    forMs: forMs === undefined ? undefined : numberOf(forMs, 0, DATE_MS_MAX),
    result: result as RunResult,
    errorType: typeof errorType === 'string' && ERROR_TYPE.test(errorType) ? errorType : undefined,
  }
}

function readPlan(value: unknown): Plan {
  const { version, times, noOverlap } = fieldsOf(value)
  const read = listOf(times, PLAN_TIMES_MAX).map(readTime)
  return { version: readCount(version), times: read, noOverlap: noOverlap === true }
}

function readMissed(value: unknown): MissedRuns {
  const { count, plannedMs, foundMs } = fieldsOf(value)
  return { count: readCount(count), plannedMs: readTime(plannedMs), foundMs: readTime(foundMs) }
}
