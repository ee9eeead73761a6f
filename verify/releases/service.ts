// Runs the processes of a scenario, and notes how their calls end. A call counts only if its own process
// was neither frozen nor ended meanwhile.

import type { Node } from 'hearsay'
import { Random } from 'hearsay/core'
import { pick } from '../api-storm/plan.ts'
import { Application, CALL_EVERY_MS } from './calls.ts'
import { Figures } from './figures.ts'
import { type Cluster, type Library, sleep } from './library.ts'

const LOOK_EVERY_MS = 100
const ZONE_MS = 40
/** A call that takes longer counts as failed. */
const PATIENCE_MS = 65_000
const FOREVER = Number.POSITIVE_INFINITY

/** Each round has other names, so that keys fall to other members. */
export const nameOf = (seed: number, at: number) => `web-${seed}-${at}`

export class Service {
  readonly figures = new Figures()
  readonly cluster: Cluster
  readonly #application: Application
  readonly #random: Random
  readonly #hasZones: boolean
  readonly #zoneByName = new Map<string, number>()
  readonly #unwellUntilMs = new Map<Node, number>()
  readonly #open = new Set<{ readonly what: string; readonly node: Node }>()
  readonly #timesByCall = new Map<string, number[]>()
  #isOver = false

  constructor(cluster: Cluster, library: Library, hasZones: boolean) {
    this.cluster = cluster
    this.#application = new Application(this, library)
    this.#random = new Random(cluster.seed)
    this.#hasZones = hasZones
    for (const node of cluster.nodes) this.#adopt(node)
    void this.#watchLeaders()
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.cluster, ms)
  }

  anyName(): string {
    return pick(this.#random, this.cluster.names)
  }

  isWell(node: Node, sinceMs = this.cluster.nowMs): boolean {
    return (this.#unwellUntilMs.get(node) ?? 0) < sinceMs
  }

  start(name = nameOf(this.cluster.seed, this.#zoneByName.size)): void {
    this.#adopt(this.cluster.start(name))
  }

  async end(name: string, how: 'leave' | 'kill' | 'crash'): Promise<void> {
    const [node, startMs] = [this.cluster.node(name), this.cluster.nowMs]
    this.#unwellUntilMs.set(node, FOREVER)
    if (how !== 'leave') return this.cluster[how](name)
    await node.leave().catch(() => this.figures.add('leave fails'))
    this.figures.raise('leave, longest ms', this.cluster.nowMs - startMs)
  }

  freeze(name: string, ms: number): Promise<void> {
    this.#unwellUntilMs.set(this.cluster.node(name), this.cluster.nowMs + ms)
    this.cluster.freeze(name, ms)
    return this.sleep(ms)
  }

  async finish(): Promise<Figures> {
    this.#isOver = true
    const awaited = () => [...this.#open].filter(({ node }) => this.isWell(node))
    for (let ms = 0; ms < PATIENCE_MS && awaited().length > 0; ms += LOOK_EVERY_MS)
      await this.cluster.run(LOOK_EVERY_MS)
    for (const { what } of awaited()) this.figures.add(`${what} does not end`)
    for (const [what, times] of this.#timesByCall) {
      times.sort((one, other) => one - other)
      this.figures.set(`${what}, median ms`, times[times.length >> 1] ?? 0)
      this.figures.set(`${what}, longest ms`, times.at(-1) ?? 0)
    }
    return new Figures(this.figures)
  }

  #adopt(node: Node): void {
    this.#place(node.name)
    const phaseMs = CALL_EVERY_MS * this.#random.fraction()
    void this.#time(node, 'start', async () => {
      const calls = Object.entries(await this.#application.start(node))
      void this.#repeat(CALL_EVERY_MS, phaseMs, () => {
        if (!this.isWell(node)) return
        const suffix = `${node.name} ${Math.round(this.cluster.nowMs)}`
        for (const [what, call] of calls)
          void this.#time(node, what, () => call(`${what} ${suffix}`))
      })
      return true
    })
  }

  #place(name: string): void {
    const zone = this.#zoneByName.get(name) ?? this.#zoneByName.size % 2
    this.#zoneByName.set(name, zone)
    for (const [other, otherZone] of this.#zoneByName) {
      if (!this.#hasZones || zone === otherZone) continue
      this.cluster.delay(name, other, ZONE_MS)
      this.cluster.delay(other, name, ZONE_MS)
    }
  }

  #watchLeaders(): Promise<void> {
    let gapMs = 0
    return this.#repeat(LOOK_EVERY_MS, 0, () => {
      const leaders = [...this.#application.leaders].filter((node) => this.isWell(node))
      gapMs = leaders.length === 0 ? gapMs + LOOK_EVERY_MS : 0
      this.figures.raise('no singleton, longest ms', gapMs)
      if (leaders.length > 1) this.figures.add('singleton runs twice')
    })
  }

  /** The moments do not depend on when it begins, so they are the same on both releases. */
  async #repeat(everyMs: number, phaseMs: number, action: () => void): Promise<void> {
    await this.sleep(everyMs - ((this.cluster.nowMs - phaseMs) % everyMs))
    for (; !this.#isOver; await this.sleep(everyMs)) action()
  }

  async #time(node: Node, what: string, call: () => Promise<boolean>): Promise<void> {
    const [entry, startMs] = [{ what, node }, this.cluster.nowMs]
    this.#open.add(entry)
    const problem = await call().then(
      (isExpected) => (isExpected ? undefined : 'has another result'),
      (error) => `fails with ${error.code ?? error}`,
    )
    this.#open.delete(entry)
    if (!this.isWell(node, startMs)) return
    if (problem !== undefined) this.figures.add(`${what} ${problem}`)
    const times = this.#timesByCall.get(what) ?? []
    this.#timesByCall.set(what, times)
    times.push(this.cluster.nowMs - startMs)
  }
}
