// Defects by which something that follows a write misses it. The workload `causality` must find each, unless its row names another.

import type { Mutant, Patch } from './mutant.ts'

type Row = Pick<Mutant, 'name' | 'defect' | 'aim' | 'situation'> & Patch

const CALM: NonNullable<Mutant['situation']> = { workloads: ['causality'], faults: [] }

const rows: readonly Row[] = [
  {
    name: 'link-ignores-marks',
    defect: 'delivers the messages behind a write mark at once',
    aim: 'order',
    file: 'host/network/links/inbox.ts',
    find: 'if (wait !== undefined) this.#pauseFor(wait)',
    replace: '',
  },
  {
    name: 'event-has-no-marks',
    defect: 'sends events without the marks of their author',
    aim: 'order',
    file: 'core/events/user-events.ts',
    find: 'written.length > 0',
    replace: 'false',
  },
  {
    name: 'release-has-no-marks',
    // Among few members, all fetch a large write before it has resolved.
    situation: { ...CALM, nodes: 12 },
    defect: 'releases a lock without the marks of its holder',
    aim: 'order',
    file: 'host/coordination/leases/caller/run.ts',
    find: 'hasWon ? this.traces() : undefined',
    replace: 'undefined',
  },
  {
    name: 'update-takes-no-lock',
    defect: 'updates a key while other members do',
    aim: 'delivery',
    file: 'host/state/keyed-writes.ts',
    find: 'await lock(`hearsay:update',
    replace: 'return await section(new AbortController())\n      await lock(`hearsay:update',
  },
  {
    name: 'delete-is-not-repeated',
    defect: 'removes only the writes that had arrived at the call',
    aim: 'order',
    file: 'host/state/deletes.ts',
    find: 'missed.length === 0 ?',
    replace: 'missed.length >= 0 ?',
  },
  {
    name: 'delete-removes-later-writes',
    situation: { workloads: ['rewrites'], faults: [] },
    defect: 'repeats a delete over each write that the members report',
    aim: 'order',
    file: 'host/state/write-times.ts',
    find: 'ms > roundTripMs',
    replace: 'ms >= 0 * roundTripMs',
  },
  {
    name: 'clear-removes-later-adds',
    situation: { workloads: ['rewrites'], faults: [] },
    defect: 'clears a set again after it has caught up',
    aim: 'order',
    file: 'host/state/deletes.ts',
    find: '.filter(wasHeld)',
    replace: '.filter((slot) => wasHeld(slot) || true)',
  },
  {
    name: 'lock-resolves-while-cut-off',
    situation: { workloads: ['cut-off-holders'], nodes: 3, faults: [['partition', 6000, 50_000]] },
    defect: 'resolves a lock whose writes only its own side has',
    aim: 'delivery',
    file: 'host/coordination/lock.ts',
    find: 'scope.hasWritten &&',
    replace: 'false &&',
  },
]

export const causalityMutants: readonly Mutant[] = rows.map(({ file, find, replace, ...row }) => ({
  situation: CALM,
  ...row,
  patches: [{ file, find, replace }],
}))
