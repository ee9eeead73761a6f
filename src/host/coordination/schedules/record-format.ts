// Writes and reads the record of a job as JSON, with durations in place of times.
//
// Release 0.9 reads only `runs`, and at most the four that a history shows. So the others travel in `earlier`.
// Its runners may also drop the end of a run that a later one has overtaken, so their runs lack `reportsEnd`.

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
  const { member, plannedMs, attempt, ageMs, forMs, result, errorType, reportsEnd } =
    fieldsOf(value)
  if (!Object.hasOwn(STATE_BY_RESULT, textOf(result))) return undefined
  return {
    member: textOf(member),
    plannedMs: numberOf(plannedMs, -DATE_MS_MAX, DATE_MS_MAX),
    attempt: numberOf(attempt, 0, Number.MAX_SAFE_INTEGER),
    startMs: nowMs - numberOf(ageMs, 0, DATE_MS_MAX),
    forMs: forMs === undefined ? undefined : numberOf(forMs, 0, DATE_MS_MAX),
    result: result as Run['result'],
    errorType: typeof errorType === 'string' && ERROR_TYPE.test(errorType) ? errorType : undefined,
    reportsEnd: reportsEnd === true || undefined,
  }
}
