// A busy node does not take its own delay for a broken path.

import { expect, test } from 'vitest'
import { ipv4 } from '../../../../src/core/index.ts'
import type { Dialler } from '../../../../src/host/base/transport.ts'
import { Paths } from '../../../../src/host/network/links/paths.ts'
import { ManualClock, simCluster } from '../../../../src/testing/index.ts'

test('a dial is not late at the end of the long iteration in which it began', () => {
  const manual = new ManualClock()
  const afterSockets: (() => void)[] = []
  const paths = new Paths({
    clock: {
      ...{ now: () => manual.now(), wallOffset: () => 0, seed: () => 1 },
      alarm: (ring) => manual.alarm(ring),
      soon: (run) => void afterSockets.push(run),
    },
    transport: {} as Dialler,
    addressOf: () => ipv4(10, 0, 0, 1, 7946),
    ...{ nextStream: () => 0, connect: () => false, ping: async () => true },
    ...{ patienceMs: () => 0, graceMs: () => 0, onDoubt() {} },
  })
  paths.dialled(1, 'earlier')
  manual.run(500)
  paths.dialled(2, 'fresh')
  manual.run(800)
  afterSockets[0]?.()
  expect(paths.doubted()).toEqual(['earlier'])
})

test('among 100 members, two busy ones open no connection to check each other', async () => {
  await using cluster = await simCluster({ nodes: 100, options: { logger: false } })
  const [caller, handler] = [cluster.node('n1'), cluster.node('n50')]
  handler.onRequest('work', () => '')
  await cluster.complete(caller.request('n50', 'work'))
  await cluster.run(2000)
  cluster.busy('n1', 700)
  cluster.busy('n50', 1100)
  await cluster.run(4000)
  const dials = () => caller.metrics().streams_dialled_total ?? Number.NaN
  const before = dials()
  for (let count = 0; count < 4; count++) await cluster.complete(caller.request('n50', 'work'))
  expect(dials() - before).toBe(0)
})

test('after one pause, a request among 100 members still avoids a broken path in time', async () => {
  await using cluster = await simCluster({ nodes: 100, options: { logger: false } })
  for (const name of ['n2', 'n3']) cluster.node(name).onRequest('work', () => '')
  await cluster.run(3000)
  cluster.cut('n13', 'n2')
  cluster.freeze('n13', 1900)
  await cluster.run(3000)
  const calls = [1, 2].map(() => cluster.node('n13').request({}, 'work', '', { timeoutMs: 1000 }))
  expect((await cluster.complete(Promise.all(calls))).map(({ from }) => from)).toEqual(['n3', 'n3'])
})

test('a node that is behind dials a member that refuses once in a grace, and judges its path only then', () => {
  const clock = new ManualClock()
  const dialsMs: number[] = []
  const startMs = clock.now()
  const refuse = () => {
    dialsMs.push(clock.now() - startMs)
    paths.failed('gone', 'refused')
    return false
  }
  const paths: Paths = new Paths({
    ...{ clock, transport: {} as Dialler, addressOf: () => ipv4(10, 0, 0, 1, 7946) },
    ...{ nextStream: () => 0, connect: refuse, ping: async () => false },
    ...{ patienceMs: () => 0, graceMs: () => 6000, onDoubt() {} },
  })
  refuse()
  clock.run(3000)
  refuse()
  expect(paths.broken()).toEqual([])
  clock.run(7000)
  expect(dialsMs).toEqual([0, 3000, 9000])
  expect(paths.broken()).toEqual(['gone'])
})
