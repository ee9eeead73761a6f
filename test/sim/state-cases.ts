// Logs about replicated state for the checkers' tests. A checker must accept each valid log and
// find the error in each modified one.

import type { Command, KeyChange, Quorum } from '../../src/core/index.ts'
import { RAISED } from '../../src/core/state/lattices/flag.ts'
import type { SlotContext } from '../../src/core/state/lattices/lattice.ts'
import { applyToRegister, withoutLease } from '../../src/core/state/lattices/register.ts'
import { encodeTable } from '../../src/core/state/lattices/tables.ts'
import {
  adds,
  agreed,
  asks,
  type Case,
  calm,
  ends,
  holds,
  holdsShared,
  keeps,
  reads,
  shows,
  starts,
  tells,
} from './observations.ts'

const RAISED_AT_2: KeyChange = { kind: 'set', key: 'fm\u0000k', version: 2, value: RAISED }
const COUNTER = { kind: 'set', lattice: 'counter', map: 'm', key: 'k' } as const
const COUNT_3: Command = {
  kind: 'state-put',
  map: 'm',
  key: 'k',
  op: { lattice: 'counter', kind: 'add', by: 3 },
}
const RAISE = { lattice: 'flag', kind: 'raise' } as const
const MOST: Quorum = { needed: 'majority', timeoutMs: 1 }

const FOUR = ['a', 'b', 'c', 'd']
/** Four members start, and learn of each other. */
const FOUR_MEMBERS: Case['valid'] = [
  ...FOUR.map((name) => [0, name, starts(name)] as const),
  ...FOUR.flatMap((name) => FOUR.map((other) => [1, name, tells('join', other)] as const)),
]

/** The slot of a counter to which the first process run of `a` has added this amount. */
function counted(up: number): Uint8Array {
  return encodeTable([{ name: 'a', generation: 1, up, down: 0 }])
}

/** The slot of a map after a write with this stamp. A lease that ends becomes a deletion. */
function written(ms: number, lease = false): Uint8Array {
  const op = { lattice: 'register', kind: 'set', value: RAISED, lease } as const
  const context = { actor: { name: 'b', generation: 1 }, stamp: { ms, counter: 0 } }
  return applyToRegister(op, context as SlotContext) ?? RAISED
}

const MAP_SLOT = { kind: 'set', key: 'rm\u0000k' } as const
const MAP_KEY = { lattice: 'register', map: 'm', key: 'k' } as const

