// Simulates a rumor message by message, with losses, nodes that are down from the start, and nodes
// that crash during the run. A seed and a scenario give the same run on every machine.

import { HearsayError } from '../../../core/index.ts'
import { Draws, thresholdOf } from '../rounds/draws.ts'
import { type Plan, planOf, type SpreadScenario } from '../rounds/scenario.ts'
import { toTheEnd } from '../to-the-end.ts'
import { Chances } from './hashed-random.ts'
import { type Habit, habits, type TracedProtocol } from './targets.ts'
import { FATE, type Fate, indexSenders, TracedRun } from './traced-run.ts'

/** A scenario whose messages can be followed one by one. */
export interface TracedScenario extends SpreadScenario {
  readonly protocol: TracedProtocol
}

export interface TraceOptions {
  readonly seed: number
  /** Nodes that crash during the run, each after a step. A node's earliest crash counts. */
  readonly crashes?: readonly Crash[]
  /** Nodes that start alive, although the scenario's share of crashed nodes includes them. */
  readonly spared?: readonly number[]
}

/** A node that crashes after a step of the run. */
export interface Crash {
  readonly node: number
  readonly afterStep: number
}

/** Parses `17@6`: node 17 crashes after step 6. Undefined if the text has another form. */
export function parseCrash(text: string): Crash | undefined {
  const [, node, afterStep] = /^(\d{1,5})@(\d{1,7})$/.exec(text) ?? []
  return node === undefined ? undefined : { node: Number(node), afterStep: Number(afterStep) }
}

/** Most nodes of a traced run. A page or a terminal could not show the messages of more. */
export const TRACED_NODES_MAX = 10_000
/**
 * A run stops at this number of messages: 10,000 nodes that send to five others for thirty rounds.
 */
const MESSAGES_MAX = 1_500_000

/** Initial size of the message lists. */
const ROOM = 4096
/** Number of nodes that choose their receivers between two yields. */
const NODES_AT_ONCE = 1000

/** Whether this protocol can be traced message by message. */
export function isTraced(protocol: string): protocol is TracedProtocol {
  return Object.hasOwn(habits, protocol)
}

/**
 * Simulates one run of a protocol that `isTraced` accepts. Throws `HEARSAY_CONFIG` if the scenario
 * is invalid or has more than `TRACED_NODES_MAX` nodes.
 */
export function traceRun(scenario: TracedScenario, options: TraceOptions): TracedRun {
  return toTheEnd(traceRunInSteps(scenario, options))
}

/** The same, but yields every few thousand messages, so that a page stays responsive. */
export function traceRunInSteps(
  scenario: TracedScenario,
  options: TraceOptions,
): Generator<void, TracedRun> {
  const plan = planOf(scenario)
  if (plan.nodes > TRACED_NODES_MAX) {
    const problem = `nodes is ${plan.nodes}, but the limit for a trace is ${TRACED_NODES_MAX}`
    throw new HearsayError('HEARSAY_CONFIG', `This run cannot be traced: ${problem}.`, {
      problems: [problem],
    })
  }
  return new Trace(plan, scenario.protocol, options).play()
}

/** Returns the step after which each node crashes, −1 for never. */
function crashSteps(
  { nodes, alive }: Plan,
  { crashes = [], spared = [] }: TraceOptions,
): Int32Array {
  const crashedAt = new Int32Array(nodes).fill(-1).fill(0, alive)
  for (const node of spared) crashedAt[node] = -1
  for (const { node, afterStep } of crashes) {
    const before = crashedAt[node] ?? -1
    if (before === -1 || afterStep < before) crashedAt[node] = afterStep
  }
  return crashedAt
}

class Trace {
  readonly #plan: Plan
  readonly #seed: number
  readonly #losses: Chances
  readonly #habit: Habit
  readonly #lossThreshold: number
  /** The messages so far: the first `#sent` entries. */
  #from = new Int32Array(ROOM)
  #to = new Int32Array(ROOM)
  #fates = new Uint8Array(ROOM)
  #sent = 0
  readonly #stepStarts: number[] = [0]
  readonly #roundEnds: number[] = [0]
  /** The nodes that know and have not finished sending, in the order in which they heard. */
  #senders: number[] = [0]
  readonly #heardAt: Int32Array
  readonly #heardFrom: Int32Array
  readonly #crashedAt: Int32Array

