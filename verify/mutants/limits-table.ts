// Defects of rate limits, each with the rule of `npm run verify api-storm` that it breaks.

import type { Mutant } from './mutant.ts'

const KEPT = 'host/coordination/counts/kept-counts.ts'
const COUNTS = 'host/coordination/counts/counts.ts'
const STORED = 'host/coordination/counts/stored-counts.ts'
const RECALLS = 'host/coordination/counts/recalls.ts'

export const limitMutants: readonly Mutant[] = [
  {
    name: 'counts-have-no-copy',
    situation: { workloads: ['limits'], faults: [['kill', 14_000, 5000]] },
    defect: 'sends no change of a count to the next member',
    aim: 'delivery',
    patches: [
      {
        file: KEPT,
        find: 'transfers.copy(key, row, hasTurned || Math.abs(row.hits - copied) > lagMax)',
        replace: '',
      },
    ],
  },
  {
    name: 'copies-lag',
    situation: { workloads: ['limits'], faults: [['kill', 14_000, 5000]] },
    defect: 'gathers the changes of five seconds for the second copy',
    aim: 'delivery',
    patches: [
      {
        file: 'host/coordination/counts/transfers.ts',
        find: 'GATHER_MS = 750',
        replace: 'GATHER_MS = 5000',
      },
      { file: KEPT, find: 'Math.abs(row.hits - copied) > lagMax', replace: 'false' },
    ],
  },
  {
    name: 'lazy-process-keeps-nothing',
    situation: { workloads: ['limits'], faults: [['roll', 8000, 0]], nodes: 2 },
    defect: 'gives no count to a process that has no limiter yet',
    aim: 'delivery',
    patches: [
      {
        file: 'host/coordination/counts/keepers.ts',
        find: 'names.length < REPLICAS ?',
        replace: 'false ?',
      },
    ],
  },
  {
    name: 'hit-overtakes-its-count',
    situation: { workloads: ['limits'], faults: [['roll', 8000, 0]], delayMs: 40 },
    defect: 'lets a new owner answer before its counts have arrived',
    aim: 'delivery',
    patches: [
      { file: KEPT, find: 'row?.currentIn === this.#parts.arrivals.epoch', replace: 'true' },
    ],
  },
  {
    name: 'owner-awaits-no-share',
    situation: { workloads: ['limits'], faults: [] },
    defect: 'passes the last hits of a limit before the shares are back',
    aim: 'delivery',
    patches: [{ file: RECALLS, find: 'return reserved > 0 &&', replace: 'return false &&' }],
  },
  {
    name: 'recall-closes-nothing',
    situation: { workloads: ['limits'], faults: [] },
    defect: 'keeps the share of a key that its owner has recalled',
    aim: 'delivery',
    patches: [
      {
        file: 'host/coordination/counts/shares.ts',
        find: 'this.#closed.get(key, now) !== undefined',
        replace: 'false',
      },
    ],
  },
  {
    name: 'counts-are-not-stored',
    situation: { workloads: ['quotas'], faults: [['kill-all', 14_000, 0]] },
    defect: 'stores no change of a count',
    aim: 'restart',
    patches: [{ file: STORED, find: 'this.#store(entry)', replace: '' }],
  },
  {
    name: 'reset-is-not-stored',
    situation: { workloads: ['quotas'], faults: [['kill-all', 14_000, 0]] },
    defect: 'keeps the stored refusal of a client that was reset',
    aim: 'restart',
    patches: [{ file: STORED, find: 'row.stamp === row.savedStamp', replace: 'row.hits === 0' }],
  },
  {
    name: 'cut-off-side-passes-all',
    situation: { workloads: ['quotas'], faults: [['partition', 14_000, 30_000]] },
    defect: 'passes the whole limit on each side of a partition',
    aim: 'partition',
    patches: [{ file: COUNTS, find: 'this.#isCutOff && !hasPassed', replace: 'false' }],
  },
  {
    name: 'lost-copy-is-not-replaced',
    situation: {
      workloads: ['limits'],
      faults: [
        ['kill', 12_000, 60_000],
        ['kill', 26_000, 60_000],
      ],
    },
    defect: 'copies no count again after one of its two members has failed',
    aim: 'delivery',
    patches: [
      {
        file: COUNTS,
        find: 'else this.#transfers.scan()',
        replace: 'else if (keeper?.isPassedOver === false) this.#transfers.scan()',
      },
    ],
  },
]
