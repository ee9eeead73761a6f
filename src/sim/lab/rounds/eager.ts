// hearsay's rule for urgent messages, as in src/core/kernel/port/rumors.ts. A node sends 70 % of its copies as
// soon as it hears the rumor, two of them to fixed neighbours on a ring. It sends the rest in
// ticks, three at a time, unless enough copies came back by then. A round is one hop while nodes
// send at once, and a tick of 200 ms afterwards. Hops are much shorter than ticks, so the model
// treats the ticks of all nodes as simultaneous.

import { dealPositions } from './planned.ts'
import type { Protocol } from './protocol.ts'
import type { Plan } from './scenario.ts'
import { Targets } from './targets.ts'
import type { World } from './world.ts'

const EAGER_SHARE = 0.7
const ECHOES_ENOUGH = 3
const ECHOES_SPARE = 4
const NEIGHBOURS = 2

/** Whether so many copies came back that a node sends no more of its `limit`. */
export function hasEnoughEchoes(echoes: number, sent: number, limit: number): boolean {
  return echoes >= ECHOES_ENOUGH && sent + echoes >= limit + ECHOES_SPARE
}

export class Eager implements Protocol {
  readonly #world: World
  readonly #targets: Targets
  /** Number of copies that a node sends at once, and in total. */
  readonly #atOnce: number
  readonly #limit: number
  /** The ring: node by position and position by node. */
  readonly #nodeAt: Int32Array
  readonly #positionOf: Int32Array
  /** By node: copies sent, and copies received after the first. */
  readonly #sent: Int32Array
  readonly #echoes: Int32Array
  /** Nodes that still have copies for the ticks, from the start of the list. */
  readonly #waiting: Int32Array
  #size = 0
  /** Number of nodes in `world.heard` that have sent their immediate copies. */
  #told = 0

  constructor(world: World) {
    const { plan } = world
    const { nodes, alive, limit } = plan
    this.#world = world
    this.#atOnce = copiesAtOnce(plan)
    this.#limit = limit
    // Space for duplicates of the two neighbours.
    const fanout = Math.max(plan.fanout, this.#atOnce + NEIGHBOURS)
    this.#targets = new Targets({ ...plan, fanout }, world.draws)
    this.#nodeAt = new Int32Array(nodes)
    this.#positionOf = new Int32Array(nodes)
    this.#sent = new Int32Array(alive)
    this.#echoes = new Int32Array(alive)
    this.#waiting = new Int32Array(alive)
  }

  restart(): void {
    this.#targets.restart()
    dealPositions(this.#world, this.#nodeAt, this.#positionOf)
    this.#sent.fill(0)
    this.#echoes.fill(0)
    this.#size = 0
    this.#told = 0
  }

  isBusy(): boolean {
    const { count, plan } = this.#world
    return plan.nodes > 1 && (this.#told < count || this.#dropWellKnown() > 0)
  }

  play(): void {
    const world = this.#world
    const { heard, count } = world
    if (this.#told < count) {
      world.ms = world.plan.latencyMs
      for (; this.#told < count; this.#told++) this.#tellAtOnce(heard[this.#told] as number)
    } else {
      this.#tick()
    }
    world.copies = world.messages
  }

  sentBy(): number {
    return 0
  }

  /** A node that has just heard sends to its neighbours, then to others while copies are left. */
  #tellAtOnce(node: number): void {
    const { nodes } = this.#world.plan
    const position = this.#positionOf[node] as number
    const next = this.#nodeAt[(position + 1) % nodes] as number
    const before = this.#nodeAt[(position + nodes - 1) % nodes] as number
    this.#send(node, next)
    let left = this.#atOnce - 1
    if (before !== next) {
      this.#send(node, before)
      left--
    }
    this.#targets.pick(node, Math.min(left + NEIGHBOURS, this.#targets.size))
    for (let i = 0; left > 0 && i < this.#targets.size; i++) {
      const target = this.#targets.list[i] as number
      if (target === next || target === before) continue
      this.#send(node, target)
      left--
    }
    this.#world.busiest = Math.max(this.#world.busiest, this.#atOnce)
    this.#waiting[this.#size++] = node
  }

  /** All nodes with remaining copies send a few more. */
  #tick(): void {
    const { plan } = this.#world
    for (let i = 0; i < this.#size; i++) {
      const node = this.#waiting[i] as number
      const left = this.#limit - (this.#sent[node] as number)
      const copies = Math.min(plan.fanout, left, plan.nodes - 1)
      this.#targets.pick(node, copies)
      for (let t = 0; t < copies; t++) this.#send(node, this.#targets.list[t] as number)
      this.#world.busiest = Math.max(this.#world.busiest, copies)
    }
  }

  #send(node: number, target: number): void {
    const world = this.#world
    this.#sent[node] = (this.#sent[node] as number) + 1
    world.burden(node, 1)
    world.messages++
    if (world.isLost() || !world.isAlive(target)) return
    if (world.isSettled(target)) this.#echoes[target] = (this.#echoes[target] as number) + 1
    else world.inform(target)
  }

  /** Removes nodes that have sent or received enough copies; returns how many remain. */
  #dropWellKnown(): number {
    let kept = 0
    for (let i = 0; i < this.#size; i++) {
      const node = this.#waiting[i] as number
      const sent = this.#sent[node] as number
      const echoes = this.#echoes[node] as number
      const isKnown = hasEnoughEchoes(echoes, sent, this.#limit)
      if (sent < this.#limit && !isKnown) this.#waiting[kept++] = node
    }
    this.#size = kept
    return kept
  }
}

/** Number of immediate copies: at least the neighbours, at most one for each other node. */
export function copiesAtOnce({ limit, nodes }: Plan): number {
  return Math.min(Math.max(Math.round(limit * EAGER_SHARE), NEIGHBOURS), nodes - 1)
}
