// Callbacks that no caller awaits begin in the context of their registration, and their errors reach the
// logger. Vitest fails the run at an unhandled rejection.

import { AsyncLocalStorage } from 'node:async_hooks'
import { afterAll, describe, expect, test } from 'vitest'
import { graphqlPubSub } from '../../../src/adapters/graphql.ts'
import { mqEmitter } from '../../../src/adapters/mqemitter.ts'
import { runOnce } from '../../../src/adapters/once.ts'
import { CALLBACKS, NAME, pair } from './table.ts'

const tenant = new AsyncLocalStorage<string>()
afterAll(() => tenant.disable())

function fail(): never {
  throw new Error('out of stock')
}
const reject = async () => fail()
const LOGGED = expect.stringContaining('out of stock')

describe.each(Object.entries(CALLBACKS))('the callback of %s', (_, [register, cause]) => {
  async function callTwice(callback: () => unknown) {
    await using rig = await pair()
    const { cluster, node, other } = rig
    await cluster.complete(
      tenant.run('registration', async () => register(node, callback as never)),
    )
    for (const round of [1, 2]) {
      await cluster.run(1000)
      await cluster.complete(tenant.run('cause', async () => cause(other, round, cluster)))
      await cluster.run(5000)
    }
    return rig.lines
  }

  test('begins in the context of its registration, whatever it has entered before', async () => {
    const seen: unknown[] = []
    await callTwice(() => {
      seen.push(tenant.getStore())
      tenant.enterWith('the call before')
    })
    expect(seen).toEqual(['registration', 'registration'])
  })

  test.each([
    ['throws', fail],
    ['rejects', reject],
  ])('is logged if it %s', async (_how, callback) => {
    expect(await callTwice(callback)).toContainEqual(LOGGED)
  })
})

test('subscribers of one trigger or topic each keep their own context', async () => {
  await using rig = await pair()
  const [pubsub, emitter] = [graphqlPubSub(rig.node), mqEmitter(rig.node)]
  const seen: unknown[] = []
  const note = (_message: unknown, done?: () => void) => {
    seen.push(tenant.getStore())
    done?.()
  }
  for (const name of ['ann', 'bob']) {
    tenant.run(name, () => emitter.on(NAME, note))
    await rig.cluster.complete(tenant.run(name, () => pubsub.subscribe(NAME, note, {})))
  }
  tenant.run('sender', () => emitter.emit({ topic: NAME }, note))
  // The callback waits until the node has taken the message.
  await rig.cluster.run(100)
  await pubsub.publish(NAME, 1)
  await rig.cluster.run(100)
  expect(seen).toEqual(['ann', 'bob', 'sender', 'ann', 'bob'])
})

test('an emitter removes one registration at a time, and throws at a caller of emit', async () => {
  await using rig = await pair()
  const emitter = mqEmitter(rig.node).on(NAME, fail).on(NAME, fail)
  const remove = () => new Promise<void>((done) => emitter.removeListener(NAME, fail, done))
  await remove()
  expect(() => emitter.emit({ topic: NAME })).toThrow('out of stock')
  await remove()
  expect(() => emitter.emit({ topic: NAME })).not.toThrow()
})

test('a rejected listener of an emitter frees its share of the concurrency', async () => {
  await using rig = await pair()
  const emitter = mqEmitter(rig.node, { concurrency: 1 }).on(NAME, reject)
  emitter.emit({ topic: NAME })
  emitter.emit({ topic: NAME })
  await rig.cluster.run(100)
  expect(rig.node.metrics().listener_errors_total).toBe(2)
})

test('an emitter drains 5000 messages that have waited for a slow listener', async () => {
  await using rig = await pair()
  const emitter = mqEmitter(rig.node, { concurrency: 1 })
  let count = 0
  emitter.on('slow', (_message, done) => rig.cluster.after(10, done)).emit({ topic: 'slow' })
  emitter.on(NAME, (_message, done) => done())
  for (let at = 0; at < 5000; at++) emitter.emit({ topic: NAME }, () => count++)
  await rig.cluster.run(100)
  expect(count).toBe(5000)
})

test('a rejection of onSkip is logged', async () => {
  await using rig = await pair()
  const tick = runOnce(rig.node, NAME, () => {}, { onSkip: reject })
  await rig.node.close()
  await tick()
  expect(rig.lines).toContainEqual(LOGGED)
})

test('a rejection of onUnfinished is logged', async () => {
  await using rig = await pair()
  await rig.cluster.complete(rig.node.acquire(NAME))
  await rig.cluster.complete(rig.node.leave({ onUnfinished: reject }))
  expect(rig.lines).toContainEqual(LOGGED)
})

test('a section, a job and an update keep the context and the error of their caller', async () => {
  await using rig = await pair()
  const { cluster, node } = rig
  const run = () => {
    throw new Error(tenant.getStore())
  }
  const calls = tenant.run('caller', () => [
    node.lock(NAME, run),
    node.once(NAME, run, { ttlMs: 3_600_000 }),
    node.state.map(NAME).update('k', run),
  ])
  const errors = await cluster.complete(Promise.all(calls.map((call) => call.catch(String))))
  expect([errors, rig.lines]).toEqual([Array(3).fill('Error: caller'), []])
})
