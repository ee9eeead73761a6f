// Defects in what a store adds to a partition, each with the rule of `npm run verify api-storm` that it breaks.

import type { Mutant, Patch } from './mutant.ts'

/** `file` is a path below `src/host`. */
type Row = Omit<Mutant, 'patches'> & Patch

const HALVES = {
  workloads: ['ties', 'quorums'],
  nodes: 2,
  stores: ['shared'],
  faults: [['halves', 6000, 62_000]],
} as const

const rows: readonly Row[] = [
  {
    name: 'both-halves-win-the-tie',
    situation: HALVES,
    defect: 'takes any answer of the store for a win',
    aim: 'partition',
    file: 'coordination/council/witness.ts',
    find: 'row && winnerIn(row, tie)',
    replace: 'row && processId',
  },
  {
    name: 'two-stores-break-a-tie',
    situation: { ...HALVES, stores: ['shared', 'other'] },
    defect: 'lets each half ask a database of its own',
    aim: 'partition',
    file: 'coordination/council/shared-store.ts',
    find: 'answer.read < row.rank',
    replace: 'false',
  },
  {
    name: 'store-breaks-no-tie',
    situation: { ...HALVES, faults: [['crash', 6000, 40_000]] },
    defect: 'waits for the lost host of the first voter',
    aim: 'time',
    file: 'coordination/council/next-seats.ts',
    find: 'seats.length % 2 === 0 && mayUseStore(parts)',
    replace: 'false',
  },
  {
    name: 'cut-off-member-stays-ready',
    situation: HALVES,
    defect: 'ignores the answer of the side that goes on',
    aim: 'partition',
    file: 'state/storage/other-side.ts',
    find: 'this.#parts.clock.now() < this.#untilMs',
    replace: 'false',
  },
  {
    name: 'last-member-is-unready',
    situation: { ...HALVES, nodes: 3, faults: [['crash-many', 6000, 40_000]] },
    defect: 'fails the readiness of a member although no other side goes on',
    aim: 'partition',
    file: 'state/storage/other-side.ts',
    find: 'this.#parts.clock.now() < this.#untilMs',
    replace: 'true',
  },
  {
    name: 'other-side-is-not-read',
    situation: HALVES,
    defect: 'leaves the writes of the other side in the store',
    aim: 'time',
    file: 'state/storage/store-posts.ts',
    find: 'log.expectNews()',
    replace: '',
  },
  {
    name: 'cut-off-broadcast-resolves',
    situation: HALVES,
    defect: 'confirms a broadcast that the other side misses',
    aim: 'partition',
    file: 'cut-off.ts',
    find: "council.state.kind === 'cut-off'",
    replace: 'false',
  },
]

export const tieMutants: readonly Mutant[] = rows.map(({ file, find, replace, ...row }) => ({
  ...row,
  patches: [{ file: `host/${file}`, find, replace }],
}))
