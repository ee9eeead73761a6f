// A service of whole nodes in virtual time, each with the application and a CPU quota.

import { Random } from 'hearsay/core'
import type { Cluster, Library } from '../releases/library.ts'
import {
  gapMs,
  KINDS,
  RATES,
  type Rates,
  runApplication,
  Tallies,
  type Tally,
} from './application.ts'
import { MeteredLoop } from './metered-loop.ts'
import { processOptions, votersOf } from './processes.ts'
import { Quota, UNLIMITED } from './quota.ts'
import type { Loss, Service } from './scenario.ts'

/** A deployment goes on after this time, even if a start or a leave has not ended. */
const STEP_MS_MAX = 30_000

export class VirtualService implements Service {
  readonly warmUpSeconds = 20
  readonly #library: Library
  readonly #random: () => number
  readonly #talliesByName = new Map<string, Tallies>()
  /** The members that take calls, the oldest first. */
  readonly #loopByName = new Map<string, MeteredLoop>()
  #cluster!: Cluster
  #millicores = UNLIMITED
  #rates = RATES
  #added = 0

  private constructor(library: Library, random: Random) {
    this.#library = library
    this.#random = () => random.fraction()
  }

  static async start(library: Library, nodes: number, seed: number): Promise<VirtualService> {
    const service = new VirtualService(library, new Random(seed))
    service.#cluster = await library.simCluster({ nodes, seed, options: service.#options })
    await service.#within(service.#cluster.names.map((name) => service.#serve(name)))
    return service
  }

  get nowMs(): number {
    return this.#cluster.nowMs
  }

  get size(): number {
    return this.#loopByName.size
  }

  run(ms: number): Promise<void> {
    return this.#cluster.run(ms)
  }

  add(count: number): Promise<void> {
    const start = () => this.#serve(this.#cluster.start(`new${++this.#added}`).name)
    return this.#within(Array.from({ length: count }, start))
  }

  leave(count: number): Promise<void> {
    return this.#within(this.#remove(count).map((name) => this.#cluster.node(name).leave()))
  }

  async lose(count: number): Promise<Loss> {
    const names = this.#remove(count)
    const voters = votersOf(this.#cluster.node(this.#cluster.names.at(-1) as string))
    for (const name of names) this.#cluster.crash(name)
    return { voters: voters.length, lost: voters.filter((name) => names.includes(name)).length }
  }

  async limit(millicores: number): Promise<void> {
    this.#millicores = millicores
    for (const { quota } of this.#loopByName.values()) quota.millicores = millicores
  }

  async load(rates: Rates): Promise<void> {
    this.#rates = rates
  }

  async tallies(fromMs: number, seconds: number): Promise<readonly Tally[]> {
    return [...this.#talliesByName.values()].map((one) => one.sum(fromMs, seconds))
  }

  close(): Promise<void> {
    return this.#cluster.close()
  }

  get #options() {
    return processOptions(this.#random, (process) => {
      const quota = new Quota(-1000 * this.#random())
      quota.millicores = this.#millicores
      const tallies = this.#talliesOf(process.name)
      this.#loopByName.set(process.name, new MeteredLoop(process, quota, tallies))
    })
  }

  #talliesOf(name: string): Tallies {
    return this.#talliesByName.getOrInsertComputed(name, () => new Tallies())
  }

  #remove(count: number): readonly string[] {
    const names = [...this.#loopByName.keys()].slice(0, count)
    for (const name of names) this.#loopByName.delete(name)
    return names
  }

  async #within(steps: readonly Promise<unknown>[]): Promise<void> {
    const limit = new Promise<void>((done) => this.#cluster.after(STEP_MS_MAX, done))
    await this.#cluster.complete(Promise.race([Promise.allSettled(steps), limit]))
  }

  async #serve(name: string): Promise<void> {
    const [node, random, tallies] = [this.#cluster.node(name), this.#random, this.#talliesOf(name)]
    const arrive = runApplication(node, {
      now: () => this.nowMs,
      random,
      tallies,
      ...this.#library,
    })
    await node.ready()
    for (const kind of KINDS) {
      const plan = () => this.#cluster.after(gapMs(this.#rates[kind], random), call)
      const call = () => {
        this.#loopByName.get(name)?.call(arrive(kind, this.nowMs))
        if (this.#loopByName.has(name)) plan()
      }
      plan()
    }
  }
}
