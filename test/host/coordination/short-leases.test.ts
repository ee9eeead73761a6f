// Of two replicas with a store, each renewal needs the partner or the store. Short leases must outlast a partner that blocks.

import { describe, expect, test } from 'vitest'
import { virtualStore } from '../../../src/testing/index.ts'
import { settled } from './rig.ts'

const pair = () => settled({ nodes: 2, options: { state: { store: virtualStore() } } })

describe.for([
  ['n1', 'n2'],
  ['n2', 'n1'],
] as const)('at %s, while %s blocks', ([holder, partner]) => {
  test.for([
    [300, 1000],
    [3000, 5000],
    [12_000, 12_100],
  ] as const)('for %i ms of each %i, a lease of 5 s lasts', async ([blockMs, everyMs]) => {
    await using cluster = await pair()
    const held = await cluster.complete(cluster.node(holder).acquire('k', { leaseMs: 5000 }))
    for (const endMs = cluster.nowMs + 40_000; cluster.nowMs < endMs;) {
      cluster.freeze(partner, blockMs)
      await cluster.run(everyMs)
    }
    expect(held.signal.reason).toBeUndefined()
    const rival = cluster.node(partner).lock('k', () => {}, { timeoutMs: 0 })
    await expect(cluster.complete(rival)).rejects.toMatchObject({ reason: 'busy' })
  })

  test('a lock with a ttlMs of 2 s can be extended', async () => {
    await using cluster = await pair()
    const held = await cluster.complete(cluster.node(holder).acquire('k', { ttlMs: 2000 }))
    cluster.freeze(partner, 12_000)
    for (let seconds = 0; seconds < 15; seconds++) {
      await cluster.run(1000)
      await cluster.complete(held.extend(2000))
    }
    expect(held.signal.reason).toBeUndefined()
  })

  test('a section with a lease of 5 s can write a shared value', async () => {
    await using cluster = await pair()
    const { lock, state } = cluster.node(holder)
    const section = async () => {
      cluster.freeze(partner, 12_000)
      await state.map('counts').set('k', 1, { acks: 1 })
      return 'written'
    }
    expect(await cluster.complete(lock('k', section, { leaseMs: 5000 }))).toBe('written')
  })
})
