// A member offers news from outside the tree to others at once, but not without a limit.

import { expect, test } from 'vitest'
import { encodeDelta, encodeMessage, encodeRumor } from '../../../src/core/wire/index.ts'
import { started } from '../mass-start.ts'

const WRITES = 5000

test('a flood of gossiped writes causes fewer messages than it has, and still reaches all', () => {
  const { cluster, joiners, joinEvery } = started(7)
  joinEvery(0)
  cluster.settle()
  const feed = {
    name: 'writer',
    generation: cluster.wallMs,
    channel: 1,
    gcVersion: 0,
    whole: false,
  }
  for (let version = 1; version <= WRITES; version++) {
    const key = version === WRITES ? 'flast\u0000' : 'fearlier\u0000'
    const entry = { key, value: Uint8Array.of(1), version, kind: 'set', ttlMs: undefined } as const
    const delta = { ...feed, above: version - 1, upTo: version, aboveGaps: [], entries: [entry] }
    const bytes = encodeMessage({ kind: 'user', payload: encodeRumor([encodeDelta(delta)], []) })
    cluster.network.deliver({ from: cluster.address('b'), to: cluster.address('a'), bytes })
  }
  expect(cluster.counter('a', 'state_segments_taken_total')).toBe(WRITES)
  expect(cluster.counter('a', 'state_messages_sent_total')).toBeLessThan(WRITES)
  cluster.run(3000)
  for (const id of joiners) expect(cluster.shared(id, 'last', 'flag')).toEqual(['='])
})
