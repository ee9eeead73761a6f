// One process of `npm run bench locks`. Its argument is a `Start` as JSON.

import { createRequire } from 'node:module'
import { setTimeout as sleep } from 'node:timers/promises'
import { createNode } from 'hearsay'
import { Redis } from 'ioredis'

export type Start = (
  | { readonly key: string }
  | { readonly redis: string; readonly redlock: string }
) & {
  readonly join?: readonly string[]
}

/** So many callers take locks for one round: each its own, or all the same. */
export interface Order {
  readonly callers: number
  /** The round goes on until so many sections have run. */
  readonly countMin?: number
  readonly isContended?: boolean
}

type Lock = (key: string, section: () => Promise<unknown>) => Promise<unknown>

const ROUND_MS = 700
const LEASE_MS = 30_000
const SECTION_MS = 20

async function open(start: Start): Promise<{ address: string; lock: Lock }> {
  if ('redis' in start) {
    const { default: Redlock } = createRequire(start.redlock)('redlock')
    const redlock = new Redlock([new Redis(`redis://${start.redis}`)], { retryCount: -1 })
    return { address: '', lock: (key, section) => redlock.using([key], LEASE_MS, section) }
  }
  const { key, join = [] } = start
  const name = `n${join.length}`
  const node = await createNode({ name, bind: '127.0.0.1:0', keyring: [key], join, logger: false })
  await node.ready()
  return node
}

/** Resolves with the number of sections. */
async function run({ callers, isContended, countMin = 0 }: Order): Promise<number> {
  const untilMs = performance.now() + ROUND_MS
  let count = 0
  const call = async () => {
    if (isContended) await lock('shared', () => sleep(SECTION_MS, count++))
    else
      while (count < countMin || performance.now() < untilMs)
        await lock(`${process.pid} ${count++}`, async () => {})
  }
  await Promise.all(Array.from({ length: callers }, call))
  return count
}

const { address, lock } = await open(JSON.parse(process.argv[2] ?? ''))
process.on('disconnect', () => process.exit())
process.on('message', async (order: Order) => process.send?.(await run(order)))
process.send?.(address)
