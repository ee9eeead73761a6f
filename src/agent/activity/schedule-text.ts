// Describes the history of a scheduled job for `hearsay jobs`, `hearsay doctor` and the dashboard.

import type { Schedule, Survey } from '../http/activity-shapes.ts'
import { listed, visible } from '../terminal/text.ts'

type Run = NonNullable<Schedule['last']>

/** Writes a duration, as the terminal or the page does. */
type SpanText = (ms: number) => string

export const SCHEDULE_COLUMNS = [
  'scheduled job',
  'last run',
  'member',
  'took',
  'last success',
  'last failure',
] as const

/** The texts for the jobs of one survey. Ages count from the time of the agent, whose clock has dated the runs. */
export function scheduleTexts({ atMs = 0 }: Survey, span: SpanText) {
  const ago = (run: Run) => `${span(atMs - endOf(run))} ago`
  const outcome = (run: Run) => {
    if (run.result === 'started') return `running for ${span(atMs - run.startMs)}`
    if (run.result === 'lost') return `lost, began ${ago(run)}`
    return `${run.result === 'failed' ? resultText(run) : run.result} ${ago(run)}`
  }
  return {
    ago,
    /** In the order of `SCHEDULE_COLUMNS`; undefined for an empty cell. */
    cells: ({ name, isFailing, sinceMs, last, lastSuccess, lastFailure }: Schedule) =>
      [
        name,
        last ? outcome(last) : `none in ${span(atMs - sinceMs)}`,
        last?.member,
        last?.durationMs === undefined ? undefined : span(last.durationMs),
        lastSuccess && ago(lastSuccess),
        lastFailure && (isFailing ? ago(lastFailure) : outcome(lastFailure)),
      ] as const,
  }
}

/** For a run without a known end, its start. */
export const endOf = ({ startMs, durationMs = 0 }: Run): number => startMs + durationMs

/** Continues the name of a job: `failed with E_LOGIN`, `was lost`. */
export function resultText({ result, errorType }: Run): string {
  if (result === 'lost' || result === 'interrupted') return `was ${result}`
  return errorType === undefined ? result : `${result} with ${errorType}`
}

/** Says which members are missing from the history; undefined if none is. */
export function unrecordedText({ unrecorded = [] }: Survey): string | undefined {
  if (unrecorded.length === 0) return undefined
  const names = listed(unrecorded.map((name) => visible(name)))
  return `runs on ${names} are not recorded (a release before 0.9.0), so a job may have run there since`
}

/** The jobs whose last run has failed, was interrupted or was lost. */
export function failingOf({ schedules = [] }: Survey) {
  return schedules.flatMap(({ name, isFailing, last }) => (isFailing && last ? { name, last } : []))
}
