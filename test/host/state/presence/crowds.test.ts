// Presence with many connections and listeners: linear work, a quiet log, and lists that no listener can damage.

import { expect, test, vi } from 'vitest'
import type { PresenceChange } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at))

test('a user who closes 10,000 connections in one turn has one update and one leave', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const room = cluster.node('n1').presence('lobby')
  const all = times(10_000, () => room.track('guest'))
  const sizes: number[][] = []
  room.onChange(({ updates, leaves }) => {
    sizes.push([updates, leaves].map(([user]) => user?.connections.length ?? 0))
  })
  for (const { untrack } of all) untrack()
  await cluster.run(100)
  expect(sizes).toEqual([
    [1, 0],
    [0, 1],
  ])
})

test('10,000 streams with a listener each end in memory that grows with their number alone', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const room = cluster.node('n1').presence('lobby')
  const users = times(10_000, (at) => room.track(`user ${at}`))
  const streams = users.map(({ untrack }) => ({ untrack, stop: room.onChange(() => {}) }))
  const beforeBytes = process.memoryUsage().heapUsed
  for (const { stop, untrack } of streams) {
    stop()
    untrack()
  }
  // A list of the listeners for each change would keep 400 MB. This bound includes garbage.
  expect(process.memoryUsage().heapUsed - beforeBytes).toBeLessThan(150_000_000)
  expect(room.size).toBe(0)
})

test('connections up to the limit come and go at once without a warning', async () => {
  const logger = { debug() {}, info() {}, warn: vi.fn(), error: vi.fn() }
  await using cluster = await simCluster({ nodes: 3, options: { logger } })
  await cluster.run(4000)
  const room = cluster.node('n1').presence('lobby')
  const all = times(20_000, (at) => room.track(`user-${at}`, 'x'.repeat(70)))
  await cluster.run(10_000)
  expect(cluster.node('n3').presence('lobby').size).toBe(20_000)
  for (const { untrack } of all) untrack()
  await cluster.run(10_000)
  expect(cluster.node('n3').presence('lobby').size).toBe(0)
  expect(logger.warn.mock.calls).toEqual([])
})

test("a listener's edits reach neither the room nor the next listener", async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const room = cluster.node('n1').presence('lobby')
  room.onChange((change) => {
    for (const users of Object.values(change)) {
      for (const user of users) {
        Reflect.set(user.connections[0], 'meta', 'edited')
        user.connections.length = 0
        user.user = 'edited'
      }
      users.length = 0
    }
  })
  const changes: PresenceChange[] = []
  room.onChange((change) => changes.push(change))
  for (const device of ['phone', 'laptop']) room.track('ann', device)
  await cluster.run(100)
  const connections = ['phone', 'laptop'].map((meta) => ({ member: 'n1', meta }))
  expect(room.list()).toEqual([{ user: 'ann', connections }])
  expect(changes).toMatchObject([
    { joins: [{ user: 'ann', connections: connections.slice(0, 1) }] },
    { updates: [{ user: 'ann', connections }] },
  ])
})
