// For each entry point, a program in which two parts of an application meet. Each part has its own copy
// of the package, and the second may see the node through a proxy.

import { EventEmitter } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { runningAgents } from '../../../src/agent/settings/agent-entries.ts'
import { realClock } from '../../../src/host/index.ts'
import type { Node } from '../../../src/index.ts'
import { stateFolder } from '../../../src/node/state-folder.ts'
import type { SimCluster } from '../../../src/testing/index.ts'
import { stateIn } from '../../systems.ts'
import { inSpan, Recorder } from '../reports/tracing/recorder.ts'
import type { Copy } from './load.ts'

export interface Stage {
  /** The copy that has made the nodes. */
  readonly one: Copy
  readonly other: Copy
  /** A node as the second part sees it. */
  readonly seen: (node: Node) => Node
  readonly cluster: SimCluster
  /** The first node of the cluster. */
  readonly node: Node
  /** Lets virtual time pass until the promise ends. */
  readonly wait: <T>(promise: Promise<T>) => Promise<T>
}

const CLIENTS = ['ann', 'bob', 'cy', 'dee', 'eve', 'flo']
const LIMIT = 5

type Limiter = (client: string) => Promise<boolean>

/** Both parts have the limit on each node, and the first node leaves on the way. */
async function checkLimit(stage: Stage, limiterOf: (copy: Copy, node: Node) => Limiter) {
  const { one, other, seen, cluster, node, wait } = stage
  const limiters = cluster.nodes.flatMap((at) => [limiterOf(one, at), limiterOf(other, seen(at))])
  const passed = async (some: readonly Limiter[]) => {
    let count = 0
    for (const client of CLIENTS)
      for (const passes of [...some, ...some]) if (await wait(passes(client))) count++
    return count
  }
  expect(await passed(limiters)).toBe(LIMIT * CLIENTS.length)
  await wait(node.leave())
  expect(await passed(limiters.slice(2))).toBe(0)
}

function spyOnWarnings() {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => spy.mockRestore())
  return spy
}

/** A job of `cron` with a single date, so that all members find the same planned time. */
function cronJob(date: number, onTick: () => unknown) {
  const cronTime = {
    source: date,
    realDate: true,
    getNextDateFrom: () => ({ toMillis: () => date }),
  }
  return { cronTime, waitForCompletion: true, fireOnTick: onTick }
}

export function socketIoOn({ socketio }: Pick<Copy, 'socketio'>, node: Node, name: string) {
  const Adapter = socketio.socketIoAdapter(node)
  const namespace = Object.assign(new EventEmitter(), { name, server: { encoder: {} } })
  return new Adapter(namespace)
}

let names = 0
/** Warnings are limited for each name, in the whole process. */
const newName = () => `name-${++names}`

