// A host with the cluster's key can write under invented names. Such writers never return, and
// nothing waits for them.

import { expect } from 'vitest'
import { encodeDelta, encodeMessage, encodeRumor } from '../../../src/core/wire/index.ts'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, scenario, seconds } from '../scenario.ts'

/** Sends b what an author with this name might have added to shared maps. */
function forge(cluster: Cluster, name: string): void {
  const entry = { key: 'fup\u0000', value: Uint8Array.of(1), version: 1, kind: 'set' } as const
  const delta = {
    ...{ name, generation: cluster.wallMs, channel: 1, gcVersion: 0, whole: false },
    ...{ above: 0, upTo: 1, aboveGaps: [], entries: [{ ...entry, ttlMs: undefined }] },
  }
  const payload = encodeRumor([encodeDelta(delta)], [], false)
  const bytes = encodeMessage({ kind: 'user', payload })
  cluster.network.deliver({ from: cluster.address('c'), to: cluster.address('b'), bytes })
}

scenario('tombstones do not wait for invented names', ({ start }) => {
  const cluster = start({ members: 3, seed: 651 })
  cluster.share('a', 'kv', 'x', '1')
  cluster.run(seconds(2))
  for (const name of ['ghost-1', 'ghost-2', 'ghost-3', 'ghost-4']) forge(cluster, name)
  cluster.run(seconds(10))
  cluster.unshare('a', 'kv', 'x')
  cluster.run(minutes(3))
  for (const id of cluster.living()) {
    expect(cluster.stats(id)).toMatchObject({ waitingFor: [], gone: 0, sharedKeys: 1 })
    expect(cluster.shared(id, 'up', 'flag')).toEqual(['='])
  }
})

scenario('tombstones wait for a failed member until it returns', ({ start }) => {
  const cluster = start({ members: 3, seed: 652 })
  cluster.set('a', 'k', '1')
  cluster.run(seconds(2))
  cluster.crash('c', 'silent')
  cluster.run(minutes(1))
  for (const id of ['a', 'b']) expect(cluster.stats(id).waitingFor).toEqual(['c'])
  cluster.restart('c')
  cluster.join('c', 'a')
  cluster.run(seconds(10))
  for (const id of cluster.living()) expect(cluster.stats(id).waitingFor).toEqual([])
})
