// The deadlines of requests, and the signals of their handlers, in virtual time.

import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { decodeEnvelope, KIND } from '../../../../src/host/messaging/messages/envelope.ts'
import { PeerClock, sendTimeOf } from '../../../../src/host/network/links/peer-clock.ts'
import type { Waiting } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

/** The handler of n2 works until its signal aborts. */
async function start() {
  const cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const signals: AbortSignal[] = []
  cluster.node('n2').onRequest('work', ({ signal }) => {
    signals.push(signal)
    return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
  })
  await cluster.run(2000)
  const ask = (waiting: Waiting, from = 'n1') =>
    cluster
      .node(from)
      .request('n2', 'work', '', waiting)
      .catch(({ code }) => code)
  return Object.assign(cluster, { signals, ask })
}

test('after a pause, only requests with time left start, whatever the wall clocks say', async () => {
  await using cluster = await start()
  cluster.skewClock('n2', -60_000)
  cluster.freeze('n2', 2000)
  const codes = Promise.all([cluster.ask({ timeoutMs: 500 }), cluster.ask({ timeoutMs: 2500 })])
  await cluster.run(2400)
  expect(cluster.signals.map(({ aborted }) => aborted)).toEqual([false])
  await cluster.run(150)
  expect(cluster.signals[0]?.aborted).toBe(true)
  expect(await codes).toEqual(['HEARSAY_TIMEOUT', 'HEARSAY_TIMEOUT'])
})

test.each(['n1', 'n2'])(
  'the signal of a caller on %s aborts the handler, which is no error',
  async (from) => {
    await using cluster = await start()
    const controller = new AbortController()
    void cluster.ask({ signal: controller.signal }, from)
    await cluster.run(100)
    controller.abort()
    await cluster.run(50)
    expect(cluster.signals[0]?.aborted).toBe(true)
    expect(cluster.node('n2').metrics().listener_errors_total).toBe(0)
  },
)

test.each([
  { how: 'crash', timeoutMs: 900 },
  { how: 'kill', timeoutMs: 60_000 },
] as const)('the handler is aborted after a $how of its caller', async ({ how, timeoutMs }) => {
  await using cluster = await start()
  void cluster.ask({ timeoutMs })
  await cluster.run(100)
  cluster[how]('n1')
  await cluster.run(900)
  expect(cluster.signals[0]?.aborted).toBe(true)
})

test('a new connection does not carry a request that was aborted', async () => {
  await using cluster = await start()
  const controller = new AbortController()
  cluster.kill('n2')
  await cluster.run(10)
  const work = vi.fn(() => '')
  cluster.start('n2').onRequest('work', work)
  await cluster.run(1)
  void cluster.ask({ signal: controller.signal })
  controller.abort()
  await cluster.complete(cluster.ask({}))
  expect(work).toHaveBeenCalledOnce()
})

test('a request that is wrongly taken for late still runs', async () => {
  await using cluster = await start()
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(PeerClock.prototype, 'note').mockImplementationOnce(function (
    this: PeerClock,
    stamp,
    nowMs,
  ) {
    this.reset(stamp + 60_000, nowMs)
    return 60_000
  })
  void cluster.ask({ timeoutMs: 500 })
  await cluster.run(100)
  expect(cluster.signals).toHaveLength(1)
})

test('a delay is measured across the wrap of the stamps', () => {
  const clock = new PeerClock()
  clock.note(sendTimeOf(2 ** 32 - 100), 0)
  expect(clock.note(sendTimeOf(2 ** 32 + 100), 500.5)).toBe(300)
})

test('any bytes can be read as a request with a deadline', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40, size: 'max' }), (bytes) => {
      const envelope = decodeEnvelope(Uint8Array.of(KIND.timedRequest, ...bytes))
      return envelope === undefined || (bytes.length >= 13 && envelope.timeoutMs >= 0)
    }),
  )
})
