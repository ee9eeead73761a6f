// The application of each process in a scenario: the calls that it repeats, and the results that it expects.

import type { Node } from 'hearsay'
import type { Figures } from './figures.ts'
import type { Cluster, Library } from './library.ts'

interface Service {
  readonly cluster: Cluster
  readonly figures: Figures
  sleep(ms: number): Promise<void>
  isWell(node: Node): boolean
}

/** Each gets a key that no other call has. It resolves with false after an unexpected result. */
export type Calls = Record<string, (key: string) => Promise<boolean>>

export const CALL_EVERY_MS = 2000

/** Its sets stand for a database that all processes share. */
export class Application {
  readonly leaders = new Set<Node>()
  readonly #holderByKey = new Map<string, Node>()
  readonly #doneJobs = new Set<string>()
  readonly #service: Service
  readonly #library: Library

  constructor(service: Service, library: Library) {
    this.#service = service
    this.#library = library
  }

  async start(node: Node): Promise<Calls> {
    node.onRequest('echo', ({ text }) => this.#service.sleep(20).then(() => text))
    const calls = { ...this.#messages(node), ...this.#state(node), ...this.#keys(node) }
    await node.topic('news').subscribe(() => {})
    await node.ready()
    node.singleton('leader', async ({ signal }) => {
      this.leaders.add(node)
      await new Promise((done) => signal.addEventListener('abort', done))
      this.leaders.delete(node)
      if (this.#service.isWell(node)) this.#service.figures.add('singleton is aborted')
    })
    return calls
  }

  #messages(node: Node): Calls {
    const news = node.topic('news', { receipts: true })
    return {
      'request for any': async (key) => (await node.request({}, 'echo', key)).text === key,
      'request by key': async (key) => (await node.request({ key }, 'echo', key)).text === key,
      publish: async (key) => (await news.publish(key)).failed.length === 0,
    }
  }

  #state(node: Node): Calls {
    const map = node.state.map('orders')
    const hits = this.#library.expressStore(node, 'api')
    return {
      async write(key) {
        await map.set(key, key, { acks: 'majority' })
        return map.get(key) === key
      },
      async 'refunded hit'(key) {
        await hits.increment(key)
        await hits.increment(key)
        await hits.decrement(key)
        return (await hits.increment(key)).totalHits === 2
      },
    }
  }

  #keys(node: Node): Calls {
    return {
      'free lock': (key) => node.lock(key, () => true),
      'lock without waiting': (key) => node.lock(key, () => true, { timeoutMs: 0 }),
      'majority lock': (key) => node.lock(key, () => true, { quorum: 'majority' }),
      'long lock': (key) =>
        node.lock(key, ({ signal }) => this.#service.sleep(4000).then(() => !signal.aborted), {
          leaseMs: 5000,
        }),
      'shared lock': () => this.#holdsAlone(node),
      claim: async (key) =>
        (await node.claim(key, { ttlMs: 30_000 })) && !(await node.claim(key, { ttlMs: 30_000 })),
      job: () => this.#runsOnce(node),
    }
  }

  /** All processes take the same keys in a round. */
  get #round(): number {
    return Math.floor(this.#service.cluster.nowMs / CALL_EVERY_MS)
  }

  #holdsAlone(node: Node): Promise<boolean> {
    const key = `stock ${this.#round % 4}`
    return node.lock(key, async () => {
      const other = this.#holderByKey.get(key)
      this.#holderByKey.set(key, node)
      await this.#service.sleep(50)
      this.#holderByKey.delete(key)
      return other === undefined || !this.#service.isWell(other)
    })
  }

  async #runsOnce(node: Node): Promise<boolean> {
    const key = `job ${this.#round}`
    let isRepeat = false
    await node.once(
      key,
      () => {
        isRepeat = this.#doneJobs.has(key)
        this.#doneJobs.add(key)
      },
      { ttlMs: 3_600_000 },
    )
    return !isRepeat
  }
}
