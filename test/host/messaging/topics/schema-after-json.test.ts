// What a schema does to a value on its way to several receivers: the check after JSON, and defaults.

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
  const plain = cluster
    .node('n1')
    .topic('plain', { schema: z.number().refine(check), receipts: false })
  check.mockClear()
  await cluster.complete(plain.publish(0))
  expect(check).toHaveBeenCalledTimes(1)
})

test('with receipts, subscribers with other schemas get such a value', async () => {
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
  expect(warn).not.toHaveBeenCalled()
})

test('without receipts, each such value is refused, although only other members subscribe', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const options = { schema: z.object({ at: z.date().optional() }), receipts: false } as const
  await cluster.complete(
    cluster
      .node('n2')
      .topic('at', options)
      .subscribe(() => {}),
  )
  const { publish } = cluster.node('n1').topic('at', options)
  for (let count = 0; count < 300; count++) {
    await cluster.complete(publish({}))
    await expect(publish({ at: new Date(0) })).rejects.toMatchObject({ reason: 'invalid' })
  }
})

test('all receivers of a topic, a channel and a query get the same generated id', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  let lastId = 0
  const id = z.number().default(() => ++lastId)
  const [type, bare] = [{ schema: z.object({ id }) }, { schema: id }]
  const ids: number[] = []
  const note = ({ value }: { value: { id: number } }) => void ids.push(value.id)
  for (const node of cluster.nodes.slice(1)) {
    await cluster.complete(node.topic('orders', type).subscribe(note))
    await cluster.complete(node.topic('ids', bare).subscribe(({ value }) => ids.push(value)))
    node.channel('orders', type).on(note)
    node.onRequest('orders', note, type)
  }
  const sender = cluster.node('n1')
  const sends: (() => PromiseLike<unknown>)[] = [
    () => sender.topic('orders', type).publish({}),
    () => sender.topic('orders', { ...type, receipts: false }).publish({}),
    () => sender.topic('ids', bare).publish(undefined),
    () => sender.channel('orders', type).sendAll({}),
    () => sender.query('orders', {}, type),
  ]
  for (const send of sends) {
    await cluster.complete(Promise.resolve(send()))
    await cluster.run(100)
    const [first, ...others] = ids.splice(0)
    expect(others).toEqual([first])
  }
})
