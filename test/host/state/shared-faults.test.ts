// Code of the application that runs inside state: merges, checks and codecs. What they throw costs
// nobody but the reader of that value, and is in the log with its stack.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'
import { loggerOf } from '../fake-node.ts'

interface Line {
  readonly level: string
  readonly fields: { readonly err?: unknown; readonly map?: string }
}

/** Two nodes; the second has its log in a list. */
async function pair(seed: number) {
  const lines: Line[] = []
  const logger = loggerOf((level) => (fields) => void lines.push({ level, fields }))
  const cluster = await simCluster({
    nodes: 2,
    seed,
    options: (name) => (name === 'n2' ? { logger } : {}),
  })
  const faults = () => lines.filter(({ fields }) => 'err' in fields || 'problem' in fields)
  return { cluster, writer: cluster.node('n1').state, reader: cluster.node('n2').state, faults }
}

test('a merge that throws is in the log once, with what it threw', async () => {
  const { cluster, writer, reader, faults } = await pair(71)
  const error = new RangeError('too large for me')
  const small = reader.custom<number>('n', {
    merge(one, other) {
      if (Math.max(one, other) > 9) throw error
      return Math.max(one, other)
    },
  })
  await small.merge('k', 1)
  await writer.custom<number>('n', { merge: Math.max }).merge('k', 10)
  await cluster.run(1000)
  expect(small.get('k')).toBeUndefined()
  expect(faults()).toMatchObject([{ level: 'error', fields: { map: 'n', err: error } }])
  await cluster.close()
})

test('a check that throws is in the log, and calls the value none', async () => {
  const { cluster, writer, reader, faults } = await pair(72)
  const error = new TypeError('mine')
  const checked = reader.custom<number>('n', {
    merge: Math.max,
    validate: () => {
      throw error
    },
  })
  await writer.custom<number>('n', { merge: Math.max }).merge('k', 10)
  await cluster.run(1000)
  expect(checked.get('k')).toBeUndefined()
  expect(faults()).toMatchObject([{ level: 'error', fields: { map: 'n', err: error } }])
  await cluster.close()
})

test('a codec that cannot read gives its error to the reader, and is counted', async () => {
  const { cluster, writer, reader, faults } = await pair(73)
  const error = new Error('unknown format')
  const codec = {
    encode: () => new Uint8Array(1),
    decode: () => {
      throw error
    },
  }
  await writer.map('notes').set('k', 1)
  await cluster.run(1000)
  for (let i = 0; i < 5; i++)
    expect(() => reader.map('notes', { codec }).get('k')).toThrow(
      expect.objectContaining({ cause: error }),
    )
  expect(faults()).toEqual([])
  expect(cluster.node('n2').metrics().state_unreadable_total).toBe(5)
  await cluster.close()
})
