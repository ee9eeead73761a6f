// Many members start where joins cannot travel in batches, or so slowly that the start takes minutes.

import { expect, test } from 'vitest'
import type { MemberOptions } from '../../src/sim/index.ts'
import { started } from './mass-start.ts'
import { seconds } from './scenario.ts'

test('joins are gossiped after all if members cannot connect to each other', () => {
  const { cluster, joiners, joinEvery, machineOf } = started(170, { tcpTimeoutMs: 1000 })
  joinEvery(0, joiners.slice(0, 128))
  cluster.run(seconds(3))
  joinEvery(0, joiners.slice(128))
  cluster.run(8)
  cluster.block('tcp')
  cluster.run(seconds(20))
  // Gossip alone misses a few members, since no push/pull repairs it.
  const rows = joiners.reduce((sum, id) => sum + machineOf(id).size, 0)
  expect(rows / joiners.length).toBeGreaterThan(165)
})

test.each<[string, MemberOptions, MemberOptions]>([
  ['in strict mode', { strict: true }, {}],
  ['beside Serf', { application: 'serf' }, {}],
  ['beside memberlist', {}, { meta: new Uint8Array() }],
])('%s all joins are gossiped', (_, all, seed) => {
  const { cluster, joinEvery, formsWithin, total } = started(140, all)
  cluster.restart('m1', seed)
  joinEvery(0)
  expect(formsWithin(seconds(90))).toBe(true)
  expect(total('join_batches_total')).toBe(0)
})

test('a start of two minutes does not look like a deployment, so no member opens a feed', () => {
  const { joinEvery, formsWithin, total } = started(310, { probeIntervalMs: 0 })
  joinEvery(420)
  expect(formsWithin(seconds(150))).toBe(true)
  expect(total('state_messages_sent_total')).toBe(0)
})
