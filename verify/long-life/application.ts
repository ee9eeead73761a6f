// An application that uses every feature. Its topics, jobs, clients and sessions have new names in each round,
// and it ends each of them, so that all growth is hearsay's.

import type { Node, Tracked } from 'hearsay'
import { expressStore } from 'hearsay/limits'

/** The users of each member. */
export const USERS = 20
const TEXT = 'x'.repeat(100)
const ignore = () => {}

export class Application {
  readonly #node: Node
  readonly #limits: ReturnType<typeof expressStore>
  #users: Tracked[] = []

  constructor(node: Node) {
    this.#node = node
    this.#limits = expressStore(node, 'api')
  }

  async start(): Promise<void> {
    const node = this.#node
    await node.ready()
    this.#limits.init({ windowMs: 60_000 })
    node.onRequest('echo', ({ payload }) => payload)
    node.channel('notes').on(ignore)
    node.onOwner('shard', ignore)
    node.presence('lobby').onChange(ignore)
    await node.topic('news').subscribe(ignore)
    await node.state.own.set('role', TEXT)
    await node.state.map('hosts').set(node.name, TEXT, { lease: true })
  }

  async work(round: string): Promise<void> {
    const node = this.#node
    const id = `${node.name} ${round}`
    for (const { untrack } of this.#users) untrack()
    this.#users = Array.from({ length: USERS }, (_, at) =>
      node.presence('lobby').track(`${id} ${at}`, TEXT),
    )
    const stop = node.singleton(
      `poller ${round}`,
      ({ signal }) => new Promise((end) => signal.addEventListener('abort', end)),
    )
    await this.#send(id)
    await this.#write(id)
    await node.once(`report ${round}`, ignore, { ttlMs: 60_000 })
    await node.claim(id, { ttlMs: 60_000 })
    await this.#limits.increment(id)
    await stop()
  }

  async #send(id: string): Promise<void> {
    const node = this.#node
    const unsubscribe = await node.topic(id).subscribe(ignore)
    await node.topic('news').publish(TEXT)
    await node.channel('notes').sendAll(TEXT)
    await node.broadcast('small', TEXT)
    await node.broadcast('large', TEXT.repeat(30))
    await node.query('echo', TEXT)
    await node.request(node.owner(id) ?? node.name, 'echo', TEXT)
    unsubscribe()
  }

  async #write(id: string): Promise<void> {
    const { state } = this.#node
    await state.own.set(id, TEXT, { ttlMs: 60_000 })
    await state.map('sessions').set(id, TEXT, { ttlMs: 600_000 })
    await state.map('carts').set(id, TEXT)
    await state.map('carts').delete(id)
    await state.counter('visits').add()
    await state.set('regions').add('west')
    await state.set('busy').add(id)
    await state.set('busy').remove(id)
    await state.multi('leaders').set('db', id)
    await state.flag('migrated').raise()
    await state.max('longest').offer(id.length)
    await state.custom<number>('highest', { merge: Math.max }).merge('length', id.length)
    for (const acks of ['majority', 'all'] as const) {
      await state.map('flags').set('sale', id, { acks })
    }
    await state.sync()
  }
}
