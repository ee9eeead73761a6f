// Each checker must accept a valid log and find the error in a modified one. A checker that cannot
// fail would prove nothing.

import { expect, test } from 'vitest'
import { makeConfig } from '../../src/core/index.ts'
import { encodeMessage } from '../../src/core/wire/index.ts'
import { allCheckers, InvariantViolation, Watch } from '../../src/sim/index.ts'
import { aliveOf } from '../core/rig.ts'
import {
  accusation,
  asksOften,
  type Case,
  confirms,
  elsewhere,
  forgets,
  here,
  join,
  type Line,
  leave,
  leaveIntent,
  packet,
  rumor,
  selfAlive,
  sizes,
  starts,
  tells,
  there,
  turns,
  verdict,
} from './observations.ts'
import { stateCases } from './state-cases.ts'

const besideSerf: readonly Line[] = [
  [0, 'a', starts('a', { application: 'serf' })],
  [0, 'a', join],
  [0, 'a', turns('b', 'unknown', 'alive', 1)],
]

const aliveOfB = { kind: 'sent', to: there, bytes: encodeMessage(aliveOf('b', elsewhere)) } as const

const cases: readonly Case[] = [
  ...stateCases,
  {
    id: 'S1',
    what: 'a falling incarnation',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 5)],
      [1, 'a', turns('b', 'alive', 'dead', 5)],
      [40_000, 'a', turns('b', 'dead', 'alive', 6, { address: elsewhere })],
    ],
    modified: [[40_001, 'a', turns('b', 'alive', 'suspect', 5, { address: elsewhere })]],
  },
  {
    id: 'S2',
    what: 'a resurrection at the same incarnation',
    valid: [
      [0, 'a', turns('b', 'unknown', 'alive', 5)],
      [1, 'a', turns('b', 'alive', 'dead', 5)],
      [2, 'a', turns('b', 'dead', 'alive', 6)],
      [3, 'a', turns('b', 'alive', 'left', 6)],
    ],
    modified: [[4, 'a', turns('b', 'left', 'alive', 6)]],
  },
  {
    id: 'S2',
    what: 'the return of one forgotten that nobody can have answered for',
    valid: [
      [0, 'b', { kind: 'started', config: makeConfig({ name: 'b', advertise: there }) }],
      [0, 'b', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'b', turns('b', 'unknown', 'alive', 5)],
      [0, 'a', turns('b', 'unknown', 'alive', 5)],
      [1, 'a', turns('b', 'alive', 'dead', 5)],
      [2, 'a', forgets('b', 5)],
      [3, 'a', turns('b', 'unknown', 'alive', 5)],
      [4, 'b', { kind: 'stopped' }],
      [5, 'a', turns('b', 'alive', 'dead', 5)],
      [40_000, 'a', forgets('b', 5)],
      [41_000, 'a', { kind: 'command', id: 1, command: { kind: 'remove', name: 'b' } }],
      [42_000, 'a', turns('b', 'unknown', 'alive', 5)],
      [43_000, 'a', turns('b', 'alive', 'dead', 5)],
      [80_000, 'a', forgets('b', 5)],
    ],
    modified: [[81_000, 'a', turns('b', 'unknown', 'alive', 5)]],
  },
  {
    id: 'S3',
    what: 'a name taken from a living holder',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      [1, 'a', turns('b', 'alive', 'dead', 1)],
      [40_000, 'a', turns('b', 'dead', 'alive', 2, { address: elsewhere })],
    ],
    modified: [[90_000, 'a', turns('b', 'alive', 'alive', 3, { address: there })]],
  },
  {
    id: 'S3',
    what: 'a name taken from a holder that was asked a few times only',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      ...asksOften(there, 40_000),
      [41_000, 'a', turns('b', 'alive', 'alive', 2, { address: elsewhere })],
      ...asksOften(elsewhere, 90_000).slice(0, 5),
    ],
    modified: [[91_000, 'a', turns('b', 'alive', 'alive', 3, { address: there })]],
  },
  {
    id: 'S3',
    what: 'a name taken after a single pause, without asking again',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      ...asksOften(there, 40_000),
      ...[46_000, 51_000, 56_000, 61_000].map(
        (ms) => [ms, 'a', { kind: 'late', byMs: 5000 }] as const,
      ),
      [61_000, 'a', turns('b', 'alive', 'alive', 2, { address: elsewhere })],
      ...asksOften(elsewhere, 90_000),
      [111_000, 'a', { kind: 'late', byMs: 20_000 }],
    ],
    modified: [[111_000, 'a', turns('b', 'alive', 'alive', 3, { address: there })]],
  },
  {
    id: 'S3',
    what: 'a name taken from the dead before its time',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      [1, 'a', turns('b', 'alive', 'dead', 1)],
    ],
    modified: [[29_000, 'a', turns('b', 'dead', 'alive', 2, { address: elsewhere })]],
  },
  {
    id: 'S3',
    what: 'a name that left, taken without asking its old address',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      [1, 'a', turns('b', 'alive', 'left', 1)],
      ...asksOften(there, 40_000),
      [41_000, 'a', turns('b', 'left', 'alive', 2, { address: elsewhere })],
      [42_000, 'a', turns('b', 'alive', 'left', 2, { address: elsewhere })],
    ],
    modified: [[90_000, 'a', turns('b', 'left', 'alive', 3, { address: there })]],
  },
  {
    id: 'S4',
    what: 'a member that believes its own death',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
    ],
    modified: [[1, 'a', turns('a', 'alive', 'dead', 1, { address: here })]],
  },
  {
    id: 'S4',
    what: 'an incarnation that rises for no reason',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
      [1, 'a', turns('a', 'alive', 'alive', 4, { address: here, cause: 'refute 3' })],
    ],
    modified: [[2, 'a', turns('a', 'alive', 'alive', 5, { address: here })]],
  },
  {
    id: 'S5',
    what: 'an own incarnation that wraps',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
      [1, 'a', turns('a', 'alive', 'alive', 4_294_967_294, { address: here, cause: 'refute 3' })],
    ],
    modified: [
      [2, 'a', turns('a', 'alive', 'alive', 4_294_967_295, { address: here, cause: 'refute 3' })],
    ],
  },
  {
    id: 'S5',
    what: 'a refutation that is not above what it answers',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
      [1, 'a', turns('a', 'alive', 'alive', 4, { address: here, cause: 'refute 3' })],
    ],
    modified: [[2, 'a', turns('a', 'alive', 'alive', 5, { address: here, cause: 'refute 5' })]],
  },
  {
    id: 'S6',
    what: 'a member that is seen again after its leave',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', leave],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
      [1, 'b', turns('a', 'unknown', 'alive', 1, { address: here })],
      [2, 'a', turns('a', 'alive', 'left', 1, { address: here })],
      [3, 'b', turns('a', 'alive', 'left', 1, { address: here })],
    ],
    modified: [[6, 'a', turns('a', 'left', 'alive', 2, { address: here, cause: 'refute 1' })]],
  },
  {
    id: 'S6',
    what: 'a leave that is taken back by others',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
      [1, 'c', turns('a', 'unknown', 'alive', 1, { address: here })],
      [2, 'a', leave],
      [3, 'a', turns('a', 'alive', 'left', 1, { address: here })],
      [4, 'c', turns('a', 'alive', 'left', 1, { address: here })],
    ],
    modified: [[6, 'c', turns('a', 'left', 'alive', 2, { address: here })]],
  },
  {
    id: 'S7',
    what: 'a second death in one life',
    valid: [
      [0, 'a', tells('join', 'b')],
      [1, 'a', tells('update', 'b')],
      [2, 'a', tells('leave', 'b')],
      [3, 'a', tells('join', 'b')],
      [4, 'a', tells('leave', 'b')],
    ],
    modified: [[5, 'a', tells('leave', 'b')]],
  },
  {
    id: 'S8',
    what: 'a death before its time',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      [0, 'a', tells('join', 'b')],
      [1000, 'a', turns('b', 'alive', 'suspect', 1)],
    ],
    modified: [[4900, 'a', tells('failed', 'b', [accusation, verdict])]],
  },
  {
    id: 'S8',
    what: 'a death on the word of a table',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      [1, 'a', turns('b', 'alive', 'dead', 1, { cause: 'packet' })],
      [2, 'a', turns('b', 'dead', 'alive', 2)],
    ],
    modified: [[3, 'a', turns('b', 'alive', 'dead', 2, { cause: 'push-pull' })]],
  },
  {
    id: 'S8',
    what: 'a death without suspicion',
    valid: [
      [0, 'a', tells('join', 'b')],
      [1, 'a', tells('failed', 'b', [{ ...verdict, kind: 'told-dead' }])],
      [2, 'a', tells('join', 'b')],
    ],
    modified: [[3, 'a', tells('failed', 'b', [verdict])]],
  },
  ...['b', 'c', 'ghost', 'a'].map(
    (by): Case => ({
      id: 'S9',
      what: `a confirmation of b by ${by} that must not count`,
      valid: [
        [0, 'a', starts('a')],
        [0, 'a', turns('c', 'unknown', 'alive', 1)],
        [0, 'a', tells('join', 'b')],
        [0, 'a', turns('b', 'unknown', 'alive', 1)],
        [1, 'a', turns('b', 'alive', 'suspect', 1)],
      ],
      modified: [
        [
          30_000,
          'a',
          tells('failed', 'b', [accusation, confirms('c', 1), confirms(by, 2), verdict]),
        ],
      ],
    }),
  ),
  {
    id: 'S10',
    what: 'a member held otherwise than it said',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
      [1, 'b', turns('a', 'unknown', 'alive', 1, { address: here })],
    ],
    modified: [[2, 'c', turns('a', 'unknown', 'alive', 1, { address: here, meta: 7 })]],
  },
  {
    id: 'S10',
    what: 'a member that describes itself anew at the same incarnation',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'start' } }],
      [0, 'a', selfAlive],
      [0, 'a', { kind: 'command', id: 1, command: { kind: 'set-meta', meta: Uint8Array.of(7) } }],
      [1, 'a', turns('a', 'alive', 'alive', 2, { address: here, meta: 7 })],
    ],
    modified: [[2, 'a', turns('a', 'alive', 'alive', 2, { address: here, meta: 8 })]],
  },
  {
    id: 'S11',
    what: 'a queue above its cap',
    valid: [
      [0, 'a', starts('a')],
      [1, 'a', { kind: 'sampled', sizes }],
    ],
    modified: [[2, 'a', { kind: 'sampled', sizes: { ...sizes, queuedUser: 4097 } }]],
  },
  {
    id: 'S11',
    what: 'a row above the cap of the table, the dead counted',
    valid: [
      [0, 'a', starts('a', { membersMax: 2 })],
      [0, 'a', turns('b', 'unknown', 'alive', 1)],
      [1, 'a', turns('c', 'unknown', 'alive', 1)],
      [2, 'a', turns('c', 'alive', 'dead', 1)],
      [3, 'a', forgets('c', 1)],
      [4, 'a', turns('d', 'unknown', 'alive', 1)],
      [5, 'a', turns('d', 'alive', 'dead', 1)],
    ],
    modified: [[6, 'a', turns('e', 'unknown', 'alive', 1)]],
  },
  {
    id: 'S12',
    what: 'a datagram above the size',
    valid: [
      [0, 'a', starts('a', { packetBytesMax: 600 })],
      [0, 'a', join],
      [1, 'a', packet(there, 600)],
    ],
    modified: [[2, 'a', packet(there, 601)]],
  },
  {
    id: 'S12',
    what: 'a rumor passed on too often',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', join],
      [0, 'a', turns('b', 'unknown', 'alive', 1, { address: elsewhere })],
      [0, 'a', turns('c', 'unknown', 'alive', 1)],
      ...[1, 2, 3, 4].map((atMs): Line => [atMs, 'a', rumor(there)]),
      [5, 'a', rumor(elsewhere)],
    ],
    modified: [[6, 'a', rumor(there)]],
  },
  {
    id: 'S12',
    what: 'an alive message beyond the limit, unless it answers a packet',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', join],
      [0, 'a', turns('b', 'unknown', 'alive', 1, { address: elsewhere })],
      [0, 'a', turns('c', 'unknown', 'alive', 1)],
      ...[1, 2, 3, 4].map((atMs): Line => [atMs, 'a', aliveOfB]),
      [5, 'a', { kind: 'heard', from: there, sizeBytes: 50 }],
      [5, 'a', aliveOfB],
    ],
    modified: [[6, 'a', aliveOfB]],
  },
  {
    id: 'S12',
    what: 'an own leave intent beyond the limit and one copy for each member',
    valid: [...besideSerf, ...[1, 2, 3, 4, 5].map((atMs): Line => [atMs, 'a', leaveIntent('a')])],
    modified: [[6, 'a', leaveIntent('a')]],
  },
  {
    id: 'S12',
    what: 'the leave intent of another member beyond the limit and one copy for that member',
    valid: [...besideSerf, ...[1, 2, 3, 4, 5].map((atMs): Line => [atMs, 'a', leaveIntent('b')])],
    modified: [[6, 'a', leaveIntent('b')]],
  },
  {
    id: 'S13',
    what: 'a datagram to a stranger',
    valid: [
      [0, 'a', starts('a')],
      [0, 'a', join],
      [1, 'a', packet(there, 100)],
      [2, 'a', { kind: 'heard', from: elsewhere, sizeBytes: 50 }],
      [3, 'a', packet(elsewhere, 150)],
    ],
    modified: [[4, 'a', packet(elsewhere, 1)]],
  },
  {
    id: 'S13',
    what: 'a stream to a stranger that wrote',
    valid: [
      [0, 'a', starts('a')],
      [2, 'a', { kind: 'heard', from: elsewhere, sizeBytes: 50 }],
    ],
    modified: [[4, 'a', { kind: 'dialled', to: elsewhere }]],
  },
  {
    id: 'S19',
    what: 'a member of another label',
    valid: [
      [0, 'a', starts('a', { label: 'red' })],
      [0, 'b', starts('b', { label: 'red' })],
      [0, 'x', starts('x', { label: 'blue' })],
      [1, 'b', turns('b', 'unknown', 'alive', 1, { cause: 'refute 0' })],
      [1, 'x', turns('x', 'unknown', 'alive', 1, { cause: 'refute 0' })],
      [1, 'a', turns('b', 'unknown', 'alive', 1)],
      [1, 'a', turns('nobody', 'unknown', 'alive', 1)],
    ],
    modified: [[2, 'a', turns('x', 'unknown', 'alive', 1)]],
  },
]

function firstBroken(lines: readonly Line[]): string | undefined {
  const watch = new Watch(allCheckers())
  try {
    for (const [atMs, observer, happening] of lines) {
      watch.observe({ ...happening, atMs, ownMs: atMs, observer })
    }
    return undefined
  } catch (error) {
    if (error instanceof InvariantViolation) return error.id
    throw error
  }
}

for (const { id, what, valid, modified } of cases) {
  test(`${id} catches ${what}`, () => {
    expect(firstBroken(valid)).toBeUndefined()
    expect(firstBroken([...valid, ...modified])).toBe(id)
  })
}

test('every checker has a modified log in which it finds the error', () => {
  const caught = new Set(cases.map(({ id }) => id))
  for (const { id } of allCheckers()) expect(caught).toContain(id)
})

test('an exempt checker is left out', () => {
  expect(allCheckers(['S10']).map(({ id }) => id)).not.toContain('S10')
})
