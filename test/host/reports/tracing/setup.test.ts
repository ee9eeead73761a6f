// The option `tracing`, and SDKs that are absent, late or faulty.

import { expect, test } from 'vitest'
import { openTelemetry } from '../../../../src/adapters/otel.ts'
import { createNode } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'
import { inSpan, Recorder } from './recorder.ts'
import { nothing, traced } from './rig.ts'

test.each([
  [openTelemetry, 'a function; call it'],
  [true, 'true'],
  [{ kind: 'opentelemetry' }, ''],
])('a wrong value of the option is named: %s', async (wrong, got) => {
  const options = { tracing: wrong as never }
  const text = `tracing: the result of openTelemetry() from hearsay/otel expected, got ${got}`
  await expect(createNode(options)).rejects.toThrow(text)
  await expect(simCluster({ nodes: 1, options })).rejects.toThrow(text)
})

test.each([undefined, false] as const)(
  'with tracing: %s, a handler gets no header and keeps the span of its registration',
  async (tracing) => {
    await using rig = await traced({ tracing })
    const { sdk, web, worker } = rig
    inSpan('start', () => worker.onRequest('echo', ({ headers }) => [headers, sdk.active() ?? '']))
    const { value } = await rig.checkout(() => web.request('n2', 'echo'))
    expect([value, sdk.spans]).toEqual([[{}, 'start'], []])
  },
)

test('a node sends no header before an SDK is registered, and makes spans afterwards', async () => {
  await using cluster = await simCluster({ nodes: 1, options: { tracing: openTelemetry() } })
  const node = cluster.node('n1')
  node.onRequest('echo', ({ headers }) => headers)
  expect((await cluster.complete(node.request('n1', 'echo'))).value).toEqual({})
  using sdk = new Recorder()
  await cluster.complete(node.request('n1', 'echo'))
  expect(sdk.tree()).toEqual(['root > request echo', 'request echo > answer echo'])
})

test.each(['start', 'end', 'inject', 'extract'] as const)(
  'calls succeed although the SDK throws at each %s',
  async (fault) => {
    await using rig = await traced()
    const { web, worker } = rig
    let heard = 0
    rig.sdk.faults = [fault]
    worker.onRequest('price', () => 3)
    worker.channel('cache').on(() => heard++)
    const results = await rig.checkout(async () => [
      (await web.request('n2', 'price')).value,
      (await web.query('price')).answers.length,
      await web.channel('cache').send('n2', 'drop'),
      await web.lock('stock', () => 'locked'),
      await (await web.acquire('stock')).release(),
      (await web.once('bill', nothing, { ttlMs: 3_600_000 })).ran,
    ])
    expect([...results, heard]).toEqual([3, 1, undefined, 'locked', undefined, true, 1])
  },
)

test('a thrown value reaches the caller unchanged, even if it cannot be read', async () => {
  await using rig = await traced()
  const unreadable = Object.defineProperty(new Error('odd'), 'code', { get: () => JSON.parse('') })
  for (const thrown of [unreadable, 'secret', undefined]) {
    const locking = () => rig.web.lock('stock', () => Promise.reject(thrown))
    expect(await rig.checkout(() => locking().catch((error) => error === thrown))).toBe(true)
  }
  const failed = { hasFailed: true, ends: 1 }
  expect(rig.sdk.named('lock hold stock')).toMatchObject([failed, failed, failed])
  expect(JSON.stringify(rig.sdk.spans)).not.toContain('secret')
})
