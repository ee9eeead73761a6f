// A published value must pass the schema of its topic after the way through JSON.

import { expect, test, vi } from 'vitest'
import { z } from 'zod'
import { simCluster } from '../../../src/testing/index.ts'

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
