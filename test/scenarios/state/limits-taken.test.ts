// Limits of received data: at the limit, one above it, and far above it. Also generations in the
// future, unknown channels and owners, values too large for a packet, and endless pulls.

import { expect } from 'vitest'
import {
  type Delta,
  encodeDelta,
  encodeMessage,
  encodeRumor,
} from '../../../src/core/wire/index.ts'
import type { Cluster } from '../../../src/sim/index.ts'
import { scenario, seconds } from '../scenario.ts'

const DAY_MS = 24 * 3_600_000

/** Sends b a delta from c; by default with a key of c's own. */
function tell(cluster: Cluster, changes: Partial<Delta>): void {
  const value = Uint8Array.of(1)
  const delta: Delta = {
    ...{ name: 'c', generation: 1, channel: 0, gcVersion: 0, whole: false },
    ...{ above: 0, upTo: 1, aboveGaps: [] },
    entries: [{ key: 'k', version: 1, kind: 'set', value, ttlMs: undefined }],
    ...changes,
  }
  const payload = encodeRumor([encodeDelta(delta)], [])
  const bytes = encodeMessage({ kind: 'user', payload })
  cluster.network.deliver({ from: cluster.address('c'), to: cluster.address('b'), bytes })
}

const refused = (cluster: Cluster, why: string) =>
  cluster.counter('b', `rx_drop_state_${why}_total`)
const taken = (cluster: Cluster) => cluster.counter('b', 'state_segments_taken_total')

scenario('a generation may start up to a day in the future', ({ start }) => {
  const cluster = start({ members: 3, seed: 641, options: { stateSyncIntervalMs: 0 } })
  const latest = Math.floor(cluster.wallMs + DAY_MS)
  tell(cluster, { generation: latest + 1 })
  tell(cluster, { generation: latest + 365 * DAY_MS })
  tell(cluster, { generation: Number.MAX_SAFE_INTEGER })
  expect([taken(cluster), refused(cluster, 'generation')]).toEqual([0, 3])
  tell(cluster, { generation: latest })
  expect([taken(cluster), refused(cluster, 'generation')]).toEqual([1, 3])
})

scenario('a forged generation in the future removes no own keys', ({ start }) => {
  const cluster = start({ members: 3, seed: 642, options: { stateSyncIntervalMs: 0 } })
  cluster.set('b', 'mine', '1')
  cluster.run(seconds(1))
  const own = () => cluster.stats('b').own?.generation ?? 0
  const before = own()
  tell(cluster, { name: 'b', generation: Number.MAX_SAFE_INTEGER })
  tell(cluster, { name: 'b', generation: Math.floor(cluster.wallMs + DAY_MS) + 1 })
  expect([own(), refused(cluster, 'generation')]).toEqual([before, 2])
  // Up to a day ahead b accepts the generation, and answers with a higher one.
  const ahead = Math.floor(cluster.wallMs) + 1000
  tell(cluster, { name: 'b', generation: ahead })
  expect(own()).toBe(ahead + 1)
  cluster.run(seconds(1))
  expect(cluster.held('a', 'b')).toEqual(['mine=1'])
})

scenario('there are two channels', ({ start }) => {
  const cluster = start({ members: 3, seed: 643, options: { stateSyncIntervalMs: 0 } })
  const value = Uint8Array.of(1)
  const flag = { key: 'fup\u0000', version: 1, kind: 'set', value, ttlMs: undefined } as const
  tell(cluster, { channel: 0 })
  tell(cluster, { channel: 1, entries: [flag] })
  expect(taken(cluster)).toBe(2)
  tell(cluster, { channel: 2 })
  tell(cluster, { channel: 16 })
  tell(cluster, { channel: Number.MAX_SAFE_INTEGER })
  expect([taken(cluster), refused(cluster, 'channel')]).toEqual([2, 3])
})

scenario('data of unknown owners is rejected and not passed on', ({ start }) => {
  const cluster = start({ members: 3, seed: 644, options: { stateSyncIntervalMs: 0 } })
  for (let at = 0; at < 2000; at++) tell(cluster, { name: `nobody-${at}` })
  expect([taken(cluster), refused(cluster, 'owner')]).toEqual([0, 2000])
  cluster.run(seconds(5))
  expect(cluster.counter('a', 'state_messages_received_total')).toBe(0)
  expect(cluster.population.member('b').process.machine.state.nodes()).toEqual([])
})

scenario('values of up to 900 bytes travel by packet, larger ones over a stream', ({ start }) => {
  const cluster = start({ members: 2, seed: 645, options: { stateSyncIntervalMs: 0 } })
  const chunks = () => cluster.counter('a', 'state_chunks_sent_total')
  const sizes = () => cluster.held('b', 'a').map((row) => row.length - 'k='.length)
  cluster.set('a', 'k', new Uint8Array(900))
  cluster.run(seconds(1))
  expect([sizes(), chunks()]).toEqual([[900], 0])
  cluster.set('a', 'k', new Uint8Array(901))
  cluster.run(seconds(1))
  expect([sizes(), chunks()]).toEqual([[901], 1])
  cluster.set('a', 'k', new Uint8Array(65_536))
  cluster.run(seconds(1))
  expect([sizes(), chunks()]).toEqual([[65_536], 2])
})

scenario('above 1 MiB of own keys there is a warning', ({ start }) => {
  const cluster = start({ members: 1, seed: 646 })
  const warnings = () =>
    cluster
      .notices('a', 'log')
      .filter((notice) => notice.kind === 'log' && notice.message.includes('state is large'))
  for (let at = 0; at < 16; at++) cluster.set('a', `k${at + 10}`, new Uint8Array(65_533))
  expect(warnings()).toHaveLength(0)
  cluster.set('a', 'k10', new Uint8Array(65_534))
  expect(warnings()).toHaveLength(1)
})