export const stateCases: readonly Case[] = [
  {
    id: 'I5',
    what: 'a lost write that followed a deletion which a corrected clock stamped anew',
    valid: [
      [0, 'a', adds('b', 1, { ...MAP_SLOT, version: 1, value: withoutLease(written(9000, true)) })],
      [1, 'a', adds('b', 1, { ...MAP_SLOT, version: 2, value: withoutLease(written(1000, true)) })],
      [2, 'a', adds('b', 1, { ...MAP_SLOT, version: 3, value: written(2000) })],
      [2, 'a', reads({ ...MAP_KEY, kind: 'set', joined: written(2000) })],
      [3, 'a', shows('b', 1, 'set', 'k', 2)],
    ],
    modified: [
      [4, 'a', reads({ ...MAP_KEY, kind: 'delete', joined: undefined })],
      [5, 'a', shows('b', 1, 'set', 'k', 3)],
    ],
  },
  {
    id: 'I2',
    what: 'a base that falls',
    valid: [
      [0, 'a', holds('b', 1, 5, 3)],
      [1, 'a', holds('b', 1, 7, 3)],
      [2, 'a', holds('b', 2, 1, 0)],
    ],
    modified: [[3, 'a', holds('b', 2, 0, 0)]],
  },
  {
    id: 'I2',
    what: 'more forgotten than held',
    valid: [[0, 'a', holds('b', 1, 5, 5)]],
    modified: [[1, 'a', holds('b', 1, 6, 7)]],
  },
  {
    id: 'I3',
    what: 'a base beyond what is shown',
    valid: [
      [0, 'b', starts('b')],
      [1, 'b', shows('b', 1, 'set', 'k', 2)],
      [1, 'b', shows('b', 1, 'delete', 'k', 3)],
      [2, 'a', shows('b', 1, 'set', 'k', 2)],
      [3, 'a', holds('b', 1, 2, 0)],
    ],
    modified: [[4, 'a', holds('b', 1, 3, 0)]],
  },
  {
    id: 'I6',
    what: 'an older version after a newer one',
    valid: [
      [0, 'a', shows('b', 1, 'set', 'k', 2)],
      [1, 'a', shows('b', 1, 'set', 'k', 5)],
      [2, 'a', shows('b', 2, 'set', 'k', 2)],
    ],
    modified: [[3, 'a', shows('b', 1, 'set', 'k', 6)]],
  },
  {
    id: 'I6',
    what: 'a deleted key that comes back',
    valid: [
      [0, 'a', shows('b', 1, 'set', 'k', 2)],
      [1, 'a', shows('b', 1, 'delete', 'k', 3)],
    ],
    modified: [[2, 'a', shows('b', 1, 'set', 'k', 2)]],
  },
  {
    id: 'I12',
    what: 'a life that begins where one before it has been',
    valid: [
      [0, 'a', keeps(5, 1, 'x')],
      [1, 'a#2', keeps(6, 1, 'y')],
      [2, 'b', keeps(5, 1, 'z')],
    ],
    modified: [[3, 'a#3', keeps(6, 9, 'x')]],
  },
  {
    id: 'I12',
    what: 'a version that means two things',
    valid: [
      [0, 'a', keeps(5, 1, 'x')],
      [1, 'a', keeps(5, 1, 'x')],
      [2, 'a', keeps(7, 1, 'y')],
    ],
    modified: [[3, 'a', keeps(5, 1, 'y')]],
  },
  {
    id: 'I5',
    what: 'a shared value that is gone without a deletion',
    valid: [
      [0, 'a', adds('b', 1, { kind: 'set', key: 'fm\u0000k', version: 2, value: RAISED })],
      [1, 'a', reads({ kind: 'set', lattice: 'flag', map: 'm', key: 'k', joined: RAISED })],
    ],
    modified: [
      [2, 'a', reads({ kind: 'delete', lattice: 'flag', map: 'm', key: 'k', joined: undefined })],
      // Checked only when time has moved on.
      [3, 'a', shows('b', 1, 'set', 'k', 2)],
    ],
  },
  {
    id: 'I4',
    what: 'own keys that a survivor held, and a newcomer lacks in the end',
    valid: [
      [0, 'a', starts('a')],
      [0, 'b', starts('b')],
      [1, 'b', holds('b', 5, 3, 0)],
      [2, 'a', holds('b', 5, 3, 0)],
      [3, 'a', calm],
      [3, 'b', calm],
      [4, 'a', agreed],
    ],
    modified: [
      [5, 'c', starts('c')],
      [6, 'c', agreed],
    ],
  },
  {
    id: 'I4',
    what: 'a shared value that a survivor held, and another does not read in the end',
    valid: [
      [0, 'a', starts('a')],
      [0, 'b', starts('b')],
      [1, 'b', adds('b', 1, RAISED_AT_2)],
      [1, 'b', reads({ kind: 'set', lattice: 'flag', map: 'm', key: 'k', joined: RAISED })],
      [1, 'b', holdsShared('b', 1, 2)],
      [2, 'b', calm],
      [2, 'a', calm],
      [3, 'b', agreed],
    ],
    modified: [[4, 'a', agreed]],
  },
  {
    id: 'I7',
    what: 'a deed that is counted twice',
    valid: [
      [0, 'a', starts('a')],
      [1, 'a', asks(7, COUNT_3)],
      [1, 'a', adds('a', 1, { kind: 'set', key: 'cm\u0000k', version: 2, value: counted(3) })],
      [1, 'a', reads({ ...COUNTER, joined: counted(3) })],
      [1, 'a', ends(7, { kind: 'ok' })],
      [2, 'a', agreed],
    ],
    modified: [
      [3, 'a', reads({ ...COUNTER, joined: counted(6) })],
      [3, 'a', agreed],
    ],
  },
  {
    id: 'I7',
    what: 'a deed of one who lives that is not counted',
    valid: [
      [0, 'a', starts('a')],
      [1, 'a', asks(7, COUNT_3)],
      [1, 'a', adds('a', 1, { kind: 'set', key: 'cm\u0000k', version: 2, value: counted(3) })],
      [1, 'a', ends(7, { kind: 'ok' })],
    ],
    modified: [[2, 'b', agreed]],
  },
  {
    id: 'I11',
    what: 'a majority that does not find what a majority holds',
    valid: [
      [0, 'a', starts('a')],
      [0, 'b', starts('b')],
      [0, 'c', starts('c')],
      [1, 'a', asks(1, { kind: 'state-set', key: 'k', value: new Uint8Array(), acks: MOST })],
      [1, 'a', shows('a', 1, 'set', 'k', 2)],
      [1, 'a', holds('a', 1, 2, 0)],
      [2, 'b', shows('a', 1, 'set', 'k', 2)],
      [2, 'b', holds('a', 1, 2, 0)],
      [3, 'a', ends(1, { kind: 'acknowledged', acked: 2, needed: 2 })],
      [4, 'b', asks(2, { kind: 'state-sync', peers: 'majority', timeoutMs: 1 })],
      [5, 'b', ends(2, { kind: 'synced', synced: 1, needed: 1 })],
    ],
    modified: [
      [6, 'c', asks(3, { kind: 'state-sync', peers: 'majority', timeoutMs: 1 })],
      [7, 'c', ends(3, { kind: 'synced', synced: 1, needed: 1 })],
    ],
  },
  {
    id: 'I11',
    what: 'a flag that others are said to hold, since somebody has raised it already',
    valid: [
      [0, 'a', starts('a')],
      [0, 'b', starts('b')],
      [0, 'c', starts('c')],
      [1, 'a', adds('b', 1, RAISED_AT_2)],
      [1, 'a', holdsShared('b', 1, 2)],
      [2, 'a', asks(1, { kind: 'state-put', map: 'm', key: 'k', op: RAISE, acks: MOST })],
      [3, 'a', ends(1, { kind: 'acknowledged', acked: 2, needed: 2 })],
      [3, 'b', holdsShared('b', 1, 2)],
      [4, 'b', asks(2, { kind: 'state-sync', peers: 'majority', timeoutMs: 1 })],
      [5, 'b', ends(2, { kind: 'synced', synced: 1, needed: 1 })],
    ],
    modified: [
      [6, 'c', asks(3, { kind: 'state-sync', peers: 'majority', timeoutMs: 1 })],
      [7, 'c', ends(3, { kind: 'synced', synced: 1, needed: 1 })],
    ],
  },
  {
    id: 'I11',
    what: 'a lost write, unless a second process with the name of the reader acknowledged it',
    valid: [
      [0, 'a', starts('a')],
      [0, 'b', starts('b')],
      [1, 'impostor', starts('b')],
      [2, 'a', asks(1, { kind: 'state-set', key: 'k', value: new Uint8Array(), acks: MOST })],
      [2, 'a', shows('a', 1, 'set', 'k', 2)],
      [2, 'a', holds('a', 1, 2, 0)],
      [3, 'impostor', { kind: 'stopped' }],
      [4, 'a', ends(1, { kind: 'acknowledged', acked: 2, needed: 2 })],
      [5, 'b', asks(2, { kind: 'state-sync', peers: 'majority', timeoutMs: 1 })],
      [6, 'b', ends(2, { kind: 'synced', synced: 0, needed: 1 })],
    ],
    modified: [
      [7, 'a', asks(3, { kind: 'state-set', key: 'k', value: new Uint8Array(), acks: MOST })],
      [7, 'a', shows('a', 1, 'set', 'k', 3)],
      [7, 'a', holds('a', 1, 3, 0)],
      [8, 'a', ends(3, { kind: 'acknowledged', acked: 2, needed: 2 })],
      [9, 'b', asks(4, { kind: 'state-sync', peers: 'majority', timeoutMs: 1 })],
      [10, 'b', ends(4, { kind: 'synced', synced: 0, needed: 1 })],
    ],
  },
  {
    id: 'I11',
    what: 'a majority that is none',
    valid: [
      [0, 'a', starts('a')],
      [1, 'a', tells('join', 'b')],
      [1, 'a', tells('join', 'c')],
      [2, 'a', asks(1, { kind: 'state-set', key: 'k', value: new Uint8Array(), acks: MOST })],
    ],
    modified: [[3, 'a', ends(1, { kind: 'acknowledged', acked: 1, needed: 1 })]],
  },
  {
    id: 'I11',
    what: 'a half that has the oldest writer',
    valid: [
      ...FOUR_MEMBERS,
      [1, 'a', holds('a', 1, 1, 0)],
      [1, 'a', holds('b', 2, 1, 0)],
      [2, 'a', asks(1, { kind: 'state-set', key: 'k', value: new Uint8Array(), acks: MOST })],
    ],
    modified: [[600, 'a', ends(1, { kind: 'acknowledged', acked: 2, needed: 2 })]],
  },
  {
    id: 'I11',
    what: 'two halves that are both a majority',
    valid: [
      ...FOUR_MEMBERS,
      [1, 'b', holds('a', 1, 1, 0)],
      [1, 'c', holds('a', 1, 1, 0)],
      [2, 'b', asks(1, { kind: 'state-set', key: 'k', value: new Uint8Array(), acks: MOST })],
      [2, 'b', shows('b', 2, 'set', 'k', 2)],
      [2, 'b', holds('b', 2, 2, 0)],
      [600, 'b', ends(1, { kind: 'acknowledged', acked: 2, needed: 2 })],
      [601, 'c', asks(2, { kind: 'state-sync', peers: 'majority', timeoutMs: 1000 })],
    ],
    modified: [[1200, 'c', ends(2, { kind: 'synced', synced: 1, needed: 1 })]],
  },
]
