// The joins of a large cluster travel along the tree, and comparisons repair what it loses.

import { expect, test } from 'vitest'
import { ipv4, Random } from '../../src/core/index.ts'
import { Member } from '../../src/core/kernel/swim/member.ts'
import { started } from './mass-start.ts'
import { seconds } from './scenario.ts'

const MEMBERS = 60

/** A calm cluster, and further nodes that have not joined it. */
function formed(newcomers: number, options = {}) {
  const all = started(MEMBERS + newcomers, options)
  const members = ['m1', ...all.joiners.slice(0, MEMBERS - 1)]
  all.joinEvery(20, members.slice(1))
  all.cluster.run(seconds(12))
  const late = all.joiners.slice(MEMBERS - 1)
  const know = (name: string, ids = members) =>
    ids.every((id) => all.machineOf(id).memberView(name)?.status === 'alive')
  return { ...all, members, late, know }
}

const WITHOUT_PROBES = { probeIntervalMs: 0 }

test('a single join costs each member one packet and one comparison, without gossip', () => {
  const { cluster, late, know, total } = formed(1, WITHOUT_PROBES)
  const [packets, copies] = [total('packets_sent_total'), total('membership_copies_sent_total')]
  cluster.seeds(late[0] as string, 'm1')
  expect(cluster.runUntil(() => know(late[0] as string), 100)).toBeDefined()
  expect(total('packets_sent_total') - packets).toBeLessThan(1.1 * MEMBERS)
  cluster.run(seconds(2))
  expect(total('packets_sent_total') - packets).toBeLessThan(3.2 * MEMBERS)
  expect(total('membership_copies_sent_total')).toBe(copies)
})

test('a join through five seeds costs hardly more than through one', () => {
  const { cluster, late, know, total } = formed(1, WITHOUT_PROBES)
  const packets = total('packets_sent_total')
  for (const seed of ['m1', 'm2', 'm3', 'm4', 'm5']) cluster.join(late[0] as string, seed)
  cluster.run(100)
  expect(know(late[0] as string)).toBe(true)
  expect(total('packets_sent_total') - packets).toBeLessThanOrEqual(MEMBERS + 10)
})

test.each([
  ['with compression', {}],
  ['without compression', { compression: false }],
])('joins with large tags fit the packets of the tree, %s', (_, options) => {
  const { cluster, late, joinEvery, formsWithin, total } = formed(30, options)
  const random = new Random(1)
  const noise = () => Array.from({ length: 60 }, () => random.bits().toString(36)).join('')
  for (const id of late) cluster.restart(id, { ...options, tags: new Map([['noise', noise()]]) })
  const exchanges = total('push_pulls_dialled_total')
  joinEvery(25, late)
  expect(formsWithin(seconds(3))).toBe(true)
  // Each join is one exchange. Packets that overtake each other cause a few repairs.
  expect(total('push_pulls_dialled_total') - exchanges).toBeLessThan(1.5 * late.length)
  expect(cluster.network.tally.oversize).toBe(0)
})

test('all members learn of joins although a fifth of the packets is lost', () => {
  const { cluster, late, joinEvery, formsWithin } = formed(20)
  cluster.disturb({ loss: 0.2 })
  joinEvery(50, late)
  expect(formsWithin(seconds(10))).toBe(true)
})

test('a join reaches all although the root has just been lost', () => {
  const { cluster, late, members, know } = formed(1)
  const positionOf = (name: string) => new Member(name, ipv4(0, 0, 0, 0, 1), 0).ringPosition
  const [root = '', ...others] = members.toSorted(
    (one, other) => positionOf(one) - positionOf(other),
  )
  cluster.crash(root)
  cluster.seeds(late[0] as string, others[0] as string)
  expect(cluster.runUntil(() => know(late[0] as string, others), seconds(3))).toBeDefined()
})

test('two large clusters that meet exchange their tables, and gossip hardly any row', () => {
  const { cluster, late, formsWithin, total } = formed(MEMBERS)
  const [seed = '', ...rest] = late
  for (const id of rest) cluster.seeds(id, seed)
  cluster.run(seconds(12))
  const copies = total('membership_copies_sent_total')
  cluster.join(seed, 'm1')
  expect(formsWithin(seconds(5))).toBe(true)
  // Gossip would cost each member several copies of each of the 60 rows.
  expect((total('membership_copies_sent_total') - copies) / (2 * MEMBERS)).toBeLessThan(30)
})

test('a join that waits at a blocked seed keeps its connection, and gets the table on it', () => {
  const { cluster, late, machineOf } = formed(1)
  const newcomer = late[0] as string
  cluster.pause('m1')
  cluster.seeds(newcomer, 'm1')
  cluster.run(seconds(25))
  expect(cluster.counter(newcomer, 'joins_failed_total')).toBeGreaterThan(0)
  cluster.resume('m1')
  cluster.run(100)
  expect(machineOf(newcomer).size).toBe(MEMBERS + 1)
  expect(cluster.counter(newcomer, 'push_pulls_dialled_total')).toBe(1)
})
