// The processor time of a rate-limit hit among few and many clients, and among few and many members.
// Measures the member that receives the hits; the others share a second process, on loopback.
// Ends with status 1 if a cost more than doubles.
//
//   npm run bench limits

import { fork } from 'node:child_process'
import { once } from 'node:events'
import { createNode } from 'hearsay'
import { expressStore } from 'hearsay/limits'
import { holdApplicationHeap } from './support/application-heap.ts'
import { readFlags } from './support/flags.ts'
import { KEYRING } from './support/key.ts'
import { median } from './support/lines.ts'

readFlags('npm run bench limits')
holdApplicationHeap()

const ROUNDS = 7
const RATIO_MAX = 2

interface Load {
  readonly members: number
  readonly clients: number
  /** Each hit comes from a new client. The count of the oldest is deleted, or else a full table forgets it. */
  readonly turnover?: 'deleted' | 'forgotten'
}

/** Microseconds for one hit. */
async function costOf({ members, clients, turnover }: Load): Promise<number> {
  const node = await createNode({
    name: 'n0',
    bind: '127.0.0.1:0',
    keyring: KEYRING,
    logger: false,
  })
  const store = expressStore(node, 'api')
  const others = fork(new URL('limits/worker.js', import.meta.url), [node.address, `${members}`])
  await once(others, 'message')
  store.init({ windowMs: 3_600_000, limit: 1_000_000 })
  const hits = members === 1 ? 100_000 : 10_000
  const costs: number[] = []
  let next = 0
  while (next < clients) await store.increment(`client ${next++}`)
  for (let round = 0; round < ROUNDS; round++) {
    const before = process.cpuUsage()
    for (let i = 0; i < hits; i++, next++) {
      if (turnover === 'deleted') await store.resetKey(`client ${next - clients}`)
      await store.increment(`client ${turnover ? next : (next * 7919) % clients}`)
    }
    const { user, system } = process.cpuUsage(before)
    costs.push((user + system) / hits)
  }
  await node.ready({ atLeast: members, timeoutMs: 1000 })
  others.disconnect()
  await node.close()
  return median(costs)
}

const FEW = { members: 1, clients: 1000 }
const MANY = { members: 1, clients: 100_000 }
const PAIRS: readonly (readonly [string, Load, Load])[] = [
  ['a known client, among 1,000 and 100,000', FEW, MANY],
  [
    'a new client and a deletion, among 1,000 and 100,000',
    { ...FEW, turnover: 'deleted' },
    { ...MANY, turnover: 'deleted' },
  ],
  [
    'a known client among 1,000, a new one in a full table',
    FEW,
    { ...MANY, turnover: 'forgotten' },
  ],
  ['a known client, among 3 and 100 members', { ...FEW, members: 3 }, { ...FEW, members: 100 }],
]

for (const [name, small, large] of PAIRS) {
  const [few, many] = [await costOf(small), await costOf(large)]
  console.log(
    `${name}: ${few.toFixed(1)} µs and ${many.toFixed(1)} µs, ratio ${(many / few).toFixed(2)}`,
  )
  if (many > RATIO_MAX * few) process.exitCode = 1
}
