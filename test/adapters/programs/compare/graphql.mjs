// hearsay/graphql beside graphql-redis-subscriptions, with three engines.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inspect } from 'node:util'
import { RedisPubSub } from 'graphql-redis-subscriptions'
import { graphqlPubSub } from 'hearsay/graphql'
import {
  CYCLE,
  compare,
  LONG,
  nextWarning,
  nodes,
  outcome,
  redis,
  TOO_LARGE,
  VALUES,
} from './compare.mjs'

const NAMES = ['a', 'b', 'ab', 'a:1', 'a:ü', 'c*c', '', '\ud800', LONG]
const PATTERNS = ['a*', '?', 'a:??', '[ac]*', '[^a]', '[b-a]?', 'c\\*?', '*:*1', '*録', '[a']
const OPTIONS = {
  'no options': {},
  reviver: { reviver: (key, value) => (key === 'at' ? new Date(value) : value) },
  serializer: { serializer: (value) => (value ? JSON.stringify([value]) : 'no JSON') },
  deserializer: {
    deserializer: (bytes, { channel, pattern }) => [bytes, Buffer.from(channel), pattern],
  },
  'serializer and deserializer': { serializer: inspect, deserializer: (bytes) => `<${bytes}>` },
  triggerTransform: { triggerTransform: (name, { path = '' }) => name + path },
}

async function enginesOf({ t, isRedis }, options) {
  const engineOf = async (node) =>
    isRedis
      ? new RedisPubSub({ ...options, publisher: await redis(), subscriber: await redis() })
      : graphqlPubSub(node, options)
  const engines = await Promise.all(nodes.map(engineOf))
  t.after(() => Promise.allSettled(engines.map((engine) => engine.close())))
  return engines
}

/** Resolves once all engines have what this one has published. */
async function flush(from, engines) {
  const [ids, arrivals] = [[], []]
  for (const engine of engines) {
    arrivals.push(new Promise((resolve) => ids.push(engine.subscribe('flush', resolve))))
  }
  await Promise.all(ids)
  await from.publish('flush', 1)
  await Promise.all(arrivals)
  for (const [i, engine] of engines.entries()) engine.unsubscribe(await ids[i])
}

for (const [title, options] of Object.entries(OPTIONS)) {
  compare(`names and patterns with ${title}`, async ({ pick, note, ...play }) => {
    const engines = await enginesOf(play, options)
    const [inboxes, stops] = [[], []]
    for (let step = 0; step < 100; step++) {
      const engine = pick(engines)
      const call = pick(['name', 'pattern', 'unsubscribe', 'publish', 'publish', 'publish'])
      if (call === 'unsubscribe') stops.shift()?.()
      else if (call === 'publish') {
        note(await outcome(() => engine.publish(pick(NAMES), pick([...VALUES, 1n, CYCLE]))))
        await flush(engine, engines)
        note(inboxes.map((inbox) => inbox.splice(0)))
      } else {
        const inbox = []
        const settings = { pattern: call === 'pattern', path: pick(['', 'b']) }
        // RedisPubSub never finds its subscribers of a name that is not valid Unicode.
        const name = pick(settings.pattern ? PATTERNS : NAMES.filter((one) => one.isWellFormed()))
        const id = await engine.subscribe(name, (value) => inbox.push(value), settings)
        inboxes.push(inbox)
        stops.push(() => engine.unsubscribe(id))
      }
    }
  })
}

compare('iterators and close', async ({ pick, note, ...play }) => {
  const engines = await enginesOf(play)
  const [one, other] = engines
  for (const method of ['asyncIterator', 'asyncIterableIterator']) {
    for (const words of [[['a', 'ab']], ['a*', { pattern: true }]]) {
      const events = other[method](...words)
      const first = events.next()
      await flush(one, engines)
      for (const name of ['a', 'b', 'ab']) await one.publish(name, pick(VALUES))
      note(await first, await events.next(), await events.return())
    }
  }
  await one.close()
  note(await outcome(() => one.publish('a', 1)))
})

test('buffers arrive as buffers, also after a listener that throws', async (t) => {
  const engines = await enginesOf({ t })
  const inbox = []
  await engines[1].subscribe('file', assert.fail)
  await engines[1].subscribe('file', (value) => inbox.push(value))
  await engines[0].publish('file', [Buffer.from('tea')])
  assert.match(await nextWarning(), /a listener of graphqlPubSub failed/)
  assert.deepEqual(inbox, [[Buffer.from('tea')]])
})

test('the last unsubscribe ends the subscription of the node', async (t) => {
  const engines = await enginesOf({ t })
  engines[1].unsubscribe(await engines[1].subscribe('ended', assert.fail))
  await flush(engines[0], engines)
  assert.deepEqual((await nodes[0].topic('graphql ended').publish('')).taken, [])
})

test('an event that is too large, and options that exclude each other, are errors', async () => {
  await assert.rejects(graphqlPubSub(nodes[0]).publish('a', TOO_LARGE), {
    code: 'HEARSAY_TOO_LARGE',
  })
  assert.throws(
    () => graphqlPubSub(nodes[0], { ...OPTIONS.reviver, ...OPTIONS.deserializer }),
    /only one/,
  )
})
