// Plays deployments as an orchestrator does: it starts new processes, waits until they are ready, and
// stops old ones while these have work in progress.

import type { Random } from 'hearsay/core'
import { type Deployment, pick } from './plan.ts'
import { successorOf } from './processes.ts'
import { NEVER, type Run, type World } from './world.ts'

/** The time in which an old process begins its last work. */
const NOTICE_MS = 1000
/** How long a process lives after `leave()`. Most exit at once. */
const LINGERS_MS = [0, 0, 0, 2000, 12_000]
const SURGES = [4, 4, 7]

interface Processes {
  start(name?: string): Run
  leave(run: Run, lingerMs: number): Promise<void>
  pause(run: Run, forMs: number): void
}

type Play = (forMs: number, random: Random) => Promise<void>

export class Deployments {
  readonly #world: World
  readonly #processes: Processes
  readonly #play: Readonly<Record<Deployment, Play>> = {
    roll: (forMs, random) => this.#roll(forMs, random),
    surge: (forMs, random) => this.#surge(forMs, random),
    'start-beside-paused': (forMs, random) => this.#startBesidePaused(forMs, random),
  }
  #last = Promise.resolve()
  #open = 0

  constructor(world: World, processes: Processes) {
    this.#world = world
    this.#processes = processes
  }

  get isUnderWay(): boolean {
    return this.#open > 0
  }

  has(kind: string): kind is Deployment {
    return kind in this.#play
  }

  /** Begins when the previous deployment has ended. */
  apply(kind: Deployment, forMs: number, random: Random): void {
    this.#open++
    this.#world.count(`fault: ${kind}`)
    this.#last = this.#last.then(async () => {
      await this.#play[kind](forMs, random)
      this.#open--
    })
  }

  /** Replaces all processes under new names, within about `forMs`. It halts if a new one does not become ready. */
  async #roll(forMs: number, random: Random): Promise<void> {
    const old = [...this.#world.active]
    if (random.chance(0.5)) random.shuffle(old)
    const batchSize = pick(random, [1, 1, 2, old.length])
    const pauseMs = (forMs * batchSize) / old.length
    while (old.length > 0) {
      const batch = old.splice(0, batchSize).filter(({ stopMs }) => stopMs === NEVER)
      const fresh = batch.map((run) => this.#startSuccessor(run))
      if (!(await this.#areReady(fresh))) return
      await Promise.all(batch.map((run) => this.#stop(run, pick(random, LINGERS_MS))))
      await this.#pass(pauseMs)
    }
  }

  /** Starts many processes at once, which leave again `forMs` after they are ready. */
  async #surge(forMs: number, random: Random): Promise<void> {
    const fresh = Array.from({ length: pick(random, SURGES) }, () => this.#processes.start())
    await this.#areReady(fresh)
    await this.#pass(forMs)
    const leaving = fresh.filter((run) => this.#world.active.includes(run))
    await Promise.all(leaving.map((run) => this.#processes.leave(run, 0)))
  }

  /** One service or all pause, before a new process joins or while it fetches the shared values. */
  async #startBesidePaused(forMs: number, random: Random): Promise<void> {
    const world = this.#world
    const services = world.active.filter(({ role }) => role === 'service')
    random.shuffle(services)
    const { node } = this.#processes.start()
    const joined = new Promise<void>((resolve) =>
      node.on('member-join', ({ member }) => member.name !== node.name && resolve()),
    )
    if (random.chance(0.5))
      await Promise.race([joined, node.ready({ timeoutMs: forMs }).catch(() => {})])
    for (const run of services.slice(0, pick(random, [1, services.length])))
      if (world.active.includes(run)) this.#processes.pause(run, forMs)
  }

  #startSuccessor({ name }: Run): Run {
    const used = this.#world.runs.map((run) => run.name)
    return this.#processes.start(successorOf(name, used))
  }

  async #areReady(runs: readonly Run[]): Promise<boolean> {
    const outcomes = await Promise.allSettled(runs.map(({ node }) => node.state.ready()))
    return outcomes.every(({ status }) => status === 'fulfilled')
  }

  /** Resolves when the node has left. The process may live on. */
  async #stop(run: Run, lingerMs: number): Promise<void> {
    const world = this.#world
    const inMs = NOTICE_MS + world.slackMs
    if (!world.active.includes(run)) return
    for (const workload of world.workloads) workload.beforeLeave?.(run, inMs)
    await this.#pass(inMs)
    if (!world.active.includes(run)) return
    void this.#processes.leave(run, lingerMs)
    await run.node.closed
  }

  #pass(ms: number): Promise<void> {
    return new Promise((resolve) => this.#world.cluster.after(ms, resolve))
  }
}
