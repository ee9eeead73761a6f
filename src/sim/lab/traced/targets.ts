// The targets of a node in each round, for all protocols in which nodes that know send. The rules
// are those of `../rounds`, but each message has a sender. Random choices depend only on the node
// and on how much it has sent. So a run with faults equals the run without them, except for the
// messages that the faults prevent.

import type { Draws } from '../rounds/draws.ts'
import { copiesAtOnce, hasEnoughEchoes } from '../rounds/eager.ts'
import { dealPositions } from '../rounds/planned.ts'
import type { Plan, ProtocolName } from '../rounds/scenario.ts'
import { targetsOf } from '../rounds/targets.ts'
import { Chances } from './hashed-random.ts'

export interface Habit {
  /** The targets of `node` in this round, in order; empty if it has finished for good. */
  tells(node: number): readonly number[]
  /** Called when a copy reaches `node`, which already knew. */
  echo(node: number): void
  /** True if the protocol has no limit and runs until all nodes know. */
  readonly isEndless: boolean
}

type MakeHabit = (plan: Plan, draws: Draws) => Habit

/** The protocols that can be traced. */
export const habits = {
  direct: (plan, draws) => direct(plan, draws),
  tree: (plan, draws) => tree(plan, draws),
  push: (plan, draws) => push(plan, draws),
  'infect-and-die': (plan, draws) => limited({ ...plan, limit: plan.fanout }, draws),
  'transmit-limited': (plan, draws) => limited(plan, draws),
  memberlist: (plan, draws) => limited(plan, draws),
  hearsay: (plan, draws) => new Eager(plan, draws),
} as const satisfies Partial<Record<ProtocolName, MakeHabit>>

export type TracedProtocol = keyof typeof habits

const NOBODY: readonly number[] = []
const ignore = (): void => {}

function direct({ nodes }: Plan, draws: Draws): Habit {
  const others = Array.from({ length: nodes - 1 }, (_, i) => i + 1)
  for (let at = others.length - 1; at > 0; at--) {
    const other = draws.below(at + 1)
    const node = others[other] as number
    others[other] = others[at] as number
    others[at] = node
  }
  let isTold = false
  const tells = (node: number): readonly number[] => {
    if (node !== 0 || isTold) return NOBODY
    isTold = true
    return others
  }
  return { tells, echo: ignore, isEndless: false }
}

function tree(plan: Plan, draws: Draws): Habit {
  const { nodes, fanout } = plan
  const nodeAt = new Int32Array(nodes)
  const positionOf = new Int32Array(nodes)
  dealPositions({ plan, draws }, nodeAt, positionOf)
  const done = new Uint8Array(nodes)
  const tells = (node: number): readonly number[] => {
    if (done[node] === 1) return NOBODY
    done[node] = 1
    const first = (positionOf[node] as number) * fanout + 1
    return [...nodeAt.subarray(Math.min(first, nodes), Math.min(first + fanout, nodes))]
  }
  return { tells, echo: ignore, isEndless: false }
}

function push(plan: Plan, draws: Draws): Habit {
  const pick = picker(plan, draws)
  const size = targetsOf(plan)
  const sent = new Int32Array(plan.nodes)
  const tells = (node: number): readonly number[] => {
    const before = sent[node] ?? 0
    sent[node] = before + size
    return pick(node, before, size)
  }
  return { tells, echo: ignore, isEndless: true }
}

/** Each node sends a limited number of messages, `fanout` of them in a round. */
function limited(plan: Plan, draws: Draws): Habit {
  const pick = picker(plan, draws)
  const size = targetsOf(plan)
  const limit = plan.limitUnit === 'rounds' ? plan.limit * size : plan.limit
  const sent = new Int32Array(plan.nodes)
  const tells = (node: number): readonly number[] => {
    const before = sent[node] ?? 0
    const count = Math.min(size, limit - before)
    if (count <= 0) return NOBODY
    sent[node] = before + count
    return pick(node, before, count)
  }
  return { tells, echo: ignore, isEndless: false }
}

/** Chooses `count` targets for a node that has sent `before` messages so far. */
type PickTargets = (node: number, before: number, count: number) => readonly number[]

function picker(
  { nodes, selection }: Pick<Plan, 'nodes' | 'selection'>,
  draws: Draws,
): PickTargets {
  const chances = new Chances(draws.bits())
  return (node, before, count) => {
    const targets: number[] = []
    for (let draw = 0; targets.length < count; draw++) {
      const target = chances.below(nodes, node, before, draw)
      const isTaken = target === node || targets.includes(target)
      if (selection === 'self' || !isTaken) targets.push(target)
    }
    return targets
  }
}

/** hearsay's rule: most copies at once, ring neighbours first, the rest unless enough come back. */
class Eager implements Habit {
  readonly isEndless = false
  readonly #plan: Plan
  readonly #atOnce: number
  readonly #pick: PickTargets
  readonly #nodeAt: Int32Array
  readonly #positionOf: Int32Array
  readonly #sent: Int32Array
  readonly #echoes: Int32Array

  constructor(plan: Plan, draws: Draws) {
    const { nodes } = plan
    this.#plan = plan
    this.#atOnce = copiesAtOnce(plan)
    this.#pick = picker({ nodes, selection: 'wor' }, draws)
    this.#nodeAt = new Int32Array(nodes)
    this.#positionOf = new Int32Array(nodes)
    dealPositions({ plan, draws }, this.#nodeAt, this.#positionOf)
    this.#sent = new Int32Array(nodes)
    this.#echoes = new Int32Array(nodes)
  }

  tells(node: number): readonly number[] {
    const sent = this.#sent[node] ?? 0
    const told = sent === 0 ? this.#first(node) : this.#later(node, sent)
    this.#sent[node] = sent + told.length
    return told
  }

  echo(node: number): void {
    this.#echoes[node] = (this.#echoes[node] ?? 0) + 1
  }

  #first(node: number): readonly number[] {
    const { nodes } = this.#plan
    const position = this.#positionOf[node] ?? 0
    const next = this.#nodeAt[(position + 1) % nodes] ?? 0
    const before = this.#nodeAt[(position + nodes - 1) % nodes] ?? 0
    const neighbours = next === before ? [next] : [next, before]
    const others = this.#pick(node, 0, Math.min(this.#atOnce, nodes - 1)).filter(
      (one) => !neighbours.includes(one),
    )
    return [...neighbours, ...others].slice(0, this.#atOnce)
  }

  #later(node: number, sent: number): readonly number[] {
    const { limit, fanout, nodes } = this.#plan
    const echoes = this.#echoes[node] ?? 0
    const isKnown = hasEnoughEchoes(echoes, sent, limit)
    const count = isKnown ? 0 : Math.min(fanout, limit - sent, nodes - 1)
    return count <= 0 ? NOBODY : this.#pick(node, sent, count)
  }
}
