// The log has one line a minute for an error that a handler repeats.

import { expect, test, vi } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

test('a repeated error is logged once and then counted, and another one is logged', async () => {
  const error = vi.fn()
  const logger = { debug() {}, info() {}, warn() {}, error }
  await using cluster = await simCluster({ nodes: 1, options: { logger } })
  const node = cluster.node('n1')
  node.onRequest('device', ({ text }) => {
    throw new Error(`no such device: ${text}`)
  })
  const ask = (id: string) => cluster.complete(node.request('n1', 'device', id).catch(() => {}))
  for (let id = 0; id < 20; id++) await ask(String(id))
  await ask('other')
  await cluster.run(60_000)
  await ask('20')
  expect(error.mock.calls.map(([{ err, repeats }]) => [err.message, repeats])).toEqual([
    ['no such device: 0', undefined],
    ['no such device: other', undefined],
    ['no such device: 20', 19],
  ])
  expect(node.metrics().listener_errors_total).toBe(22)
})

test.each(['the minute', 'the node'])(
  'errors with one code get lines up to a limit, and the rest is counted when %s ends',
  async (end) => {
    const error = vi.fn()
    const logger = { debug() {}, info() {}, warn() {}, error }
    await using cluster = await simCluster({ nodes: 1, options: { logger } })
    const node = cluster.node('n1')
    node.onRequest('save', ({ text }) => {
      throw Object.assign(new Error(`duplicate key in ${text}`), { code: '23505' })
    })
    for (const table of 'abcdefghijklmnopqrstuvwxyz')
      await cluster.complete(node.request('n1', 'save', table).catch(() => {}))
    expect(error).toHaveBeenCalledTimes(21)
    await (end === 'the node' ? cluster.complete(node.leave()) : cluster.run(62_000))
    expect(error.mock.calls.slice(21).map(([{ err, repeats }]) => [err.message, repeats])).toEqual([
      ['duplicate key in z', 5],
    ])
  },
)
