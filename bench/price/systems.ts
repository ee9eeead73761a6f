// The same four calls on a release of hearsay and on Redis. Each imports its own package, because
// that is part of its time to start.

import { randomUUID } from 'node:crypto'
import { KEYRING } from '../support/key.ts'

export const CALLS = ['write', 'broadcast', 'lock', 'request'] as const
export type Call = (typeof CALLS)[number]

/** The processes of a deployment. The first makes the calls, and the others listen and answer. */
export const PROCESSES = 3

export interface Start {
  readonly index: number
  /** The URL of hearsay's entry point; undefined for Redis. */
  readonly entry: string | undefined
  /** Keeps the data folders of the deployments apart. */
  readonly label: string
  /** The server of Redis, or the first three members. */
  readonly addresses: readonly string[]
}

export interface Client extends Record<Call, (key: string) => Promise<unknown>> {
  read(key: string): unknown
  leave(): Promise<unknown>
}

export const VALUE = 'x'.repeat(100)
const LEASE_MS = 30_000
const RELEASE = 'return redis.call("get", KEYS[1]) == ARGV[1] and redis.call("del", KEYS[1])'

/** Resolves when the process can make calls. It calls `heard` for each broadcast of another process. */
export function connect(start: Start, heard: () => void): Promise<Client> {
  return start.entry === undefined ? redis(start, heard) : hearsay(start.entry, start, heard)
}

async function hearsay(
  entry: string,
  { addresses, index, label }: Start,
  heard: () => void,
): Promise<Client> {
  const { createNode }: typeof import('hearsay') = await import(entry)
  const bind = addresses[index] ?? '127.0.0.1:0'
  const node = await createNode({ label, bind, join: addresses, keyring: KEYRING })
  const map = node.state.map<string>('values')
  if (index > 0) {
    node.on('user', heard)
    node.onRequest('echo', ({ text }) => text)
  }
  return {
    write: (key) => map.set(key, VALUE),
    broadcast: () => node.broadcast('news', VALUE),
    lock: (key) => node.lock(key, () => {}),
    request: (key) => node.request({ key }, 'echo', VALUE),
    read: (key) => map.get(key),
    leave: () => node.leave(),
  }
}

async function redis({ addresses, index }: Start, heard: () => void): Promise<Client> {
  const { Redis } = await import('ioredis')
  const store = new Redis(`redis://${addresses[0]}`)
  const release = String(await store.script('LOAD', RELEASE))
  let answered = () => {}
  const subscriber = store.duplicate().on('message', (channel: string, text: string) => {
    if (channel === 'news') heard()
    else if (channel === 'answers') answered()
    else void store.publish('answers', text)
  })
  await subscriber.subscribe(...(index === 0 ? ['answers'] : ['news', `echo-${index}`]))
  return {
    async write(key) {
      const [, replicas] = await Promise.all([store.hset('values', key, VALUE), store.wait(1, 0)])
      if (replicas !== 1) throw new Error(`${replicas} replicas have the key ${key}`)
    },
    broadcast: () => store.publish('news', VALUE),
    async lock(key) {
      const holder = randomUUID()
      const answer = await store.set(key, holder, 'PX', LEASE_MS, 'NX')
      if (answer === null) throw new Error(`the lock ${key} is not free`)
      await store.evalsha(release, 1, key, holder)
    },
    request: (key) =>
      new Promise<void>((resolve) => {
        answered = resolve
        const owner = 1 + (key.charCodeAt(key.length - 1) % (PROCESSES - 1))
        void store.publish(`echo-${owner}`, VALUE)
      }),
    read: (key) => store.hget('values', key),
    leave: () => Promise.all([store.quit(), subscriber.quit()]),
  }
}
