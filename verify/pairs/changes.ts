// The planned changes of a cluster: joins, leaves, restarts, and the replacement of a lost host.

import { type Fleet, NEVER, type Process } from './fleet.ts'

export interface Change {
  /** From this size, the change takes the cluster across 16 members. */
  readonly wideSize: number
  readonly hasJoins: boolean
  /** How many of the first members it ends. */
  readonly leavers: (size: number) => number
  /** The leavers still run so long after its begin. */
  readonly leaveMs: number
  /** The hosts of its leavers were lost earlier, so that their leases end during the change. */
  readonly followsLoss?: boolean
  readonly apply: (fleet: Fleet, leavers: readonly Process[]) => unknown
}

const DOWN_MS = 300
const OVERLAP_MS = 1000
const LOOK_EVERY_MS = 50

const JOINS = { hasJoins: true, leavers: () => 0, leaveMs: 0 }
const LEAVES = { wideSize: 17, hasJoins: false, leaveMs: 0, apply: leaveAll }
const SWAPS = { hasJoins: true, leavers: () => 1, leaveMs: 0 }

export const CHANGES = {
  join: { ...JOINS, wideSize: 16, apply: (fleet) => fleet.start() },
  'scale-up': {
    ...JOINS,
    wideSize: 12,
    apply: (fleet) => startMany(fleet, Math.min(fleet.all.length + 2, 7)),
  },
  leave: { ...LEAVES, leavers: () => 1 },
  'scale-down': { ...LEAVES, leavers: (size) => Math.ceil(size / 2) },
  replace: { ...SWAPS, wideSize: 16, apply: (fleet, leavers) => replace(fleet, leavers, 0) },
  'replace-all': {
    wideSize: 10,
    hasJoins: true,
    leavers: (size) => size,
    leaveMs: OVERLAP_MS,
    apply: (fleet, leavers) => replace(fleet, leavers, OVERLAP_MS),
  },
  restart: {
    ...SWAPS,
    wideSize: 17,
    apply: (fleet, leavers) => leaveAll(fleet, leavers).then(() => startAgain(fleet, leavers)),
  },
  respawn: {
    ...SWAPS,
    wideSize: 17,
    leaveMs: -1,
    apply: (fleet, leavers) => {
      for (const one of leavers) fleet.crash(one, 'kill')
      return startAgain(fleet, leavers)
    },
  },
  'replace-lost': {
    ...SWAPS,
    wideSize: 17,
    leaveMs: -NEVER,
    followsLoss: true,
    apply: (fleet) => fleet.start(),
  },
} as const satisfies Record<string, Change>

function startMany(fleet: Fleet, length: number): readonly Process[] {
  return Array.from({ length }, () => fleet.start())
}

function leaveAll(fleet: Fleet, leavers: readonly Process[]): Promise<unknown> {
  return Promise.all(leavers.map((one) => fleet.leave(one)))
}

/** The old processes leave when each new one is ready or has crashed. */
async function replace(fleet: Fleet, leavers: readonly Process[], overlapMs: number) {
  const started = startMany(fleet, leavers.length)
  while (started.some(({ readyMs, stopMs }) => readyMs === NEVER && stopMs === NEVER))
    await fleet.wait(LOOK_EVERY_MS)
  await fleet.wait(overlapMs)
  await leaveAll(fleet, leavers)
}

async function startAgain(fleet: Fleet, leavers: readonly Process[]): Promise<void> {
  await fleet.wait(DOWN_MS)
  for (const { node } of leavers) fleet.start(node.name)
}
