// Runs a scheduled job on the member that has its key, and reports the result: to the metrics, to the
// history of the job, to its span, and for an error to the log.

import type { Node } from '../../host/api/node-api.ts'
import type { OnceRun } from '../../host/api/once-api.ts'
import { KEY_LENGTH_MAX } from '../../host/coordination/leases/protocol/claim-messages.ts'
import { jobKeyOf, type PlannedRun } from '../../host/coordination/schedules/job-record.ts'
import type { EndRun, RunClaim } from '../../host/coordination/schedules/run-claim.ts'
import type { EndJob } from '../../host/reports/activity/jobs.ts'
import { type TracedRun, tracerOf } from '../../host/reports/activity/tracing.ts'
import { shortName } from '../short-name.ts'
import { type JobNode, loggerOf } from './job-node.ts'
import type { ScheduledRun } from './options.ts'

type Result = Parameters<EndJob>[0]

/** Calls the job of the application. If its scheduler catches errors, it adds those to `caught`. */
export type Start = (run: ScheduledRun, caught: unknown[]) => unknown

/** What this member does about one planned time. */
export interface DueRun extends PlannedRun {
  readonly start: Start
  /** The tick came so late that the key of its run may have expired. */
  readonly isLate?: boolean
  /** Its tick belongs to the schedule, so its start stores the next planned times. */
  readonly isRegular?: boolean
  /** Looks at the runs of other members first. Resolves with an error if this tick is to be skipped. */
  readonly compare?: (() => Promise<Error | undefined>) | undefined
  /** The run fails with this error, and its job does not begin. */
  refusal?: Error | undefined
  /** For the record of the run (ticks.ts). */
  readonly basis?: string | undefined
  /** What the job has thrown here. */
  readonly errors: unknown[]
  /** Ends the wait for the key. */
  readonly signal?: AbortSignal
  /** If positive, the run is left out when another one has begun within this time. */
  readonly intervalMs?: number
  /** The scheduler's own callback for a run that `noOverlap` skips. */
  readonly onOverlap?: (() => unknown) | undefined
  /** The member that had the key when this one asked. */
  runner?: string | undefined
}

const THROWN_LATE =
  'a scheduled job has thrown after leave() or the end of its lease, so its run counts as cut off'
/** Leaves room for the time in a key. */
const NAME_LENGTH_MAX = KEY_LENGTH_MAX - ' 2000-01-01T00:00:00.000Z'.length

/** The name of a job in its keys and its record. */
export const storedName = (name: string) => (name.length > NAME_LENGTH_MAX ? shortName(name) : name)
const timeOf = ({ plannedMs }: PlannedRun) => new Date(plannedMs).toISOString()
export const fieldsOf = (run: PlannedRun) => ({ job: run.job, plannedFor: timeOf(run) })

/** Undefined for a node without tracing. */
export function beginSpan(node: Node, run: PlannedRun): TracedRun | undefined {
  return tracerOf(node)?.scheduledRun(jobKeyOf(run))
}

/** `token` is the one that the job receives. */
export async function runJob(
  host: JobNode,
  due: DueRun,
  lease: OnceRun,
  claim: RunClaim,
  token: number,
) {
  const span = beginSpan(host.node, due)
  const end = beginReport(host, due, claim.begin(due.refusal ? undefined : due.basis), span)
  const [errors, caught]: [unknown[], unknown[]] = [[], []]
  let taken: AbortSignal | undefined
  // The argument is made in here, so that only a job which uses it keeps it on the heap.
  const start = () => {
    if (due.refusal) throw due.refusal
    const run = {
      date: new Date(due.plannedMs),
      token,
      get signal() {
        taken = lease.signal
        return taken
      },
    }
    return due.start(run, caught)
  }
  try {
    await (span === undefined ? start() : span.within(start))
  } catch (error) {
    errors.push(error)
  }
  const thrown = [...errors, ...caught]
  // A shutdown closes the database under a job that has not read its signal.
  if (taken === undefined && thrown.length > 0) {
    taken = lease.signal
    if (taken.aborted) loggerOf(host.node).warn({ ...fieldsOf(due), err: thrown[0] }, THROWN_LATE)
  }
  // Most jobs stop by throwing the reason of their signal, which would end a process without a handler.
  const result = taken?.aborted ? 'interrupted' : thrown.length > 0 ? 'failed' : 'succeeded'
  if (result === 'failed') due.errors.push(...errors)
  end(result, thrown[0])
  return { kind: result === 'interrupted' ? result : 'done' } as const
}

function beginReport(host: JobNode, due: DueRun, record: EndRun, span: TracedRun | undefined) {
  const count = host.counters.beginRun('once', jobKeyOf(due))
  return (result: Result, err: unknown) => {
    count(result)
    record(result, err)
    span?.end(result, err)
    if (result === 'failed')
      loggerOf(host.node).error({ ...fieldsOf(due), err }, 'a scheduled job has thrown')
  }
}
