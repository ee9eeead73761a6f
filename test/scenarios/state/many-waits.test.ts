// Many writes that wait for a majority at the same time.

import { expect } from 'vitest'
import { scenario, seconds } from '../scenario.ts'

scenario('each of many waiting writes ends once a majority holds it', ({ start }) => {
  const cluster = start({ members: 3, seed: 561 })
  const acks = { needed: 'majority', timeoutMs: seconds(5) } as const
  const value = Uint8Array.of(1)
  const writes = Array.from({ length: 500 }, (_, at) =>
    cluster.command('a', { kind: 'state-set', key: `k${at}`, value, acks }),
  )
  cluster.run(seconds(4))
  for (const { outcome } of writes) {
    expect(outcome).toEqual({ kind: 'acknowledged', acked: expect.any(Number), needed: 2 })
  }
})

scenario('a write that no majority can get ends with its own timeout', ({ start }) => {
  const cluster = start({ members: 3, seed: 562 })
  cluster.partition(['a'], ['b', 'c'])
  const write = (key: string, timeoutMs: number) => {
    const acks = { needed: 'majority', timeoutMs } as const
    return cluster.command('a', { kind: 'state-set', key, value: Uint8Array.of(1), acks })
  }
  const [early, late] = [write('early', seconds(2)), write('late', seconds(4))]
  cluster.run(seconds(3))
  expect(early.outcome).toMatchObject({ kind: 'acknowledged', acked: 1, needed: 2 })
  expect(late.outcome).toBeUndefined()
  cluster.run(seconds(2))
  expect(late.outcome).toMatchObject({ kind: 'acknowledged', acked: 1, needed: 2 })
})
