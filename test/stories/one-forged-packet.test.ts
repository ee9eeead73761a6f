// A forged packet says that a member is at a victim's address. Members may ask there a few times
// whether that is true, but must stop then.

import { expect } from 'vitest'
import type { Address } from '../../src/core/index.ts'
import type { Cluster, Stranger } from '../../src/sim/index.ts'
import { forgedAlive } from './forge.ts'
import { minutes, story } from './story.ts'

interface Lie {
  readonly cluster: Cluster
  readonly forger: Stranger
  readonly victim: Address
}

const WAYS: Readonly<Record<string, (lie: Lie) => void>> = {
  'a packet from nowhere': ({ cluster, victim }) =>
    cluster.inject('a', forgedAlive('guest', victim)),
  'a packet in the name of the victim': ({ cluster, forger, victim }) =>
    forger.forge(victim, cluster.address('a'), forgedAlive('guest', victim)),
  'a packet in the name of a member': ({ cluster, forger, victim }) =>
    forger.forge(cluster.address('b'), cluster.address('a'), forgedAlive('guest', victim)),
}

/** Bytes that each member sends to an address that never answers, until it declares it failed. */
const PACKETS_A_MEMBER = 8
/** Packets and streams of all members that search for it later. */
const TRIES_LATER = 6

for (const [way, tell] of Object.entries(WAYS)) {
  story(`${way} brings an address no lasting traffic`, ({ start }) => {
    const cluster = start({ members: 3, seed: 63 })
    const [forger, victim] = [cluster.stranger(), cluster.stranger()]
    tell({ cluster, forger, victim: victim.address })
    cluster.run(minutes(1))
    const first = victim.packets.length
    expect(first).toBeLessThanOrEqual(way === 'a packet from nowhere' ? 0 : 3 * PACKETS_A_MEMBER)
    cluster.run(minutes(30))
    const later = victim.packets.length - first
    expect(later).toBeLessThanOrEqual(TRIES_LATER)
    const dials = victim.conversations.length
    cluster.run(minutes(120))
    expect([victim.packets.length, victim.conversations.length]).toEqual([first + later, dials])
  })
}
