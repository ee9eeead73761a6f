// Without messages there is no gossip tick: an idle member wakes only for probes and rare
// exchanges. memberlist wakes five more times a second.

import { expect } from 'vitest'
import { minutes, scenario } from './scenario.ts'

scenario('an idle member sleeps between its probes', ({ start }) => {
  const cluster = start({ members: 5, seed: 46 })
  cluster.run(minutes(1))
  const before = cluster.population.member('a').process.ticks
  cluster.run(minutes(1))
  expect(cluster.population.member('a').process.ticks - before).toBeLessThan(150)
})

scenario('idle members compare their state in the packets of their probes', ({ start }) => {
  const cluster = start({ members: 5, seed: 47 })
  cluster.share('a', 'kv', 'x', '1')
  cluster.run(minutes(1))
  const read = () => ({
    ticks: cluster.population.member('a').process.ticks,
    packets: cluster.counter('a', 'packets_sent_total'),
    syncs: cluster.counter('a', 'state_syncs_total'),
  })
  const before = read()
  cluster.run(minutes(1))
  const after = read()
  expect(after.syncs - before.syncs).toBe(60)
  expect(after.ticks - before.ticks).toBeLessThan(80)
  expect(after.packets - before.packets).toBeLessThan(150)
})
