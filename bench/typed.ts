// The processor time of typed messages beside `JSON.parse` by hand: publisher and subscriber together,
// in one process on loopback. Ends with status 1 if a typed message costs over a tenth more.
//
//   npm run bench typed

import { codecs, createNode, type Topic, type TypedMessage } from 'hearsay'
import * as v from 'valibot'
import { z } from 'zod'
import { holdApplicationHeap } from './support/application-heap.ts'
import { readFlags } from './support/flags.ts'
import { KEYRING } from './support/key.ts'
import { median } from './support/lines.ts'

readFlags('npm run bench typed')
holdApplicationHeap()

const WARM_ROUNDS = 5
const ROUNDS = 60
const BATCHES = 20
const BATCH_SIZE = 200
const RATIO_MAX = 1.1

const ORDER = {
  id: 1,
  customer: 'ada@example.com',
  total: 42.5,
  isPaid: true,
  items: ['tea', 'milk', 'sugar'],
}
type Order = typeof ORDER
const ZOD = z.object({
  id: z.number(),
  customer: z.string(),
  total: z.number(),
  isPaid: z.boolean(),
  items: z.array(z.string()),
})
const VALIBOT = v.object({
  id: v.number(),
  customer: v.string(),
  total: v.number(),
  isPaid: v.boolean(),
  items: v.array(v.string()),
})

const byHand = ({ text }: TypedMessage<Order>): Order => JSON.parse(text)
const byValue = ({ value }: TypedMessage<Order>) => value
const WAYS = [
  { name: 'JSON.parse by hand', read: byHand },
  { name: 'a type alone', read: byValue },
  { name: 'codecs.json()', read: byValue, type: { codec: codecs.json<Order>() } },
  { name: 'a schema of zod', read: byValue, type: { schema: ZOD } },
  { name: 'a schema of valibot', read: byValue, type: { schema: VALIBOT } },
]

const publisher = await createNode({
  name: 'a',
  bind: '127.0.0.1:0',
  keyring: KEYRING,
  logger: false,
})
const subscriber = await createNode({
  name: 'b',
  bind: '127.0.0.1:0',
  keyring: KEYRING,
  logger: false,
})
await publisher.join(subscriber.address)
let received = 0

/** Microseconds for one message. */
async function costOf(topic: Topic<Order>): Promise<number> {
  received = 0
  const before = process.cpuUsage()
  for (let batch = 0; batch < BATCHES; batch++) {
    await Promise.all(Array.from({ length: BATCH_SIZE }, () => topic.publish(ORDER)))
  }
  const { user, system } = process.cpuUsage(before)
  if (received !== BATCHES * BATCH_SIZE) throw new Error(`only ${received} messages arrived`)
  return (user + system) / received
}

const runs = await Promise.all(
  WAYS.map(async ({ name, read, type }, at) => {
    await subscriber.topic<Order>(`t${at}`, type).subscribe((message) => {
      received += read(message).id
    })
    return { name, topic: publisher.topic<Order>(`t${at}`, type), costs: [] as number[] }
  }),
)

for (let round = -WARM_ROUNDS; round < ROUNDS; round++) {
  const first = round % runs.length
  for (const { topic, costs } of [...runs.slice(first), ...runs.slice(0, first)]) {
    const cost = await costOf(topic)
    if (round >= 0) costs.push(cost)
  }
}
await Promise.all([publisher.close(), subscriber.close()])

for (const { name, costs } of runs) {
  const ratio = median(costs.map((cost, round) => cost / Number(runs[0]?.costs[round])))
  console.log(`${name}: ${median(costs).toFixed(2)} µs, ratio ${ratio.toFixed(2)}`)
  if (ratio > RATIO_MAX) process.exitCode = 1
}
