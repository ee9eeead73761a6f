// Defects of the history and the missed runs of scheduled jobs, each with the faults under which `npm run verify api-storm` finds it.

import type { Mutant, Patch } from './mutant.ts'

type Faults = NonNullable<Mutant['situation']>['faults']
type Row = Pick<Mutant, 'name' | 'defect'> &
  Patch & { readonly faults: Faults; readonly aim?: string }

const rows: readonly Row[] = [
  {
    name: 'loss-is-never-corrected',
    defect: 'keeps a run as lost although its runner reports the end',
    faults: [['partition', 10_000, 60_000]],
    file: 'host/coordination/schedules/job-record.ts',
    find: 'started: 1, lost: 2',
    replace: 'started: 1, lost: 4',
  },
  {
    name: 'paused-run-stays-lost',
    defect: 'lets the first report of a run that is over win a merge',
    faults: [['pause', 10_000, 45_000]],
    file: 'host/coordination/schedules/job-record.ts',
    find: 'STATE_BY_RESULT[run.result] > STATE_BY_RESULT[known.result]',
    replace: "known.result === 'started'",
  },
  {
    name: 'history-trusts-wall-clocks',
    defect: 'orders runs by their planned times',
    faults: [
      ['clock', 7000, 0],
      ['clock', 14_000, 0],
      ['kill-many', 30_000, 3000],
      ['clock', 45_000, 0],
    ],
    file: 'host/coordination/schedules/job-record.ts',
    find: 'latestMs - startMs < ASK_MS',
    replace: 'true',
  },
  {
    name: 'killed-run-stays-started',
    defect: 'shows a run as started although its member has failed',
    faults: [['kill-many', 10_000, 50_000]],
    file: 'host/coordination/schedules/history-reports.ts',
    find: 'view.hasFailed(member)',
    replace: 'false',
  },
  {
    name: 'deployment-ends-history',
    defect: 'copies no history to the seats of a new term',
    faults: [['roll', 10_000, 4000]],
    file: 'host/coordination/leases/voter/claim-records.ts',
    find: ' jobs: jobs.changes(since, version),',
    replace: '',
  },
  {
    name: 'aborted-run-succeeds',
    defect: 'records a run that its signal has ended as a success',
    faults: [['redeploy', 10_000, 1000]],
    file: 'adapters/once/job-run.ts',
    find: 'taken?.aborted ?',
    replace: 'false ?',
  },
]

/** Each takes a worker away for several planned times. */
const GAPS: Faults = [
  ['pause', 30_000, 20_000],
  ['kill-many', 80_000, 30_000],
]

const missedRows: readonly Row[] = [
  {
    name: 'missed-run-is-skipped',
    defect: 'reports the latest missed run, and does not make it up',
    faults: GAPS,
    file: 'adapters/once/missed-runs.ts',
    find: 'plannedMs !== undefined && refusal === undefined',
    replace: 'plannedMs !== undefined && plannedMs < 0',
  },
  {
    name: 'missed-runs-are-silent',
    defect: 'logs no missed run before the latest',
    faults: GAPS,
    file: 'adapters/once/missed-runs.ts',
    find: 'opens ? missed.slice(0, -1) : missed',
    replace: 'opens ? [] : missed',
  },
  {
    name: 'make-up-ignores-take-over',
    defect: 'makes up a run although takeOver is false',
    aim: 'duplicates',
    faults: GAPS,
    file: 'adapters/once/missed-runs.ts',
    find: "if (this.#parts.options.takeOver === false) return 'off'",
    replace: '',
  },
]

const mutantOf =
  (workload: string, usualAim: string) =>
  ({ name, defect, faults, aim = usualAim, ...patch }: Row): Mutant => ({
    name,
    defect,
    aim,
    situation: { workloads: [workload], faults },
    patches: [patch],
  })

export const historyMutants: readonly Mutant[] = [
  ...rows.map(mutantOf('histories', 'history')),
  ...missedRows.map(mutantOf('missed-runs', 'delivery')),
]
