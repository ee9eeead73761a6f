// One core among thousands of invented members, through a mass crash and a deployment.

import { expect, test } from 'vitest'
import { metaOfTags } from '../../../src/core/contract/meta.ts'
import { encodeMessage } from '../../../src/core/wire/messages.ts'
import { aliveOf, peerAddress, Rig, rowOf } from '../rig.ts'

const meta = metaOfTags(new Map()) ?? new Uint8Array(0)
const SEED = peerAddress(2)
const range = (from: number, count: number) => Array.from({ length: count }, (_, at) => from + at)
const report = (n: number, witness = 'm3') =>
  ({ kind: 'dead', incarnation: 1, node: `m${n}`, from: 'm2', witness }) as const
const leaving = (n: number) =>
  ({ kind: 'dead', incarnation: 1, node: `m${n}`, from: `m${n}` }) as const
const joining = (n: number) => aliveOf(`m${n}`, peerAddress(n), { meta })

/** A core whose table is full: itself, and the members m2 to m<size>. */
function among(size: number): Rig {
  const rig = new Rig({ membersMax: size, compression: false })
  const target = { address: SEED, seed: 'm2' }
  const effects = rig.step({ kind: 'command', id: 0, command: { kind: 'join', targets: [target] } })
  const [stream = 0] = effects.flatMap((effect) => (effect.kind === 'open' ? [effect.stream] : []))
  const nodes = range(2, size - 1).map((n) => rowOf(`m${n}`, peerAddress(n), { meta }))
  const table = { kind: 'pushPull', join: true, nodes, userState: new Uint8Array(0) } as const
  rig.step({ kind: 'opened', stream, peer: SEED })
  rig.step({ kind: 'received', stream, bytes: rig.packed(encodeMessage(table)) })
  rig.run(100)
  expect(rig.core.size).toBe(size)
  return rig
}

const statusOf = (rig: Rig, n: number) => rig.core.memberView(`m${n}`)?.status

test('2,000 of 10,000 members that crash together fail within a second', () => {
  const rig = among(10_000)
  const crashed = range(1000, 2000)
  for (const n of crashed) rig.packet(SEED, report(n))
  rig.run(1000)
  expect(crashed.filter((n) => statusOf(rig, n) !== 'dead').length).toBe(0)
  expect(rig.core.size).toBe(8000)
})

test('among 1,500 reports, a member that refutes stays alive, and other pings are still sent', () => {
  const rig = among(2000)
  for (const n of range(100, 1500)) rig.packet(SEED, report(n))
  rig.packet(SEED, report(1700))
  rig.run(200)
  rig.packet(SEED, aliveOf('m1700', peerAddress(1700), { meta, incarnation: 2 }))
  const asked = { seqNo: 1, node: 'm3', target: peerAddress(3).ip, port: 7946, nack: true }
  const source = { sourceAddr: SEED.ip, sourcePort: 7946, sourceNode: 'm2' }
  const relayed = rig.sent(rig.packet(SEED, { kind: 'indirectPing', ...asked, ...source }))
  expect(relayed).toContainEqual({
    to: String(peerAddress(3)),
    message: expect.objectContaining({ kind: 'ping' }),
  })
  rig.run(1000)
  expect([statusOf(rig, 1599), statusOf(rig, 1700)]).toEqual(['dead', 'alive'])
})

test('reports that prove nothing start at most 512 checks, since each opens a connection', () => {
  const rig = among(2000)
  for (const n of range(100, 1500)) rig.packet(SEED, report(n, 'unknown'))
  expect(rig.count('crash_checks_total')).toBe(512)
})

test('a deployment replaces 1,500 of 2,000 members in a full table, and no newcomer is refused', () => {
  const rig = among(2000)
  for (const n of range(100, 1500)) {
    rig.packet(SEED, leaving(n), joining(2000 + n))
    rig.now += 5
  }
  expect(rig.count('rx_drop_table_full_total')).toBe(0)
  expect(rig.core.size).toBe(2000)
})

test('a newcomer takes the row of the member that left first, which is still listed as left', () => {
  const rig = among(1000)
  for (const n of [20, 10]) {
    rig.packet(SEED, leaving(n))
    rig.run(10)
  }
  rig.packet(SEED, joining(1001))
  expect([1001, 20].map((n) => statusOf(rig, n))).toEqual(['alive', 'left'])
  // Only a member without a row is pinged before an old message about it counts.
  const pinged = rig.sent(rig.packet(SEED, joining(10), joining(20))).map(({ to }) => to)
  expect(new Set(pinged)).toEqual(new Set([String(peerAddress(20))]))
  expect(statusOf(rig, 20)).toBe('left')
})

test('a living member never loses its row to a newcomer', () => {
  const rig = among(1000)
  rig.packet(SEED, joining(1001))
  expect(statusOf(rig, 1001)).toBeUndefined()
  expect(rig.count('rx_drop_table_full_total')).toBe(1)
})
