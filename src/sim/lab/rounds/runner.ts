// Runs a scenario: a protocol round by round, with anti-entropy between rounds if configured. It
// allocates the memory for the nodes once and reuses it. A run depends only on the scenario and its
// seed, not on earlier runs.

import { toTheEnd } from '../to-the-end.ts'
import { catalog } from './catalog.ts'
import { addCounts, count } from './counts.ts'
import type { Protocol } from './protocol.ts'
import { Repair } from './repair.ts'
import { RunLog, type RunResult } from './run-log.ts'
import { type Plan, planOf, type SpreadScenario } from './scenario.ts'
import { World } from './world.ts'

/** Executes any number of runs of one scenario in the same memory. */
export class Runner {
  readonly plan: Plan
  readonly #world: World
  readonly #protocol: Protocol
  readonly #repair: Repair | undefined
  readonly #keepsLoads: boolean

  /** Throws `HEARSAY_CONFIG` with all invalid options. */
  constructor(scenario: SpreadScenario) {
    this.plan = planOf(scenario)
    const { protocol, repairEvery } = this.plan
    const row = catalog[protocol]
    this.#keepsLoads = repairEvery > 0 || row.keepsLoads
    this.#world = new World(this.plan, this.#keepsLoads)
    this.#protocol = row.make(this.#world)
    this.#repair = repairEvery > 0 ? new Repair(this.#world) : undefined
  }

  /** One run; the same seed gives the same result on every machine. */
  run(seed: number): RunResult {
    return toTheEnd(this.runInSteps(seed))
  }

  /** The same, but yields after each round, so that a page stays responsive. */
  *runInSteps(seed: number): Generator<void, RunResult> {
    const log = new RunLog()
    const world = this.#world
    world.restart(seed)
    this.#protocol.restart()
    this.#repair?.restart()
    while (world.round < this.plan.roundsMax && this.#isGoingOn()) {
      this.#playRound()
      log.add(world)
      yield
    }
    return log.result(seed, world, this.#countSends())
  }

  #isGoingOn(): boolean {
    const { count: informed, alive } = this.#world
    return this.#protocol.isBusy() || (this.#repair !== undefined && informed < alive)
  }

  #playRound(): void {
    const world = this.#world
    world.beginRound()
    if (this.#protocol.isBusy()) this.#protocol.play()
    const round = world.round + 1
    if (round % this.plan.repairEvery === 0) this.#repair?.play()
    world.endRound()
  }

  /** Counts living nodes by the number of messages that they sent. */
  #countSends(): ReadonlyMap<number, number> {
    const { heard, round: rounds, count: knowing, alive, countByRound } = this.#world
    const sends = new SendCounts()
    countByRound.forEach((to, round) => {
      const from = round === 0 ? 0 : (countByRound[round - 1] ?? 0)
      const sent = this.#protocol.sentBy(round, rounds)
      if (!this.#keepsLoads) sends.add(sent, to - from)
      else for (let i = from; i < to; i++) sends.add(sent + this.#loadOf(heard[i] ?? 0), 1)
    })
    if (knowing < alive) this.#countUninformed(sends)
    return sends.counts()
  }

  #countUninformed(sends: SendCounts): void {
    const { alive, count: knowing, round } = this.#world
    const sent = this.#protocol.sentBy('never', round)
    if (!this.#keepsLoads) {
      sends.add(sent, alive - knowing)
      return
    }
    for (let node = 0; node < alive; node++) {
      if (!this.#world.isSettled(node)) sends.add(sent + this.#loadOf(node), 1)
    }
  }

  #loadOf(node: number): number {
    return this.#world.loads[node] ?? 0
  }
}

/** Counts small integers in an array, which is faster than a Map, and large ones in a Map. */
class SendCounts {
  readonly #small = new Int32Array(SMALL)
  readonly #large = new Map<number, number>()

  add(sent: number, nodes: number): void {
    if (sent < SMALL) this.#small[sent] = (this.#small[sent] as number) + nodes
    else count(this.#large, sent, nodes)
  }

  counts(): ReadonlyMap<number, number> {
    const counts = new Map<number, number>()
    this.#small.forEach((nodes, sent) => {
      if (nodes > 0) counts.set(sent, nodes)
    })
    addCounts(counts, this.#large)
    return counts
  }
}

const SMALL = 256
