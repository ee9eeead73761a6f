// The days of a service: two deployments under new names, and more members at noon. Half of the processes
// end without `leave()`. The first day has a peak that no later day reaches.

import type { Node } from 'hearsay'
import { Random } from 'hearsay/core'
import { type SimCluster, simCluster } from 'hearsay/testing'
import { Application, USERS } from './application.ts'

const MINUTE = 60_000
const HOUR = 60 * MINUTE
const MEMBERS = 3
const LASTING = 'lasting'
/** Slow rounds make a day cheap. The times for which members keep things stay as in production. */
const OPTIONS = {
  probeIntervalMs: 2 * MINUTE,
  gossipIntervalMs: 20_000,
  stateSyncIntervalMs: 3 * MINUTE,
  healIntervalMs: 10 * MINUTE,
  pushPullIntervalMs: 20 * MINUTE,
}

export class Fleet {
  readonly cluster: SimCluster
  readonly failures: string[] = []
  /** The processes that have started. */
  started = 0
  readonly #random: Random
  readonly #applications = new Map<string, Application>()
  #ended = 0

  static async start(seed: number, hasLasting: boolean): Promise<Fleet> {
    const cluster = await simCluster({
      nodes: [hasLasting ? LASTING : 'first'],
      seed,
      options: OPTIONS,
    })
    const fleet = new Fleet(cluster)
    await fleet.#run(fleet.oldest)
    await fleet.#scaleTo(MEMBERS)
    return fleet
  }

  private constructor(cluster: SimCluster) {
    this.cluster = cluster
    this.#random = new Random(cluster.seed)
  }

  get oldest(): Node {
    return this.cluster.nodes[0] as Node
  }

  /** Plays a day, counted from 1, up to its last hour. */
  async playDay(day: number): Promise<void> {
    const steps = [
      [1, () => this.#deploy()],
      [10, () => this.#scaleTo(MEMBERS + (day === 1 ? 3 : 1))],
      [12, () => this.#scaleTo(MEMBERS)],
      [15, () => this.#deploy()],
    ] as const
    const runUntil = (hour: number) =>
      this.cluster.run(Math.max(0, (24 * (day - 1) + hour) * HOUR - this.cluster.nowMs))
    for (const [hour, change] of steps) {
      await runUntil(hour)
      await change()
      await runUntil(hour + 1)
      await this.#work(`${day}.${hour}`)
    }
    await runUntil(23)
  }

  async #deploy(): Promise<void> {
    for (const name of this.cluster.names.filter((one) => one !== LASTING)) {
      await this.#scaleTo(MEMBERS + 1)
      await this.#end(name)
    }
  }

  async #scaleTo(members: number): Promise<void> {
    const { cluster } = this
    while (cluster.names.length < members)
      await this.#run(cluster.start(`pod-${1000 + this.started}`))
    for (const name of cluster.names.slice(members)) await this.#end(name)
  }

  async #run(node: Node): Promise<void> {
    const application = new Application(node)
    this.started++
    this.#applications.set(node.name, application)
    await this.#expect(`the start of ${node.name}`, application.start())
    await this.cluster.run(2 * MINUTE)
  }

  async #end(name: string): Promise<void> {
    const { cluster } = this
    this.#applications.delete(name)
    if (this.#ended++ % 2 === 0)
      await this.#expect(`the leave of ${name}`, cluster.node(name).leave())
    else if (this.#random.chance(0.7)) cluster.kill(name)
    else cluster.crash(name)
    while (!cluster.viewsAgree() && cluster.nowMs % HOUR < 50 * MINUTE) await cluster.run(MINUTE)
  }

  async #work(round: string): Promise<void> {
    const { cluster } = this
    const work = [...this.#applications.values()].map((one) => one.work(round))
    await this.#expect(`round ${round}`, Promise.all(work))
    await cluster.run(MINUTE)
    const listed = cluster.nodes.map((node) => node.presence('lobby').size)
    if (listed.some((size) => size !== USERS * listed.length))
      this.failures.push(`round ${round}: members list ${listed} users, and each has ${USERS}`)
  }

  async #expect(what: string, call: Promise<unknown>): Promise<void> {
    await this.cluster
      .complete(call)
      .catch((error) => this.failures.push(`${what} fails: ${error}`))
  }
}
