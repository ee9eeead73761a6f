// Explaining a key with very many writers must not compare all pairs of them.

import { expect, test, vi } from 'vitest'
import { counter } from '../../../src/core/state/lattices/counter.ts'
import { slotKey } from '../../../src/core/state/lattices/index.ts'
import { encodeTable } from '../../../src/core/state/lattices/tables.ts'
import { encodeDelta, encodeMessage, encodeRumor } from '../../../src/core/wire/index.ts'
import { start } from './large-values.ts'

const place = { lattice: 'counter', map: 'visits', key: '' } as const

/** A packet with the slot of a former member, which has a row for each of `writers`. */
function packetOf(name: string, writers: readonly string[]): Uint8Array {
  const value = encodeTable(writers.map((one) => ({ name: one, generation: 1, up: 1, down: 0 })))
  const entry = { key: slotKey(place), version: 1, kind: 'set', value, ttlMs: undefined } as const
  const range = { above: 0, upTo: 1, gcVersion: 0, whole: false, aboveGaps: [] }
  const delta = encodeDelta({ name, generation: 1, channel: 1, ...range, entries: [entry] })
  return encodeMessage({ kind: 'user', payload: encodeRumor([delta], [], false) })
}

test('explaining 300 writers compares few pairs, and finds the slot that covers another', () => {
  const cluster = start(['a', 'b'])
  for (let at = 100; at < 400; at++) {
    const bytes = packetOf(`w${at}`, at === 200 ? ['w100', 'w200'] : [`w${at}`])
    cluster.network.deliver({ from: cluster.address('a'), to: cluster.address('b'), bytes })
  }
  cluster.run(100)
  const covers = vi.spyOn(counter, 'covers')
  const views = cluster.population.member('b').process.machine.state.slots(place)
  const pairs = covers.mock.calls.length
  covers.mockRestore()
  expect(views).toHaveLength(300)
  expect(views.filter(({ coveredBy }) => coveredBy.length > 0)).toMatchObject([
    { node: 'w100', coveredBy: ['w200'] },
  ])
  expect(pairs).toBeLessThanOrEqual(10_000)
})
