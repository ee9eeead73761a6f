// A query has the methods of a promise.

import { expect, expectTypeOf, test, vi } from 'vitest'
import type { RunningQuery } from '../../../../src/host/messaging/requests/query.ts'
import type { Query, QueryResult } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

test('catch and finally of a query pass on its result and its error', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const node = cluster.node('n1')
  node.onRequest('pid', () => '7')
  const query = (options = {}) => node.query('pid', '', options) as unknown as RunningQuery
  const onEnd = vi.fn()
  for (const asking of [query().catch(() => {}), query().finally(onEnd)])
    expect((await cluster.complete(asking))?.answers[0]?.text).toBe('7')
  const signal = AbortSignal.abort()
  expect(await query({ signal }).catch((error) => error)).toBe(signal.reason)
  await expect(query({ signal }).finally(onEnd)).rejects.toBe(signal.reason)
  expect(onEnd).toHaveBeenCalledTimes(2)
})

test('a double of a query needs only then and an iterator', () => {
  type Double = PromiseLike<QueryResult<string>> & AsyncIterable<string>
  expectTypeOf<Double>().toExtend<Query<string>>()
})
