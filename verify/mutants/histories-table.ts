// Defects of the history of scheduled jobs, each with the faults under which `npm run verify api-storm` finds it.

import type { Mutant, Patch } from './mutant.ts'

type Faults = NonNullable<Mutant['situation']>['faults']
type Row = Pick<Mutant, 'name' | 'defect'> & Patch & { readonly faults: Faults }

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
    find: ', ...jobs.changes(since)]',
    replace: ']',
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

export const historyMutants: readonly Mutant[] = rows.map(({ name, defect, faults, ...patch }) => ({
  name,
  defect,
  aim: 'history',
  situation: { workloads: ['histories'], faults },
  patches: [patch],
}))
