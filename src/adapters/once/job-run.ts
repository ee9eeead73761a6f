// Runs a scheduled job on the member that has its key, and reports the result: to the metrics, to the
// history of the job, to its span, and for an error to the log.

import { activityOf } from '../../host/activity/activity.ts'
import type { EndJob } from '../../host/activity/jobs.ts'
import { type TracedRun, tracerOf } from '../../host/activity/tracing.ts'
import type { Node } from '../../host/api/node-api.ts'
import type { OnceRun } from '../../host/api/once-api.ts'
import { TABLES, tablesOf } from '../../host/hand-over/tables.ts'
import { KEY_LENGTH_MAX } from '../../host/once/protocol/claim-messages.ts'
import type { Hold } from '../../host/schedules/hold.ts'
import type { PlannedRun } from '../../host/schedules/run-notes.ts'
import { shortName } from '../short-name.ts'
import type { ScheduledRun } from './options.ts'

export type Result = Parameters<EndJob>[0]

/** Calls the job of the application. If its scheduler catches errors, `report` takes what the job has thrown. */
export type Start = (
  run: ScheduledRun,
  report: (errors: Promise<readonly unknown[]>) => void,
) => unknown

/** What this member does about one planned time. */
export interface DueRun extends PlannedRun {
  readonly start: Start
  /** What the job has thrown here. */
  readonly errors: unknown[]
  /** Ends the wait for the key. */
  readonly signal?: AbortSignal
  /** Keeps the note of the run, while this member runs it or waits for it. */
  hold?: Hold | undefined
  /** The member that had the key when this one asked. */
  runner?: string | undefined
}

/** Leaves room for the time in a key. */
const NAME_LENGTH_MAX = KEY_LENGTH_MAX - ' 2000-01-01T00:00:00.000Z'.length

/** The name of a job in its keys, notes and history. `runOnce` only warns of a name that is no string. */
export const storedName = (name: string) =>
  name.length > NAME_LENGTH_MAX ? shortName(name) : String(name)
export const timeOf = ({ plannedMs }: PlannedRun) => new Date(plannedMs).toISOString()
const keyOf = (run: PlannedRun) => `${run.job} ${timeOf(run)}`
export const fieldsOf = (run: PlannedRun) => ({ job: run.job, plannedFor: timeOf(run) })

/** Undefined for a node without tracing. */
export function beginSpan(node: Node, run: PlannedRun): TracedRun | undefined {
  return tracerOf(node)?.scheduledRun(keyOf(run))
}

export async function runJob(node: Node, due: DueRun, lease: OnceRun): Promise<Result> {
  const span = beginSpan(node, due)
  const end = beginReport(node, due, span)
  const errors: unknown[] = []
  let taken: AbortSignal | undefined
  let reported: Promise<readonly unknown[]> | undefined
  const run = {
    date: new Date(due.plannedMs),
    get signal() {
      taken = lease.signal
      return taken
    },
  }
  const start = () =>
    due.start(run, (caught) => {
      reported = caught
    })
  try {
    await (span === undefined ? start() : span.within(start))
  } catch (error) {
    errors.push(error)
  }
  // Most jobs stop by throwing the reason of their signal, which would end a process without a handler.
  const result = taken?.aborted ? 'interrupted' : errors.length > 0 ? 'failed' : 'succeeded'
  if (result === 'failed') due.errors.push(...errors)
  if (result !== 'succeeded' || reported === undefined) end(result, errors[0])
  else void reported.then((caught) => end(caught.length > 0 ? 'failed' : result, caught[0]))
  return result
}

function beginReport(node: Node, due: DueRun, span: TracedRun | undefined) {
  const count = activityOf(node)?.jobs.beginRun('once', keyOf(due))
  // The node of an older copy of hearsay keeps no history.
  const record = due.hold?.record?.()
  return (result: Result, err: unknown) => {
    count?.(result)
    record?.(result, err)
    span?.end(result, err)
    if (result === 'failed' && TABLES in node)
      tablesOf(node).host.logger.error({ ...fieldsOf(due), err }, 'a scheduled job has thrown')
  }
}
