// Defects of the council and its leases, each with the rule of `npm run verify api-storm` that it breaks.

import type { Mutant, Patch } from './mutant.ts'

/** `file` is a path below `src/host/coordination`. */
type Row = Omit<Mutant, 'patches'> & Patch

const HALVES = { workloads: ['quorums'], faults: [['halves', 6000, 15_000]], restMs: 0 } as const
const SPLIT = { workloads: ['singletons'], faults: [['partition', 5000, 70_000]] } as const
/** So late that a new process gets no seat before an old one leaves. */
const ROLL = [['roll', 20_000, 4000]] as const
/** Members without a seat hear of no claim or token but their own. */
const ONE_SEAT = ['service', 'worker', 'worker'] as const
const CLOCKS = [
  ['clock', 1000, 0],
  ['clock', 4000, 0],
] as const

const rows: readonly Row[] = [
  {
    name: 'half-is-a-quorum',
    situation: HALVES,
    defect: 'lets half of the seats decide without the first one',
    aim: 'partition',
    file: 'council/term.ts',
    find: 'votes > seats.length',
    replace: 'votes >= seats.length',
  },
  {
    name: 'first-seat-breaks-no-tie',
    situation: HALVES,
    defect: 'stops both halves of the seats',
    aim: 'partition',
    file: 'council/term.ts',
    find: '? 3 : 2',
    replace: '? 2 : 2',
  },
  {
    name: 'silence-ends-a-seat',
    situation: SPLIT,
    defect: 'lets a roll call pass without the seats that have fallen silent',
    aim: 'duplicates',
    file: 'council/roll-call.ts',
    find: 'host, releases } = roll',
    replace: 'host, releases } = { ...roll, allowsSplit: true }',
  },
  {
    name: 'silence-frees-a-lease',
    situation: SPLIT,
    defect: 'takes a member that has failed in silence for one that has exited',
    aim: 'duplicates',
    file: 'council/attendance.ts',
    find: "status === 'left' || hasCrashed",
    replace: 'true',
  },
  {
    name: 'exit-frees-no-lease',
    situation: { workloads: ['singletons'], faults: [['kill-many', 8000, 20_000]], nodes: 5 },
    defect: 'keeps the key of a killed process until its lease ends',
    aim: 'time',
    file: 'leases/protocol/claims.ts',
    find: 'this.#parts.hasExited(holder, run)',
    replace: 'false',
  },
  {
    name: 'promised-seat-votes',
    situation: { workloads: ['handovers'], faults: ROLL, nodes: 3, roles: ONE_SEAT, delayMs: 20 },
    defect: 'counts the vote of a seat that has promised a later term',
    aim: 'duplicates',
    file: 'council/council.ts',
    find: '!this.#acceptor.isChanging &&\n',
    replace: '',
  },
  {
    name: 'claims-stay-behind',
    situation: { workloads: ['jobs'], faults: ROLL },
    defect: 'copies no claim to the seats of a new term',
    aim: 'duplicates',
    file: 'leases/voter/claim-records.ts',
    find: 'of rows)',
    replace: 'of [])',
  },
  {
    name: 'token-follows-the-clock',
    situation: { workloads: ['locks'], faults: CLOCKS },
    defect: 'hands out the clock of the caller as its token',
    aim: 'order',
    file: 'leases/caller/lease.ts',
    find: 'return this.#parts.run.token',
    replace: 'return (this.#parts.clock.now() + this.#parts.clock.wallOffset()) * 1000',
  },
  {
    name: 'any-token-gets-a-vote',
    situation: { workloads: ['handles'], faults: CLOCKS, nodes: 6, roles: ONE_SEAT },
    defect: 'votes for a token below the last one of the key',
    aim: 'order',
    file: 'council/tokens.ts',
    find: 'token <= Math.max(before, this.#floor)',
    replace: 'false',
  },
  {
    name: 'end-is-not-reported',
    situation: { workloads: ['jobs'], faults: [['roll', 8000, 0]], delayMs: 20 },
    defect: 'confirms the end of a job without asking the seats',
    aim: 'duplicates',
    file: 'leases/caller/run.ts',
    find: 'return reports.send(claim, ',
    replace: 'return Promise.resolve(true, ',
  },
  {
    name: 'minimum-is-ignored',
    situation: { ...HALVES, faults: [['halves', 6000, 35_000]] },
    defect: 'grants a key with fewer members than the option quorum asks for',
    aim: 'partition',
    file: 'leases/caller/run.ts',
    find: 'this.#parts.minimumOf(this.call.quorum)',
    replace: '0',
  },
  {
    name: 'split-brain-is-refused',
    situation: { ...HALVES, faults: [['halves', 6000, 35_000]], splitBrain: 'allow' },
    defect: "stops one side although splitBrain is 'allow'",
    aim: 'partition',
    file: 'council/roll-call-rule.ts',
    find: 'absent.length > 0 && !allowsSplit',
    replace: 'absent.length > 0',
  },
  {
    name: 'name-settles-nothing',
    situation: { workloads: ['locks'], faults: [['move', 5000, 0]], nodes: 2 },
    defect: 'waits for a lost seat that the name no longer lists',
    aim: 'settles',
    file: 'council/listing.ts',
    find: 'return this.#answeredMs >= sinceMs + DELISTED_MS',
    replace: 'return false',
  },
]

export const councilMutants: readonly Mutant[] = rows.map(({ file, find, replace, ...row }) => ({
  ...row,
  patches: [{ file: `host/coordination/${file}`, find, replace }],
}))
