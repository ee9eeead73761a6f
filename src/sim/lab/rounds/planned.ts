// Two deterministic ways to spread a rumor, for comparison with gossip: the source sends to all
// nodes itself, or a spanning tree forwards the rumor. Each node gets one message. A lost message,
// or a crashed node with all nodes below it in the tree, is not replaced.

import type { Protocol } from './protocol.ts'
import type { World } from './world.ts'

export class Direct implements Protocol {
  readonly #world: World

  constructor(world: World) {
    this.#world = world
  }

  restart(): void {}

  isBusy(): boolean {
    return this.#world.round === 0 && this.#world.plan.nodes > 1
  }

  play(): void {
    const world = this.#world
    const others = world.plan.nodes - 1
    for (let node = 1; node <= others; node++) world.tell(node)
    world.burden(0, others)
    world.messages = others
    world.copies = others
    world.busiest = others
    world.ms = world.plan.latencyMs
  }

  sentBy(): number {
    return 0
  }
}

/** A tree with k children for each node, filled level by level, with random positions. */
export class Tree implements Protocol {
  readonly #world: World
  /** Node by position and position by node; position p has the children k·p + 1 to k·p + k. */
  readonly #nodeAt: Int32Array
  readonly #positionOf: Int32Array
  /** Number of nodes in `world.heard` that have sent to their children. */
  #done = 0

  constructor(world: World) {
    this.#world = world
    this.#nodeAt = new Int32Array(world.plan.nodes)
    this.#positionOf = new Int32Array(world.plan.nodes)
  }

  restart(): void {
    this.#done = 0
    dealPositions(this.#world, this.#nodeAt, this.#positionOf)
  }

  isBusy(): boolean {
    const { heard, count, plan } = this.#world
    for (let i = this.#done; i < count; i++) {
      const position = this.#positionOf[heard[i] as number] as number
      if (position * plan.fanout + 1 < plan.nodes) return true
    }
    return false
  }

  play(): void {
    const world = this.#world
    const { heard, count: tellers } = world
    for (; this.#done < tellers; this.#done++) this.#tellChildren(heard[this.#done] as number)
    world.copies = world.messages
    world.ms = world.plan.latencyMs
  }

  sentBy(): number {
    return 0
  }

  #tellChildren(node: number): void {
    const world = this.#world
    const { fanout, nodes } = world.plan
    const first = (this.#positionOf[node] as number) * fanout + 1
    const children = Math.max(0, Math.min(fanout, nodes - first))
    for (let i = 0; i < children; i++) world.tell(this.#nodeAt[first + i] as number)
    world.burden(node, children)
    world.messages += children
    world.busiest = Math.max(world.busiest, children)
  }
}

/** Puts each node at a random position, and the source at position 0. */
export function dealPositions(
  world: Pick<World, 'draws' | 'plan'>,
  nodeAt: Int32Array,
  positionOf: Int32Array,
): void {
  const { draws, plan } = world
  for (let node = 0; node < plan.nodes; node++) nodeAt[node] = node
  for (let position = plan.nodes - 1; position > 1; position--) {
    const other = 1 + draws.below(position)
    const node = nodeAt[other] as number
    nodeAt[other] = nodeAt[position] as number
    nodeAt[position] = node
  }
  for (let position = 0; position < plan.nodes; position++)
    positionOf[nodeAt[position] as number] = position
}
