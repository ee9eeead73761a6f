// The parts with which a member answers pulls.

import { expect, test } from 'vitest'
import { chunkFor } from '../../../src/core/replication/pull-answers.ts'
import { makeReplicationState } from '../../../src/core/replication/replication-state.ts'
import { hashOfKey } from '../../../src/core/state/feed-hash.ts'
import { CHUNK_BYTES_MAX } from '../../../src/core/wire/state-limits.ts'
import { type Delta, encodeDelta } from '../../../src/core/wire/state-parts.ts'

const PULL = { kind: 'pull', name: 'peer', mask: 0xffff, records: [], resume: undefined } as const

/** A feed with values of 60 kB: four fit into one part. */
function feedOf(name: string, keys: number): Delta {
  const value = new Uint8Array(60_000)
  const entries = Array.from(
    { length: keys },
    (_, at) => ({ key: `k${at}`, version: at + 1, kind: 'set', value, ttlMs: undefined }) as const,
  )
  const range = { above: 0, upTo: keys, gcVersion: 0, whole: true, aboveGaps: [] }
  return { name, generation: 1, channel: 0, ...range, entries }
}

function holding(feeds: readonly Delta[]) {
  const state = makeReplicationState()
  for (const feed of feeds) state.store.admit(feed, 0)
  return { state, now: 0 }
}

test('no delta follows one that is cut', () => {
  const node = holding([feedOf('large', 12), feedOf('small', 0)])
  const namesAfter = (after: number) => {
    const resume = { hash: hashOfKey('large'), generation: 1, gcVersion: 0, above: 0, after }
    const { deltas, isCut } = chunkFor(node, { ...PULL, resume })
    return { names: deltas.map(({ name }) => name), isCut }
  }
  expect(namesAfter(4)).toEqual({ names: ['large'], isCut: true })
  expect(namesAfter(8)).toEqual({ names: ['large', 'small'], isCut: false })
})

test('the empty feeds of 15 000 former members take several parts', () => {
  const names = Array.from({ length: 15_000 }, (_, at) => `checkout-worker-7d9f8b6c5d-${at}`)
  const { deltas, more } = chunkFor(holding(names.map((name) => feedOf(name, 0))), PULL)
  const bytes = deltas.reduce((sum, delta) => sum + encodeDelta(delta).length, 0)
  expect(bytes).toBeLessThan(CHUNK_BYTES_MAX)
  expect(more).toBe(true)
})

test('after forgetting, a feed continues only in a running transfer from its first version', () => {
  const node = holding([{ ...feedOf('large', 12), gcVersion: 6 }])
  const goesOn = (above: number) => {
    const resume = { hash: hashOfKey('large'), generation: 1, gcVersion: 2, above, after: 4 }
    return chunkFor(node, { ...PULL, resume }).goesOn
  }
  expect(goesOn(0)).toBe(false)
  node.state.answeredPulls.noteTransfer(node.now)
  expect([goesOn(0), goesOn(2)]).toEqual([true, false])
})