  constructor(plan: Plan, protocol: TracedProtocol, options: TraceOptions) {
    const { seed } = options
    this.#plan = plan
    this.#seed = seed
    const draws = new Draws(seed)
    this.#losses = new Chances(draws.bits())
    this.#habit = habits[protocol](plan, draws)
    this.#lossThreshold = thresholdOf(plan.loss)
    this.#heardAt = new Int32Array(plan.nodes).fill(-1)
    this.#heardFrom = new Int32Array(plan.nodes).fill(-1)
    this.#crashedAt = crashSteps(plan, options)
    this.#heardAt[0] = 0
  }

  *play(): Generator<void, TracedRun> {
    while (this.#isGoingOn() && (yield* this.#playRound())) this.#roundEnds.push(this.#steps)
    const lists = {
      nodes: this.#plan.nodes,
      seed: this.#seed,
      from: this.#from.slice(0, this.#sent),
      to: this.#to.slice(0, this.#sent),
      fates: this.#fates.slice(0, this.#sent),
      stepStarts: Int32Array.from(this.#stepStarts),
      roundEnds: Int32Array.from(this.#roundEnds),
      heardAt: this.#heardAt,
      heardFrom: this.#heardFrom,
      crashedAt: this.#crashedAt,
      isCut: this.#isFull,
    }
    return new TracedRun(lists, yield* indexSenders(lists))
  }

  get #steps(): number {
    return this.#stepStarts.length - 1
  }

  get #isFull(): boolean {
    return this.#sent >= MESSAGES_MAX
  }

  #isGoingOn(): boolean {
    const round = this.#roundEnds.length - 1
    if (this.#isFull || round >= this.#plan.roundsMax || this.#plan.nodes < 2) return false
    if (!this.#habit.isEndless) return true
    // If all messages are lost, one round runs, to show the failure.
    if (this.#plan.loss === 1 && round > 0) return false
    return this.#heardAt.some((at, node) => at === -1 && !this.#hasCrashed(node))
  }

  /** Nodes that knew at the start of the round send one message in each step; false if none can. */
  *#playRound(): Generator<void, boolean> {
    const senders = this.#senders.filter((node) => !this.#hasCrashed(node))
    const lists: (readonly number[])[] = []
    for (const node of senders) {
      lists.push(this.#habit.tells(node))
      if (lists.length % NODES_AT_ONCE === 0) yield
    }
    this.#senders = senders.filter((_, at) => lists[at]?.length !== 0)
    const before = this.#steps
    for (let copy = 0; !this.#isFull; copy++) {
      const sent = this.#sent
      senders.forEach((node, at) => {
        const target = lists[at]?.[copy]
        if (target !== undefined && !this.#hasCrashed(node)) this.#send(node, target)
      })
      if (this.#sent === sent) break
      this.#stepStarts.push(this.#sent)
      yield
    }
    return this.#steps > before
  }

  /** Whether a node is down after the steps so far. */
  #hasCrashed(node: number): boolean {
    const at = this.#crashedAt[node] ?? -1
    return at !== -1 && at <= this.#steps
  }

  #send(from: number, to: number): void {
    const step = this.#stepStarts.length
    const fate = this.#fateOf(from, to, step)
    if (this.#sent === this.#from.length) this.#makeRoom()
    this.#from[this.#sent] = from
    this.#to[this.#sent] = to
    this.#fates[this.#sent] = fate
    this.#sent++
    if (fate === FATE.known) this.#habit.echo(to)
    if (fate !== FATE.news) return
    this.#heardAt[to] = step
    this.#heardFrom[to] = from
    this.#senders.push(to)
  }

  #makeRoom(): void {
    const [from, to, fates] = [this.#from, this.#to, this.#fates]
    this.#from = new Int32Array(2 * this.#sent)
    this.#to = new Int32Array(2 * this.#sent)
    this.#fates = new Uint8Array(2 * this.#sent)
    this.#from.set(from)
    this.#to.set(to)
    this.#fates.set(fates)
  }

  #fateOf(from: number, to: number, step: number): Fate {
    if (this.#losses.bits(from, to, step) < this.#lossThreshold) return FATE.lost
    if (this.#hasCrashed(to)) return FATE.crashed
    return this.#heardAt[to] === -1 ? FATE.news : FATE.known
  }
}
