// Defects of jobs, owners and counts, each with the rule of `npm run verify api-storm` that it breaks.

import type { Mutant } from './mutant.ts'

const SHARD = 'host/coordination/ownership/shard.ts'
const DEPLOYMENT = [
  ['scale-up', 4000, 0],
  ['scale-down', 7000, 0],
  ['scale-up', 10_000, 0],
  ['scale-down', 13_000, 0],
] as const

const rows: readonly Mutant[] = [
  {
    name: 'detour-counts-again',
    situation: {
      workloads: ['limits'],
      faults: [
        ['pause', 8000, 800],
        ['pause', 14_000, 800],
      ],
      nodes: 3,
    },
    defect: 'counts a hit again that arrives on two ways',
    aim: 'duplicates',
    patches: [
      {
        file: 'host/coordination/counts/courier.ts',
        find: 'if (old < kept) answers.byNumber.delete(old)',
        replace: 'answers.byNumber.delete(old)',
      },
    ],
  },
  {
    name: 'signal-aborts-late',
    situation: { workloads: ['singletons'], faults: [['partition', 5000, 70_000]] },
    defect: 'aborts the signal after the lease has ended',
    aim: 'duplicates',
    patches: [
      {
        file: 'host/coordination/leases/caller/lease.ts',
        find: '(1 - MARGIN_SHARE)',
        replace: '2',
      },
    ],
  },
  {
    name: 'aborted-run-finishes',
    situation: {
      workloads: ['jobs'],
      faults: [
        ['redeploy', 3000, 0],
        ['scale-down', 6000, 0],
      ],
    },
    defect: 'records an aborted run as finished',
    aim: 'order',
    patches: [
      {
        file: 'host/coordination/once.ts',
        find: '!hasSignal || !lease.wasAborted',
        replace: 'true',
      },
    ],
  },
  {
    name: 'vote-counts-as-run',
    situation: { workloads: ['jobs'], faults: [['partition', 5000, 20_000]] },
    defect: 'gives up for a run that has only votes',
    aim: 'delivery',
    patches: [
      {
        file: 'host/coordination/leases/caller/attempt.ts',
        find: '(hasBegun(to) && this.#lives(to))',
        replace: 'true',
      },
    ],
  },
  {
    name: 'error-counts-as-success',
    situation: { workloads: ['jobs'], faults: [['redeploy', 8000, 0]] },
    defect: 'lets a waiting call resolve after a run that threw',
    aim: 'order',
    patches: [{ file: 'host/coordination/once.ts', find: 'taken.hasFailed', replace: 'false' }],
  },
  {
    name: 'release-wakes-no-call',
    situation: { workloads: ['locks'], faults: [['redeploy', 8000, 0]] },
    defect: 'leaves waiting calls asleep after a release',
    aim: 'time',
    patches: [
      {
        file: 'host/coordination/leases/voter/voter.ts',
        find: 'if (before !== this.claimOf(key))',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'lock-ignores-rivals',
    situation: { workloads: ['locks'], faults: [['redeploy', 8000, 0]] },
    defect: 'takes a lock that the seats have refused',
    aim: 'duplicates',
    patches: [
      {
        file: 'host/coordination/leases/caller/attempt.ts',
        find: "if (verdict.kind === 'won')",
        replace: "if (verdict.kind === 'won' || verdict.kind === 'lost')",
      },
    ],
  },
  {
    name: 'leave-keeps-rows',
    situation: { workloads: ['limits'], faults: [['surge', 8000, 3000]] },
    defect: 'leaves without handing counts over',
    aim: 'delivery',
    patches: [
      { file: 'host/coordination/coordination.ts', find: 'this.counts.leave()', replace: '' },
    ],
  },
  {
    name: 'transfer-adds-twice',
    situation: {
      workloads: ['limits'],
      faults: [
        ['resets', 4000, 7000],
        ['scale-up', 5000, 0],
        ['scale-down', 8000, 0],
      ],
    },
    defect: 'adds a count each time that it arrives',
    aim: 'duplicates',
    patches: [
      {
        file: 'host/coordination/counts/kept-counts.ts',
        find: 'merged = mergeRow(row, other)',
        replace: 'row.hits += other.hits',
      },
    ],
  },
  {
    name: 'shard-moves-undrained',
    situation: { workloads: ['shards'], faults: DEPLOYMENT },
    defect: 'releases the lease of a shard while its handlers run',
    aim: 'leave',
    patches: [{ file: SHARD, find: 'if (tenure.runs === 0) return', replace: 'return' }],
  },
  {
    name: 'shard-needs-no-vote',
    situation: { workloads: ['shards'], faults: [['partition', 5000, 40_000]] },
    defect: 'lets each member vote on a shard under a key of its own',
    aim: 'duplicates',
    patches: [
      {
        file: 'host/coordination/ownership/bid.ts',
        find: '{ ...call, key }',
        replace: '{ ...call, key: key + leases.host.selfName }',
      },
    ],
  },
  {
    name: 'absence-stays-unreported',
    situation: { workloads: ['shards'], faults: [['pause', 5000, 45_000]], nodes: 3 },
    defect: 'lets an owner go on after a lost lease without telling its listeners',
    aim: 'delivery',
    patches: [
      {
        file: 'host/coordination/ownership/ownership.ts',
        find: 'this.#absencesByGroup.has(group) ? this.#isOther : undefined',
        replace: 'undefined',
      },
    ],
  },
  {
    name: 'last-of-lane-overtakes',
    situation: { workloads: ['shards'], faults: DEPLOYMENT },
    defect: 'sends the last of the requests that come back from an old owner first',
    aim: 'order',
    patches: [
      {
        file: 'host/messaging/requests/lanes.ts',
        find: "lane.state = 'sending'",
        replace:
          "lane.state = 'sending'\nif (lane.last && !lane.last.attempt) this.#send(lane, lane.last, note)",
      },
    ],
  },
  {
    name: 'turns-overlap',
    situation: { workloads: ['shards'], faults: [] },
    defect: 'begins a request while the last one of its key still runs',
    aim: 'delivery',
    patches: [{ file: SHARD, find: '{ inTurn } = call', replace: 'inTurn = false' }],
  },
  {
    name: 'owners-stay-cached',
    situation: { workloads: ['owners'], faults: [['scale-up', 2000, 0]] },
    defect: 'keeps the owners of keys when members change',
    aim: 'recovers',
    patches: [
      {
        file: 'host/coordination/ownership/ownership.ts',
        find: 'this.#rendezvousByFilter.clear()',
        replace: '',
      },
    ],
  },
]

export const jobMutants = rows.map((row): Mutant => ({ by: 'storms of jobs', ...row }))
