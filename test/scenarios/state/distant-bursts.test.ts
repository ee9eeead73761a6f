// The distance between members does not limit a burst of writes to one window for each round trip.

import { expect, test } from 'vitest'
import { Core } from '../../../src/core/index.ts'
import { Cluster } from '../../../src/sim/index.ts'
import { seconds } from '../scenario.ts'

const KEYS = 900

test('ten windows of writes reach distant members once, within five round trips', () => {
  // Checkers would take seconds for so many keys.
  const cluster = new Cluster({
    seed: 1,
    options: { stateSyncIntervalMs: 0 },
    make: (config, random) => new Core(config, { random }),
  })
  cluster.form(['a', 'b', 'c'])
  cluster.disturb({ delayMinMs: 50, delayMeanMs: 0 })
  cluster.run(seconds(5))
  for (let at = 0; at < KEYS; at++) cluster.set('a', `${at}`, 'x'.repeat(900))
  cluster.run(500)
  for (const id of ['b', 'c']) {
    expect(cluster.held(id, 'a').length).toBe(KEYS)
    expect(cluster.counter(id, 'state_rumors_repeated_total')).toBe(0)
    expect(cluster.counter(id, 'state_pulls_total')).toBe(0)
  }
})
