// Topics, channels, requests and events, each until it has arrived, beside the pub/sub of Redis.

import type { Rows, Scene } from './measure.ts'
import { Arrivals, fill, keyOf, recordOf, type Stage } from './stage.ts'

async function sizes(stage: Stage, size: number): Promise<Rows> {
  const [[a, b], sender, reader] = [await stage.trio(), await stage.redis(), await stage.redis()]
  const [record, arrivals] = [recordOf(size), new Arrivals()]
  const bytes = Buffer.from(JSON.stringify(record))
  const read = ({ value }: { readonly value: unknown }) => value && arrivals.arrive()
  await b.topic('orders').subscribe(read)
  b.channel('orders').on(read)
  b.onRequest('price', ({ payload }) => payload)
  b.on('user', ({ text }) => JSON.parse(text) && arrivals.arrive())
  b.onMessage(arrivals.arrive)
  reader.on('message', (_, text) => read({ value: JSON.parse(text) }))
  await reader.subscribe('orders')
  return {
    'topic.publish': {
      own: arrivals.after(1, () => a.topic('orders').publish(record)),
      peer: arrivals.after(1, () => sender.publish('orders', JSON.stringify(record))),
    },
    'channel.send': arrivals.after(1, () => a.channel('orders').send('b', record)),
    'node.request': () => a.request('b', 'price', bytes),
    'node.request to any': () => a.request({}, 'price', bytes),
    'node.request by key': () => a.request({ key: 'apple' }, 'price', bytes),
    'node.query': () => a.query('price', bytes),
    'node.broadcast': arrivals.after(1, () => a.broadcast('deploy', record)),
    'node.send, reliable': arrivals.after(1, () => a.send('b', bytes, { reliable: true })),
  }
}

async function names(stage: Stage, size: number): Promise<Rows> {
  const [[a, b], sender, reader] = [await stage.trio(), await stage.redis(), await stage.redis()]
  const arrivals = new Arrivals()
  await fill(size, (at) => b.topic(keyOf(at)).subscribe(arrivals.arrive))
  await fill(size, (at) => reader.subscribe(keyOf(at)))
  await fill(size, (at) => b.onRequest(keyOf(at), () => 'yes'))
  reader.on('message', arrivals.arrive)
  return {
    'topic.publish': {
      own: arrivals.after(1, (at) => a.topic(keyOf(at % size)).publish('42')),
      peer: arrivals.after(1, (at) => sender.publish(keyOf(at % size), '42')),
    },
    'topic.publish to nobody': {
      own: (at) => a.topic(`empty:${at}`).publish('42'),
      peer: (at) => sender.publish(`empty:${at}`, '42'),
    },
    'topic.subscribe and its end': {
      own: async (at) => (await b.topic(`room:${at}`).subscribe(() => {}))(),
      peer: (at) => reader.subscribe(`room:${at}`).then(() => reader.unsubscribe(`room:${at}`)),
    },
    'topic.subscribers': () => a.topic(keyOf(0)).subscribers(),
    'node.request to any': (at) => a.request({}, keyOf(at % size)),
    'node.onRequest and its end': (at) => b.onRequest(`job:${at}`, () => '')(),
    'node.metrics': () => b.metrics(),
  }
}

export const MESSAGE_SCENES: readonly Scene[] = [
  { name: 'bytes of a message', sizes: [50, 200_000], open: sizes },
  { name: 'topics and handlers', sizes: [3, 5000], open: names },
]
