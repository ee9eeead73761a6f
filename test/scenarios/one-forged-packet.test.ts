// A forged packet says that a member is at a victim's address. Members may ask there a few times
// whether that is true, but must stop then.

import { expect } from 'vitest'
import { type Address, type Config, makeConfig } from '../../src/core/index.ts'
import { suspicionMinMs } from '../../src/core/kernel/swim/suspicion.ts'
import { transmitLimit } from '../../src/core/kernel/tables/transmit-queue.ts'
import type { Cluster, Stranger } from '../../src/sim/index.ts'
import { forgedAlive } from './forge.ts'
import { idsOf, minutes, scenario } from './scenario.ts'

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

const IDS = idsOf(3)
const SEEDS = Array.from({ length: 20 }, (_, at) => at + 1)
/** The healer searches this often for a failed member that never sent anything. */
const SEARCHES = 2

/** Derives from the protocol how much one member sends to the victim at most, and for how long. */
function boundsOf(config: Config) {
  const { probeIntervalMs, healIntervalMs, indirectChecks, retransmitMult, suspicionMult } = config
  const rows = IDS.length + 1
  // A member probes each other row once in a cycle, and shuffles the order between cycles.
  const cycle = rows - 1
  // Within two cycles, each member's probe of the guest fails. That confirms the suspicion, which then
  // has its shortest length, counted from the end of the first probe.
  const suspicion = suspicionMinMs(suspicionMult, rows, probeIntervalMs) / probeIntervalMs
  const intervals = Math.max(2 * cycle, 1 + suspicion)
  const probes = 1 + Math.ceil(intervals / cycle)
  const relayed = probes * Math.min(indirectChecks, IDS.length - 1)
  // Of all rumors, only the forged one is gossiped to the guest.
  const gossip = transmitLimit(retransmitMult, rows)
  return {
    packets: probes + relayed + gossip + SEARCHES,
    streams: probes + SEARCHES,
    // The healer's interval varies by a tenth, and a search ends with a stream after its packet.
    untilMs: (2 * cycle + intervals + 1) * probeIntervalMs + SEARCHES * 1.1 * healIntervalMs,
  }
}

function expectShortTraffic(cluster: Cluster, way: string, quietMs: number): void {
  const [forger, victim] = [cluster.stranger(), cluster.stranger()]
  const bounds = boundsOf(makeConfig({ name: 'a', advertise: cluster.address('a') }))
  WAYS[way]?.({ cluster, forger, victim: victim.address })
  cluster.run(bounds.untilMs)
  for (const id of IDS) {
    const sent = victim.packets.filter(({ from }) => from.equals(cluster.address(id)))
    expect(sent.length).toBeLessThanOrEqual(bounds.packets)
  }
  expect(victim.conversations.length).toBeLessThanOrEqual(IDS.length * bounds.streams)
  const traffic = () => victim.packets.length + victim.conversations.length
  const first = traffic()
  expect(first === 0).toBe(way === 'a packet from nowhere')
  cluster.run(quietMs)
  expect(traffic()).toBe(first)
}

for (const way of Object.keys(WAYS)) {
  scenario(`${way} brings an address no lasting traffic`, ({ start }) => {
    expectShortTraffic(start({ members: IDS, seed: 63 }), way, minutes(150))
  })

  scenario(`${way} stays within the bounds with ${SEEDS.length} other seeds`, ({ start }) => {
    for (const seed of SEEDS) expectShortTraffic(start({ members: IDS, seed }), way, minutes(1))
  })
}
