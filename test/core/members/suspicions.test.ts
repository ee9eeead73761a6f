// Tests how long a suspicion lasts after members have gone, and how a refutation reaches an accuser that has missed it.

import { expect, test } from 'vitest'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

const [BOB, CAROL, DAVE] = [peerAddress(2), peerAddress(3), peerAddress(4)]

test.each([
  ['has left', 'dead', 'dave', false],
  ['has failed', 'suspect', 'bob', false],
  ['has left a strict node', 'suspect', 'dave', true],
])('after the fourth member %s, a suspect is %s in 4 s', (_, status, from, strict) => {
  const rig = new Rig({ strict })
  rig.packet(BOB, aliveOf('bob', BOB), aliveOf('carol', CAROL), aliveOf('dave', DAVE))
  rig.packet(BOB, { kind: 'dead', incarnation: 1, node: 'dave', from })
  rig.packet(BOB, { kind: 'suspect', incarnation: 1, node: 'carol', from: 'bob' })
  rig.run(4100)
  expect(rig.core.memberView('carol')?.status).toBe(status)
})

test('an accuser that has missed the refutation gets it again, but not a member that only passes the accusation on', () => {
  const rig = new Rig({ probeIntervalMs: 0 })
  const accusation = { kind: 'suspect', incarnation: 5, node: 'me', from: 'bob' } as const
  rig.packet(BOB, aliveOf('bob', BOB), aliveOf('carol', CAROL), accusation)
  rig.run(10_000)
  expect(rig.sent(rig.packet(CAROL, accusation))).toEqual([])
  expect(rig.sent(rig.packet(BOB, accusation))).toMatchObject([
    { to: String(BOB), message: { kind: 'alive', node: 'me', incarnation: 6 } },
  ])
})
