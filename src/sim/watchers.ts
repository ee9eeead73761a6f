// Stands in for the links of a host in a cluster of bare cores: tells members that the connection to
// a ring neighbour has closed.

import type { Cluster } from './cluster.ts'
import { drawDelay } from './network/conditions.ts'

/** Closes the connections of `id` to the members that watch it, unless the network is cut there. */
export function closeLinks(cluster: Cluster, id: string): void {
  const { agenda, network, population } = cluster
  const { advertise: from, name } = population.member(id).config
  for (const { id: watcher, config, process } of population.members) {
    if (!process.machine.watched().includes(name)) continue
    if (network.isBarred(from, config.advertise)) continue
    const delayMs = drawDelay(network.conditions(from, config.advertise), network.random)
    agenda.at(cluster.nowMs + delayMs, () => {
      if (process.isRunning) cluster.command(watcher, { kind: 'link-lost', name })
    })
  }
}

/** Ends a process, as `kill -9` does. */
export function kill(cluster: Cluster, id: string): void {
  cluster.crash(id, 'refuses')
  closeLinks(cluster, id)
}
