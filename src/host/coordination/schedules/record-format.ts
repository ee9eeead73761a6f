// Writes and reads the record of a job as JSON, with durations in place of times.
//
// The field `runs` has the four runs that a history shows, and `earlier` has the others.

import { DATE_MS_MAX } from '../../../core/base/limits.ts'
import type { Millis } from '../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import { KEY_LENGTH_MAX } from '../leases/protocol/claim-messages.ts'
import {
  ERROR_TYPE,
  type JobRecord,
  RECENT_MAX,
  RECORD_MS,
  type Run,
  SHOWN_MAX,
  STATE_BY_RESULT,
  shownOf,
} from './job-record.ts'
import { readSkips } from './skips.ts'

const BASIS_LENGTH_MAX = 32

export function writeRecord(record: JobRecord, nowMs: Millis): object {
  const { job, sinceMs, untilMs, isRecurring, skips } = record
  const ageOf = (ms: Millis) => Math.max(0, Math.floor(nowMs - ms))
  const write = ({ startMs, ...run }: Run) => ({ ageMs: ageOf(startMs), ...run })
  const shown = shownOf(record.runs)
  const earlier = record.runs
    .filter((run) => !shown.includes(run))
    .slice(-RECENT_MAX)
    .map(write)
  const ttlMs = Math.min(Math.max(0, Math.floor(untilMs - nowMs)), RECORD_MS)
  return { job, ageMs: ageOf(sinceMs), ttlMs, isRecurring, runs: shown.map(write), earlier, skips }
}

/** Throws if the value is no record. */
export function readRecord(value: unknown, nowMs: Millis): JobRecord {
  const { job, ageMs, ttlMs, isRecurring, runs, earlier = [], skips } = fieldsOf(value)
  const all = [...listOf(runs, SHOWN_MAX), ...listOf(earlier, RECENT_MAX)]
  return {
    job: textOf(job, KEY_LENGTH_MAX),
    sinceMs: nowMs - numberOf(ageMs, 0, DATE_MS_MAX),
    untilMs: nowMs + numberOf(ttlMs, 0, RECORD_MS),
    isRecurring: isRecurring === true,
    runs: all.flatMap((run) => readRun(run, nowMs) ?? []),
    skips: skips === undefined ? undefined : readSkips(skips),
  }
}

/** Undefined for a result that only a later release knows. */
function readRun(value: unknown, nowMs: Millis): Run | undefined {
  const { member, plannedMs, attempt, token, basis, ageMs, forMs, result, errorType } =
    fieldsOf(value)
  if (!Object.hasOwn(STATE_BY_RESULT, textOf(result))) return undefined
  return {
    member: textOf(member),
    plannedMs: numberOf(plannedMs, -DATE_MS_MAX, DATE_MS_MAX),
    attempt: numberOf(attempt, 0, Number.MAX_SAFE_INTEGER),
    token: token === undefined ? undefined : numberOf(token, 0, Number.MAX_SAFE_INTEGER),
    basis: basis === undefined ? undefined : textOf(basis, BASIS_LENGTH_MAX),
    startMs: nowMs - numberOf(ageMs, 0, DATE_MS_MAX),
    forMs: forMs === undefined ? undefined : numberOf(forMs, 0, DATE_MS_MAX),
    result: result as Run['result'],
    errorType: typeof errorType === 'string' && ERROR_TYPE.test(errorType) ? errorType : undefined,
  }
}
