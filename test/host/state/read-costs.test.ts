// Counts the work of reads and watches of shared values, which must not grow with keys, watches or calls.

import { afterEach, describe, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { register } from '../../../src/core/state/lattices/register.ts'
import { simCluster } from '../../../src/testing/index.ts'

afterEach(() => vi.restoreAllMocks())

describe('the size of a map', () => {
  test('reads no value, also with a schema', async () => {
    await using cluster = await simCluster({ nodes: 1 })
    const check = vi.fn(() => true)
    const map = cluster.node('n1').state.map('m', { schema: z.number().refine(check) })
    const writes = Array.from({ length: 200 }, (_, at) => map.set(`k${at}`, at, { ttlMs: 60_000 }))
    await cluster.complete(Promise.all(writes))
    expect(map.size).toBe(200)
    check.mockClear()
    const looks = vi.spyOn(register, 'isTombstone')
    expect([map.size, map.keys('k199')]).toEqual([200, ['k199']])
    expect([check.mock.calls.length, looks.mock.calls.length]).toEqual([0, 1])
  })

  test('follows keys that expire, and leases that are hidden and shown', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const [here, there] = [cluster.node('n1').state.map('m'), cluster.node('n3').state.map('m')]
    await cluster.complete(there.set('lasting', 1, { acks: 'all' }))
    expect(here.size).toBe(1)
    await cluster.complete(there.set('short', 1, { acks: 'all', ttlMs: 1000 }))
    await cluster.complete(there.set('lease', 1, { acks: 'all', lease: true }))
    expect(here.size).toBe(3)
    await cluster.run(1100)
    expect(here.size).toBe(2)
    cluster.partition(['n1', 'n2'])
    await cluster.until(() => !here.has('lease'))
    expect(here.size).toBe(1)
    cluster.heal()
    await cluster.until(() => here.has('lease'))
    expect(here.size).toBe(2)
  })
})

describe('state.ready() on a node that it has found ready', () => {
  test('asks no member', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const { state } = cluster.node('n1')
    await cluster.complete(state.map('m').set('k', 1, { acks: 'all' }))
    await cluster.complete(state.ready())
    cluster.partition(['n1'])
    const again = state.ready({ keys: ['m/k'], timeoutMs: 10 })
    expect(await cluster.complete(again)).toEqual({ settled: true, peersSynced: 2 })
  })

  test('gets the values of a member that has returned since', async () => {
    await using cluster = await simCluster({ nodes: 3, options: { stateSyncIntervalMs: 0 } })
    const node = cluster.node('n1')
    cluster.partition(['n1', 'n2'])
    await cluster.until(() => node.members({ status: 'failed' }).length === 1)
    await cluster.complete(cluster.node('n3').state.map('m').set('k', 1, { acks: 1 }))
    await cluster.run(30_000)
    expect(await cluster.complete(node.state.ready())).toMatchObject({ peersSynced: 1 })
    cluster.heal()
    await cluster.until(() => node.members({ status: 'alive' }).length === 3)
    expect(await cluster.complete(node.state.ready())).toMatchObject({ peersSynced: 2 })
    expect(node.state.map('m').get('k')).toBe(1)
  })

  test.each([
    ['close', 'HEARSAY_CLOSED'],
    ['leave', 'HEARSAY_LEFT'],
  ] as const)('rejects after %s()', async (end, code) => {
    await using cluster = await simCluster({ nodes: 2 })
    const node = cluster.node('n1')
    await cluster.complete(node.state.ready())
    await cluster.complete(node[end]())
    await expect(cluster.complete(node.state.ready())).rejects.toMatchObject({ code })
  })
})

describe('fifty watches of a key', () => {
  async function delivered(value: unknown, options = {}) {
    await using cluster = await simCluster({ nodes: 1 })
    const { state } = cluster.node('n1')
    const changes = Array.from({ length: 50 }, () => state.map('m', options).watch().next())
    const [reads, parses] = [vi.spyOn(register, 'read'), vi.spyOn(JSON, 'parse')]
    await cluster.complete(state.map('m', options).set('k', value))
    const values = (await Promise.all(changes)).map((one) => one.value.value)
    return { values, reads: reads.mock.calls.length, parses: parses.mock.calls.length }
  }

  test('share one look-up and two parses', async () => {
    expect(await delivered({ seats: 3 })).toMatchObject({ reads: 1, parses: 2 })
  })

  test('get equal values that share no part', async () => {
    const text = '{"list":[{"at":null},2],"__proto__":{"role":"admin"}}'
    const { values } = await delivered(JSON.parse(text))
    expect(new Set(values.map((one) => JSON.stringify(one)))).toEqual(new Set([text]))
    expect(values.filter((one) => one.role !== undefined)).toEqual([])
    expect(new Set(values.flatMap((one) => [one, one.list, one.list[0]])).size).toBe(150)
  })

  test('give a codec of the application bytes of its own', async () => {
    const decode = (bytes: Uint8Array) => Uint8Array.from(bytes.reverse())
    const { values } = await delivered(0, { codec: { encode: () => Uint8Array.of(1, 2), decode } })
    expect(values).toEqual(Array(50).fill(Uint8Array.of(2, 1)))
  })
})
