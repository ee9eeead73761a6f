// Defects by which `state.store` loses something in a full stop, or grows. The workload `stored` must find each.

import type { Mutant, Patch } from './mutant.ts'

type Row = Pick<Mutant, 'name' | 'defect' | 'aim'> &
  Patch &
  Pick<NonNullable<Mutant['situation']>, 'faults'>

const rows: readonly Row[] = [
  {
    name: 'cold-start-skips-store',
    defect: 'begins empty while the database is down',
    aim: 'restart',
    faults: [
      ['kill-all', 6000, 3000],
      ['store-down', 7000, 10_000],
    ],
    file: 'host/state/storage/store-storage.ts',
    find: 'return ended === undefined',
    replace: 'return true',
  },
  {
    name: 'jobs-end-unstored',
    defect: 'ends a job before the database has its key',
    aim: 'duplicates',
    faults: [['kill-all', 20_000, 0]],
    file: 'host/state/storage/stored-rows.ts',
    find: 'return this.onFlush?.()',
    replace: 'return undefined',
  },
  {
    name: 'writes-end-unstored',
    defect: 'resolves a write before the database has it',
    aim: 'restart',
    faults: [['kill-all', 20_000, 0]],
    file: 'host/state/state-commands.ts',
    find: 'if (!mayWait) return written',
    replace: 'return written',
  },
  {
    name: 'merged-logs-stay',
    defect: 'keeps the logs of earlier writers',
    aim: 'overload',
    faults: [
      ['roll', 3000, 4000],
      ['kill-all', 20_000, 0],
    ],
    file: 'host/state/storage/store-disk.ts',
    find: '[...this.#merged, ...(own ? [own] : [])]',
    replace: 'own ? [own] : []',
  },
  {
    name: 'lost-commits-pass',
    defect: 'goes on with a log that has lost its last parts',
    aim: 'restart',
    faults: [
      ['store-loses', 12_000, 3000],
      ['kill-all', 20_000, 0],
    ],
    file: 'host/state/storage/store-calls.ts',
    find: 'return isAdded ? end : undefined',
    replace: 'return end',
  },
]

export const storeMutants: readonly Mutant[] = rows.map(
  ({ faults, file, find, replace, ...row }) => ({
    ...row,
    situation: { workloads: ['stored'], faults },
    patches: [{ file, find, replace }],
  }),
)