export const SCENES: Record<string, (stage: Stage) => Promise<void> | void> = {
  async '.'({ one, other, seen, node, wait }) {
    expect(seen(node).address).toBe(node.address)
    await expect(seen(node).broadcast('', '')).rejects.toBeInstanceOf(other.main.HearsayError)
    expect(await wait(seen(node).lock('door', () => 'open'))).toBe('open')
    // Only with the codec for JSON does the node find out that a date will arrive as text.
    for (const { main } of [one, other]) {
      const type = { schema: z.date(), codec: main.codecs.json<Date>() }
      const topic = seen(node).topic(newName(), type)
      await wait(topic.subscribe(() => {}))
      await expect(wait(topic.publish(new Date(0)))).rejects.toThrow('JSON turns dates')
    }
  },

  './core'({ one, other }) {
    const advertise = other.core.ipv4(10, 0, 0, 1, 7946)
    expect(one.core.makeConfig({ name: 'a', advertise }).advertise.toString()).toBe('10.0.0.1:7946')
  },

  './wire'({ one, other }) {
    const tags = new Map([['role', 'web']])
    expect(one.wire.decodeTags(other.wire.encodeTags(tags) ?? new Uint8Array())).toEqual(tags)
  },

  './sim'({ one, other }) {
    const cluster = new one.sim.Cluster({
      seed: 1,
      make: (config, random) => new other.core.Core(config, { random }),
      checkers: other.sim.allCheckers(),
    })
    cluster.form(['a', 'b'])
    cluster.settle()
    expect(cluster.view('a')).toEqual({ a: 'alive', b: 'alive' })
  },

  async './state'({ one, other, seen, node, wait }) {
    const rulesOf = ({ state }: Copy) => ({ merge: Math.max, codec: state.codecs.json<number>() })
    await wait(node.state.custom('best', rulesOf(one)).merge('score', 7))
    expect(seen(node).state.custom('best', rulesOf(other)).get('score')).toBe(7)
  },

  async 'two nodes with sockets'({ one, other }) {
    const options = { label: 'copies', bind: '127.0.0.1:0', join: [], logger: false } as const
    const open = ({ node }: Copy) =>
      node.openNode(options, (config, parts) => new one.core.Core(config, parts))
    const first = await open(one)
    onTestFinished(() => first.close())
    const listeners = process.listenerCount('exit')
    const second = await open(other)
    onTestFinished(() => second.close())
    await second.join([first.address])
    expect(second.members()).toHaveLength(2)
    expect(process.listenerCount('exit')).toBe(listeners)
  },

  async './agent'({ one, other, seen, node }) {
    const folder = mkdtempSync(join(tmpdir(), 'hearsay-copies-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    for (const [name, value] of Object.entries(stateIn(folder))) vi.stubEnv(name, value)
    const older = await one.agent.serveAgent(node)
    const newer = await other.agent.serveAgent(seen(node))
    await older.close()
    const entries = runningAgents(stateFolder(process.env, process.platform), process.platform)
    await newer.close()
    expect(entries.map(({ url }) => `${url}/`)).toEqual([newer.url])
  },

  async './health'({ one, other, seen, cluster, node, wait }) {
    one.health.readiness(node)
    await cluster.run(100)
    expect(await other.health.healthOf(seen(node))).toMatchObject({ ready: true })
    await wait(node.topic('news').publish(''))
    expect(await other.health.metricsText(seen(node))).toContain('name="news"')
    const leaving = node.leave()
    expect(await other.health.healthOf(seen(node))).toMatchObject({ reason: 'leaving' })
    await wait(leaving)
  },

  async './once'({ one, other, seen, cluster, wait }) {
    const [inner, twice, clock] = [vi.fn(), vi.fn(), realClock()]
    const date = Math.floor(clock.now() + clock.wallOffset()) - 100
    const registryOf = (name: string, job: ReturnType<typeof cronJob>) => ({
      getCronJobs: () => new Map([[name, job]]),
    })
    const jobs = cluster.nodes.flatMap((node) => {
      const first = cronJob(date, other.once.runOnce(seen(node), 'inner', inner))
      const second = cronJob(date, twice)
      one.once.runCronJobsOnce(node, registryOf('inner', first))
      one.once.runCronJobsOnce(node, registryOf('twice', second))
      other.once.runCronJobsOnce(seen(node), registryOf('twice', second))
      return [first, second]
    })
    await wait(Promise.all(jobs.map((job) => job.fireOnTick())))
    expect([inner.mock.calls.length, twice.mock.calls.length]).toEqual([1, 1])
  },

  async './socketio'({ one, other, seen, cluster, node, wait }) {
    const name = `/${newName()}`
    socketIoOn(one, cluster.node('n2'), name)
    const adapter = socketIoOn(other, seen(node), name)
    await cluster.run(1000)
    expect(await wait(adapter.serverCount())).toBe(2)
    expect(() => socketIoOn(one, node, name)).toThrow('two adapters')
  },

  './limits': (stage) =>
    checkLimit(stage, ({ limits }, node) => {
      const store = limits.expressStore(node, 'login')
      store.init({ windowMs: 3_600_000, limit: LIMIT })
      return async (client) => (await store.increment(client)).totalHits <= LIMIT
    }),

  './limits/flexible': (stage) =>
    checkLimit(stage, ({ flexible }, node) => {
      const limiter = flexible.flexibleLimiter(node, { points: LIMIT, duration: 3600 })
      return (client) => limiter.consume(client).then(Boolean, () => false)
    }),

  async './graphql'({ one, other, seen, cluster, node, wait }) {
    const heard = vi.fn()
    await wait(one.graphql.graphqlPubSub(node).subscribe('price', heard, {}))
    await other.graphql.graphqlPubSub(seen(node)).publish('price', 4)
    await cluster.run(1000)
    expect(heard).toHaveBeenCalledExactlyOnceWith(4)
  },

  './mqemitter'({ one, other, seen, node }) {
    const name = newName()
    one.mqemitter.mqEmitter(node, { name })
    expect(() => other.mqemitter.mqEmitter(seen(node), { name })).toThrow('two adapters')
  },

  /** A build has no node, so this process gets no listeners for signals. */
  async './next'({ one, other }) {
    vi.stubEnv('NEXT_PHASE', 'phase-production-build')
    spyOnWarnings()
    const [start, tag] = [vi.fn(), newName()]
    await one.next.nextCacheHandler(start).updateTags([tag])
    expect(await other.next.nextCacheHandler(start).getExpiration([tag])).toBeGreaterThan(0)
  },

  async './otel'({ one, other, seen }) {
    using sdk = new Recorder()
    const options = { tracing: other.otel.openTelemetry() }
    await using cluster = await one.testing.simCluster({ nodes: 1, options })
    const store = other.limits.expressStore(seen(cluster.node('n1')), 'api')
    await cluster.complete(inSpan('checkout', () => store.increment('ann')))
    expect(sdk.tree()).toEqual(['checkout > rate limit'])
  },

  async './postgres'({ one, other }) {
    const query = vi.fn(async (_: { text: string }) => ({ rows: [], rowCount: 1 }))
    const ok = async () => {}
    class Client {
      query = query
      connect = ok
      end = ok
      on = ok
    }
    const pool = { Client, options: {}, totalCount: 0, emit: ok, on: vi.fn() }
    one.postgres.postgresStore(pool)
    const options = { state: { store: other.postgres.postgresStore(pool) } }
    await using cluster = await one.testing.simCluster({ nodes: 1, options })
    await cluster.node('n1').state.map('flags').set('sale', true)
    const snapshots = query.mock.calls.filter(([{ text }]) => text.includes('bytes, keys) VALUES'))
    expect([pool.on.mock.calls.length, snapshots.length]).toEqual([1, 1])
  },

  async './testing'({ one, other, seen }) {
    await using cluster = await other.testing.simCluster({ nodes: 1 })
    const node = seen(cluster.node('n1'))
    expect(await cluster.complete(one.limits.expressStore(node, 'api').get('ann'))).toMatchObject({
      totalHits: 0,
    })
    await expect(cluster.complete(node.request('n9', 'x'))).rejects.toThrow(one.main.HearsayError)
  },
}
