// What a member with `state.store` takes over from earlier ones: old logs, the place of a leaver, the rows of a killed writer.

import { describe, expect, test } from 'vitest'
import { hashOf } from '../../../../src/host/base/rendezvous.ts'
import { simCluster, virtualStore } from '../../../../src/testing/index.ts'
import { loggerInto } from '../../fake-node.ts'
import { DAY, flagsAt, leaveAll, stored } from './store-rig.ts'

const HOUR_MS = 3_600_000
const MONTH_MS = 35 * DAY.ttlMs

describe('a backup that is older than the memory of deletions', () => {
  /** The backup has the keys `kept` and `revoked`. The member `today` runs 35 days after the deletion of one. */
  async function monthLater() {
    const rig = await stored(1)
    const { cluster, options, restart, store } = rig
    await cluster.complete(flagsAt(cluster, 'n1').set('revoked', true))
    const second = await restart()
    await cluster.complete(second.state.map('flags').set('kept', true))
    const restore = store.backUp()
    await cluster.complete(second.state.map('flags').delete('revoked'))
    await cluster.run(2 * HOUR_MS)
    await leaveAll(cluster)
    await cluster.run(MONTH_MS)
    const lines: string[] = []
    await cluster.add('today', { ...options, logger: loggerInto(lines) })
    await cluster.run(HOUR_MS / 2)
    return { ...rig, lines, restore }
  }

  test('brings no deleted key back to a running member, nor to the next start', async () => {
    const { cluster, lines, restart, restore } = await monthLater()
    restore()
    await cluster.run(2 * HOUR_MS)
    expect(flagsAt(cluster, 'today').keys()).toEqual(['kept'])
    expect(lines).toContainEqual(expect.stringMatching(/^warn .*older than the memory/))
    expect((await restart()).state.map('flags').keys()).toEqual(['kept'])
  })

  test('is taken whole if all members were stopped', async () => {
    const { cluster, restart, restore } = await monthLater()
    await leaveAll(cluster)
    restore()
    expect((await restart()).state.map('flags').keys()).toEqual(['kept', 'revoked'])
  })
})

test('a start takes the logs of both sides of a partition, however old they are', async () => {
  const { cluster, restart } = await stored(2)
  cluster.partition(['n1'])
  await cluster.run(60_000)
  await cluster.complete(flagsAt(cluster, 'n2').set('right', true))
  await cluster.run(500)
  await cluster.complete(flagsAt(cluster, 'n1').set('left', true))
  for (const name of cluster.names) cluster.kill(name)
  await cluster.run(MONTH_MS)
  expect((await restart()).state.map('flags').keys()).toEqual(['left', 'right'])
})

describe('a newcomer whose only member leaves during its start', () => {
  const DELAYS_MS = Array.from({ length: 12 }, (_, at) => at)

  /** The flag at the newcomer when it is ready, for each moment of the leave. */
  async function flagsWhenReady(hasStore: { old: boolean; new: boolean }) {
    const seen: unknown[] = []
    for (const delayMs of DELAYS_MS) {
      const store = virtualStore()
      const optionsOf = (has: boolean) =>
        ({ logger: false, ...(has && { state: { store } }) }) as const
      await using cluster = await simCluster({ nodes: 1, options: optionsOf(hasStore.old) })
      await cluster.complete(flagsAt(cluster, 'n1').set('on', true))
      await cluster.run(10_000)
      const node = cluster.start('new', optionsOf(hasStore.new))
      while (node.members().length < 2) await cluster.run(0.1)
      await cluster.run(delayMs / 2)
      void cluster.node('n1').leave({ onUnfinished: () => {} })
      const flag = node.ready({ timeoutMs: 30_000 }).then(
        () => node.state.map('flags').get('on'),
        () => 'waits',
      )
      seen.push(await cluster.complete(flag))
    }
    return seen
  }

  test('gets the values from the store', async () => {
    expect(await flagsWhenReady({ old: true, new: true })).toEqual(DELAYS_MS.map(() => true))
  })

  test.each([
    { old: false, new: true },
    { old: true, new: false },
  ])('keeps waiting if only one of them has the store: %o', async (hasStore) => {
    expect(await flagsWhenReady(hasStore)).toContain('waits')
  })
})

test('the rows of all members outlast lost commits whose writer is killed', async () => {
  const { cluster, options, restart, store } = await stored(9)
  const caller = cluster.node('n1')
  await cluster.complete(caller.claim('first', DAY))
  // These two come first as writers, and too late to be voters.
  const [writer = '', successor = ''] = Array.from({ length: 1000 }, (_, at) => `w${at}`).sort(
    (one, other) => (hashOf(one).low >>> 0) - (hashOf(other).low >>> 0),
  )
  for (const name of [writer, successor]) await cluster.add(name, options)
  await cluster.run(15_000)
  const keys = Array.from({ length: 1200 }, (_, at) => `webhook ${at}`)
  const lose = store.backUp()
  await cluster.complete(Promise.all(keys.map((key) => caller.claim(key, DAY))))
  await cluster.run(2000)
  lose()
  cluster.kill(writer)
  await cluster.run(20_000)
  const node = await restart()
  const again = await cluster.complete(Promise.all(keys.map((key) => node.claim(key, DAY))))
  expect(again.filter(Boolean)).toHaveLength(0)
})

test('a finished job stays finished if an outbound-only worker reads the store before any voter', async () => {
  const { cluster, options, store } = await stored(1)
  await cluster.complete(cluster.node('n1').once('invoices', () => {}, DAY))
  cluster.kill('n1')
  const readableMs = cluster.nowMs + 6000
  const read: typeof store.read = async (...given) => {
    if (cluster.nowMs < readableMs) throw new Error('no connection yet')
    return await store.read(...given)
  }
  for (const name of ['first', 'second'])
    cluster.start(name, { ...options, state: { store: { ...store, read } } })
  cluster.start('worker', { ...options, outboundOnly: true })
  const outcome = await cluster.complete(cluster.node('first').once('invoices', () => {}, DAY))
  expect(outcome).toEqual({ ran: false, by: 'n1' })
})
