// A published value that fails its schema after JSON is refused if this node's subscriber would refuse it.

import { expect, test, vi } from 'vitest'
import { z } from 'zod'
import { simCluster } from '../../../../src/testing/index.ts'

class Money {
  readonly cents = 5
}

test.each([
  ['a date', true, z.date(), new Date(0)],
  ['a date', false, z.date(), new Date(0)],
  ['an instance', false, z.instanceof(Money), new Money()],
] as const)('publish refuses %s that JSON changes; receipts: %s', async (_, receipts, type, at) => {
  await using cluster = await simCluster({ nodes: 2 })
  const schema: z.ZodType = z.object({ rows: z.array(z.object({ at: type })) })
  const topic = cluster.node('n1').topic('readings', { schema, receipts })
  await cluster.complete(topic.subscribe(() => {}))
  await expect(cluster.complete(topic.publish({ rows: [{ at }] }))).rejects.toMatchObject({
    code: 'HEARSAY_CONFIG',
    message: expect.stringContaining('z.coerce.date()'),
    problems: [expect.stringContaining('value.rows.0.at')],
  })
})

test('a coerced date arrives, and plain data is validated once at the publisher', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const check = vi.fn(() => true)
  const schema = z.object({ at: z.coerce.date() }).refine(check)
  const heard: unknown[] = []
  const subscriber = cluster.node('n2').topic('readings', { schema })
  await cluster.complete(subscriber.subscribe(({ value }) => heard.push(value)))
  const { publish } = cluster.node('n1').topic('readings', { schema })
  await cluster.complete(publish({ at: new Date(0) }))
  expect(heard).toEqual([{ at: new Date(0) }])
  check.mockClear()
  await cluster.complete(publish({ at: 0 }))
  expect(check).toHaveBeenCalledTimes(2)
})

test('subscribers with other schemas get such a value, and the publisher warns once', async () => {
  const warn = vi.fn()
  await using cluster = await simCluster({
    nodes: 2,
    options: { logger: { debug() {}, info() {}, warn, error() {} } },
  })
  const heard: unknown[] = []
  for (const node of cluster.nodes)
    await cluster.complete(
      node.topic('at', { schema: z.coerce.date() }).subscribe(({ value }) => heard.push(value)),
    )
  for (const ms of [1, 2])
    await cluster.complete(
      cluster.node('n1').topic('at', { schema: z.date() }).publish(new Date(ms)),
    )
  expect(heard).toEqual([1, 1, 2, 2].map((ms) => new Date(ms)))
  expect(warn.mock.calls).toEqual([
    [
      { subject: 'topic at', problem: expect.stringContaining('z.coerce.date()') },
      expect.any(String),
    ],
  ])
})

test('a busy publisher validates a date once for itself, and once for its own subscriber', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const check = vi.fn(() => true)
  const topic = cluster.node('n1').topic('at', { schema: z.coerce.date().refine(check) })
  await cluster.complete(topic.subscribe(() => {}))
  const burst = () =>
    cluster.complete(Promise.all(Array.from({ length: 100 }, () => topic.publish(new Date(0)))))
  await burst()
  check.mockClear()
  await burst()
  expect(check).toHaveBeenCalledTimes(200)
})
