// hearsay/mqemitter beside mqemitter-redis, with three emitters.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { mqEmitter } from 'hearsay/mqemitter'
import redisEmitter from 'mqemitter-redis'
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

const TOPICS = ['a', 'a/b', 'a/b/c', 'b/b', `a/${LONG}`]
const FILTERS = [...TOPICS, 'a/+', '+/b', 'a/#', 'a/+/c']
const BYTES = [Buffer.from('tea'), Uint8Array.of(1), Float64Array.of(0.5), new ArrayBuffer(2)]
const PAYLOADS = [...VALUES, ...BYTES, /te+a/gi, new RangeError('no tea'), 1n, CYCLE]
const OPTIONS = {
  'no options': {},
  concurrency: { concurrency: 1 },
  'other wildcards': { separator: '.', wildcardOne: '~', wildcardSome: '>' },
}

const call = (emitter, method, ...words) => promisify(emitter[method]).apply(emitter, words)
/** With Redis, errors get further properties that are null. */
const shown = (value) =>
  value instanceof Error ? [value.constructor, value.message, value.stack] : value
const listenerOf = (take) => (message, done) => {
  take(message)
  done()
}

for (const [title, options] of Object.entries(OPTIONS)) {
  const { separator = '/', wildcardOne = '+', wildcardSome = '#' } = options
  const spelled = (text) =>
    text.replaceAll('/', separator).replace('+', wildcardOne).replace('#', wildcardSome)
  compare(`topics and values with ${title}`, async ({ isRedis, name, pick, note }) => {
    const emitterOf = async (node) =>
      isRedis
        ? redisEmitter({ ...options, subConn: await redis(), pubConn: await redis() })
        : mqEmitter(node, { ...options, name })
    const emitters = await Promise.all(nodes.map(emitterOf))
    for (const one of emitters)
      await call(
        one,
        'on',
        'flush',
        listenerOf(() => one.state.emit('flush')),
      )
    const [inboxes, stops] = [[], []]
    for (let step = 0; step < 150; step++) {
      const emitter = pick(emitters)
      const what = pick(['on', 'on', 'remove', 'emit', 'emit', 'emit'])
      if (what === 'remove') await stops.shift()?.()
      else if (what === 'on') {
        const [inbox, filter] = [[], spelled(pick(FILTERS))]
        const listener = listenerOf(({ topic, payload }) => inbox.push([topic, shown(payload)]))
        await call(emitter, 'on', filter, listener)
        inboxes.push(inbox)
        stops.push(() => call(emitter, 'removeListener', filter, listener))
      } else {
        note(
          await outcome(() =>
            call(emitter, 'emit', { topic: spelled(pick(TOPICS)), payload: pick(PAYLOADS) }),
          ),
        )
        const flushed = emitters.map(({ state }) => once(state, 'flush'))
        emitter.emit({ topic: 'flush' })
        await Promise.all(flushed)
        note(inboxes.map((inbox) => inbox.splice(0)))
      }
    }
    for (const emitter of emitters) await call(emitter, 'close')
    note(await outcome(() => call(emitters[0], 'emit', { topic: 'a' })))
  })
}

test('an error goes to the callback, else to `state`, else into a warning', async () => {
  const emitter = mqEmitter(nodes[0], { name: LONG })
  await once(emitter.state, 'subConnect')
  const errors = []
  emitter.emit({ topic: 'a/'.repeat(100) }, (error) => errors.push(error.code))
  emitter.state.once('error', (error) => errors.push(error.code))
  emitter.emit({ topic: 'a', payload: TOO_LARGE })
  assert.deepEqual(errors, ['HEARSAY_CONFIG', 'HEARSAY_TOO_LARGE'])
  emitter.close().emit({ topic: 'a' })
  assert.match(await nextWarning(), /dropped a message: mqemitter is closed/)
})
