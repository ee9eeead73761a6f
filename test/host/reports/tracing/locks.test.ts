// The spans of locks, and of the jobs of `once` and `singleton`.

import { expect, test } from 'vitest'
import { inSpan } from './recorder.ts'
import { nothing, soldOut, traced } from './rig.ts'

test('the wait for a lock ends when its hold begins, and the section runs in the hold', async () => {
  await using rig = await traced()
  const held = await rig.cluster.complete(inSpan('import', () => rig.worker.acquire('order 17')))
  const section = () => [rig.sdk.active(), ...rig.sdk.spans.map(({ ends }) => ends)]
  const locking = inSpan('checkout', () => rig.web.lock('order 17', section))
  await rig.cluster.run(1000)
  expect(rig.sdk.spans.map(({ ends }) => ends)).toEqual([1, 0, 0])
  await held.release()
  await held.release()
  expect(await rig.cluster.complete(locking)).toEqual(['lock hold order *', 1, 1, 1, 0])
  expect(rig.sdk.tree()).toEqual([
    'import > lock wait order *',
    'import > lock hold order *',
    'checkout > lock wait order *',
    'checkout > lock hold order *',
  ])
  for (const span of rig.sdk.spans)
    expect(span).toMatchObject({ ends: 1, attributes: { 'hearsay.key': 'order 17' } })
})

test('a timeout fails the wait, and a refused try does not', async () => {
  await using rig = await traced()
  await rig.cluster.complete(rig.worker.acquire('import'))
  for (const timeoutMs of [0, 200])
    await rig.checkout(() => rig.web.lock('import', nothing, { timeoutMs }).catch(nothing))
  const attributes = { 'hearsay.error.reason': 'busy' }
  expect(rig.sdk.spans.slice(2)).toMatchObject([
    { name: 'lock wait import', hasFailed: false, attributes },
    { name: 'lock wait import', hasFailed: true, attributes },
  ])
})

test('an error of the section fails the hold, even that of a busy inner lock', async () => {
  await using rig = await traced()
  const tryLock = (section: () => unknown) => rig.web.lock('stock', section, { timeoutMs: 0 })
  await rig.checkout(() => tryLock(() => tryLock(nothing)).catch(nothing))
  expect(rig.sdk.tree()).toEqual([
    'checkout > lock wait stock',
    'checkout > lock hold stock !',
    'lock hold stock > lock wait stock',
  ])
})

test('a lock that expires fails its hold at once, without a release or the end of its section', async () => {
  await using rig = await traced()
  await rig.checkout(() => rig.web.acquire('export', { ttlMs: 1000 }))
  const locking = rig.web.lock('import', () => rig.pause(5000), { ttlMs: 1000 })
  await rig.cluster.run(2000)
  const lost = { ends: 1, hasFailed: true, attributes: { 'hearsay.error.reason': 'lost' } }
  const holds = rig.sdk.spans.filter(({ name }) => name.startsWith('lock hold'))
  expect(holds).toMatchObject([lost, lost])
  await rig.cluster.complete(locking.catch(nothing))
  expect(holds).toMatchObject([lost, lost])
})

test('a hold outlasts the abort of a leave, and ends with a close', async () => {
  await using rig = await traced()
  await rig.checkout(() => rig.web.acquire('export'))
  void rig.web.leave()
  await rig.cluster.run(2000)
  expect(rig.sdk.named('lock hold export')).toMatchObject([{ ends: 0 }])
  await rig.web.close()
  expect(rig.sdk.named('lock hold export')).toMatchObject([{ ends: 1 }])
})

test('a slow section of a leaving node keeps only itself out', async () => {
  await using rig = await traced()
  const { cluster, web } = rig
  web.onRequest('work', async () => {
    const slow = () => rig.pause(3000)
    await web.lock('order 1', slow)
    const calls = [web.lock('order 2', slow), web.lock('order 3', () => 'done')]
    return Promise.all(calls.map((call) => call.catch(({ code }) => code)))
  })
  const asking = rig.worker.request('n1', 'work')
  await cluster.run(200)
  void web.leave()
  expect((await cluster.complete(asking)).value).toEqual(['HEARSAY_LEFT', 'done'])
})

test('only the member that runs a job has its span, and the others name that member', async () => {
  await using rig = await traced()
  const ran = await rig.checkout(() =>
    rig.web.once('bill 2030-01', () => rig.sdk.active(), { ttlMs: 3_600_000 }),
  )
  await rig.checkout(() => rig.worker.once('bill 2030-01', nothing, { ttlMs: 3_600_000 }))
  await rig.checkout(() => rig.worker.once('restock', soldOut, { ttlMs: 3_600_000 }).catch(nothing))
  expect(ran).toMatchObject({ value: 'job bill *' })
  expect(rig.sdk.tree()).toEqual([
    'checkout > once bill *',
    'once bill * > job bill *',
    'checkout > once bill *',
    'checkout > once restock !',
    'once restock > job restock !',
  ])
  expect(rig.sdk.named('once bill *')).toMatchObject([
    { attributes: { 'hearsay.ran': true, 'hearsay.peer': 'n1', 'hearsay.key': 'bill 2030-01' } },
    { attributes: { 'hearsay.ran': false, 'hearsay.peer': 'n1' } },
  ])
})

test('a job that never takes its signal still counts as finished during a leave', async () => {
  await using rig = await traced()
  const billing = rig.web.once('bill', () => rig.pause(2000), { ttlMs: 3_600_000 })
  await rig.cluster.run(1000)
  await rig.cluster.complete(Promise.all([rig.web.leave(), billing]))
  expect(await rig.checkout(() => rig.worker.once('bill', nothing, { ttlMs: 3_600_000 }))).toEqual({
    ran: false,
    by: 'n1',
  })
})

test('a singleton has no span, and leaves that of its registration', async () => {
  await using rig = await traced()
  const seen: unknown[] = []
  inSpan('start', () => rig.web.singleton('poller', () => seen.push(rig.sdk.active())))
  await rig.cluster.run(3000)
  expect([seen, rig.sdk.spans]).toEqual([[undefined], []])
})
