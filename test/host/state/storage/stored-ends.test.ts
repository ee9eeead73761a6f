// What has resolved is stored: the adds of a busy counter, claims, and the ends of jobs.

import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { runOnce } from '../../../../src/adapters/once.ts'
import { Faults } from '../../../../src/host/reports/faults/faults.ts'
import { DAY, slowDown, stored } from './store-rig.ts'

const FAILED = { code: 'HEARSAY_DISK_FAILED' }
const saying = (text: string) => ({ ...FAILED, message: expect.stringContaining(text) })

test('each awaited add of a busy counter outlasts a kill of all members', async () => {
  const { cluster, restart, store } = await stored(3)
  await cluster.run(3000)
  slowDown(cluster, store, 5)
  let resolved = 0
  for (let turn = 0; turn < 70; turn++) {
    for (const { state } of cluster.nodes)
      state
        .counter('orders')
        .add()
        .then(
          () => resolved++,
          () => {},
        )
    await cluster.run(30)
  }
  const beforeKill = resolved
  expect(beforeKill).toBeGreaterThan(190)
  expect((await restart()).state.counter('orders').value).toBeGreaterThanOrEqual(beforeKill)
})

describe.each([
  ['a single member', 1, 'async'],
  ['three members with fsync', 3, 'fsync'],
] as const)('while the database of %s is down', (_, nodes, durability) => {
  async function down() {
    const rig = await stored(nodes, { durability })
    await rig.cluster.run(3000)
    rig.store.isDown = true
    return { ...rig, n1: rig.cluster.node('n1') }
  }

  test('a claim rejects, and leaves its key to the next call', async () => {
    const { cluster, n1, restart, store } = await down()
    await expect(cluster.complete(n1.claim('payout', DAY))).rejects.toMatchObject(
      saying('the key is free again'),
    )
    store.isDown = false
    await cluster.run(3000)
    expect(await cluster.complete(n1.claim('payout', DAY))).toBe(true)
    expect(await cluster.complete((await restart()).claim('payout', DAY))).toBe(false)
  })

  test('once rejects, says that its job has run, and does not repeat it', async () => {
    const { cluster, n1 } = await down()
    let runs = 0
    const run = () => cluster.complete(n1.once('mail', () => runs++, DAY))
    await expect(run()).rejects.toMatchObject(saying('the job has run'))
    expect([await run(), runs]).toEqual([{ ran: false, by: 'n1' }, 1])
  })

  test('a scheduled job runs, and its unstored end counts as a fault', async () => {
    const { cluster, n1 } = await down()
    const count = vi.spyOn(Faults.prototype, 'count')
    onTestFinished(() => count.mockRestore())
    let runs = 0
    const date = new Date(3_600_000)
    await cluster.complete(
      runOnce(n1, 'billing', (_tick: object) => runs++)({ date, triggeredAt: date }),
    )
    expect(runs).toBe(1)
    expect(count).toHaveBeenCalledWith('writes', 'ends of jobs')
  })

  test('a job that throws rejects with its own error', async () => {
    const { cluster, n1 } = await down()
    await expect(cluster.complete(n1.once('mail', () => JSON.parse('{'), DAY))).rejects.toThrow(
      SyntaxError,
    )
  })
})

test('a claim of a single member waits for a slow database for longer than a second', async () => {
  const { cluster, restart, store } = await stored(1)
  await cluster.run(3000)
  slowDown(cluster, store, 3000)
  expect(await cluster.complete(cluster.node('n1').claim('payout', DAY))).toBe(true)
  store.isDown = true
  cluster.after(10_000, () => Object.assign(store, { isDown: false }))
  expect(await cluster.complete((await restart()).claim('payout', DAY))).toBe(false)
})

test.each([1, 3])('a successor of %i members has their claims when it is ready', async (nodes) => {
  const { cluster, start, store } = await stored(nodes)
  await cluster.run(60_000)
  const old = cluster.names
  expect(await cluster.complete(cluster.node('n1').claim('payout', DAY))).toBe(true)
  const successor = start()
  await cluster.complete(successor.ready())
  store.isDown = true
  for (const name of old) cluster.kill(name)
  expect(await cluster.complete(successor.claim('payout', DAY))).toBe(false)
})
