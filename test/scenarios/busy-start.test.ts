// A start of many members costs no more on a slow machine.

import { expect, test } from 'vitest'
import { started } from './mass-start.ts'
import { seconds } from './scenario.ts'

const MEMBERS = 200

/** The costs for each member, if members handle their inputs only once in `turnMs`. */
function costsOfForming(turnMs?: number) {
  const { cluster, joiners, joinEvery, formsWithin, total } = started(MEMBERS)
  const takeTurn = (id: string, everyMs: number) => {
    cluster.resume(id)
    cluster.pause(id)
    cluster.agenda.at(cluster.nowMs + everyMs, () => takeTurn(id, everyMs))
  }
  for (const [at, id] of joiners.entries())
    if (turnMs) cluster.agenda.at(((at * 0.618) % 1) * turnMs, () => takeTurn(id, turnMs))
  joinEvery(20)
  expect(formsWithin(seconds(90))).toBe(true)
  expect(total('suspicions_total')).toBe(0)
  return {
    exchanges: total('push_pulls_dialled_total') / MEMBERS,
    // Probes and their acks depend only on how long the start takes.
    packets: (total('packets_sent_total') - 2 * total('probes_total')) / MEMBERS,
  }
}

test('members with turns of a second need no more packets than fast ones, and few repairs', () => {
  const [fast, busy] = [costsOfForming(), costsOfForming(1000)]
  // The first exchange is the join itself.
  expect(fast.exchanges).toBeLessThan(1.1)
  expect(busy.exchanges).toBeLessThan(2.5)
  expect(busy.packets).toBeLessThanOrEqual(fast.packets)
})

test('a node that a member of a large cluster finds does not gossip that table', () => {
  const { cluster, joiners, joinEvery, formsWithin } = started(140)
  joinEvery(0, joiners.slice(1))
  cluster.run(seconds(10))
  cluster.join('m3', 'm2')
  expect(formsWithin(seconds(10))).toBe(true)
  cluster.run(seconds(3))
  expect(cluster.counter('m2', 'membership_copies_sent_total')).toBeLessThan(50)
})
