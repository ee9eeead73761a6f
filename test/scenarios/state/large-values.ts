// Clusters that hold megabytes in the shared map `kv`.

import { expect } from 'vitest'
import { Core } from '../../../src/core/index.ts'
import { Cluster } from '../../../src/sim/index.ts'
import { seconds } from '../scenario.ts'

/** Real cores without checkers and compression, which would take long for so many bytes. */
export function start(ids: readonly string[], seed = 641, compression = false): Cluster {
  const cluster = new Cluster({
    ...{ seed, toldMax: 0, options: { trace: false, compression } },
    make: (config, random) => new Core(config, { random }),
  })
  cluster.form(ids)
  cluster.run(seconds(3))
  return cluster
}

/** Keys for values of 64 kB. Eighty fill more than half of a feed. */
export function keys(prefix: string, count = 80): readonly string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}-${100 + at}`)
}

export function write(cluster: Cluster, id: string, key: string, sizeBytes = 64_000) {
  const op = { lattice: 'register', kind: 'set', value: new Uint8Array(sizeBytes) } as const
  return cluster.put(id, 'kv', key, op).outcome?.kind
}

export function writeAll(cluster: Cluster, id: string, all: readonly string[]): void {
  for (const key of all) expect(write(cluster, id, key)).toBe('ok')
  cluster.run(seconds(5))
}

export function read(cluster: Cluster, id: string): readonly string[] {
  const { state } = cluster.population.member(id).process.machine
  return state
    .map('register', 'kv', '')
    .map(({ key }) => key)
    .sort()
}
