// One run of a rumor with all its messages: sender, receiver, step and result. In each step every
// node with something to send sends one message, so runs of different protocols have the same time
// scale. Readers can look at any step, forwards and backwards.

import { toTheEnd } from '../to-the-end.ts'

/** The result of a message. */
export const FATE = {
  /** The receiver did not know before. */
  news: 0,
  /** The receiver knew already. */
  known: 1,
  lost: 2,
  /** The receiver has crashed. */
  crashed: 3,
} as const
export type Fate = (typeof FATE)[keyof typeof FATE]

/** One message of a run, and whether it arrived. */
export interface TracedMessage {
  readonly from: number
  readonly to: number
  readonly fate: Fate
}

/** The lists of a run; messages are in the order in which they were sent. */
export interface TracedLists {
  readonly nodes: number
  readonly seed: number
  readonly from: Int32Array
  readonly to: Int32Array
  readonly fates: Uint8Array
  /** The index of the first message of each step; one more entry than steps. */
  readonly stepStarts: Int32Array
  /**
   * The number of steps completed at the end of each round; 0 for round 0, before the first send.
   */
  readonly roundEnds: Int32Array
  /** The step in which each node heard, 0 for the source, −1 for never. */
  readonly heardAt: Int32Array
  /** The node from which each node heard; −1 for the source and nodes that never did. */
  readonly heardFrom: Int32Array
  /** The step after which each node crashed, 0 for before the first; −1 for never. */
  readonly crashedAt: Int32Array
  /** Whether the run stopped at the limit on messages. */
  readonly isCut: boolean
}

/** Written out, since the inferred type of the arrays would need TypeScript 5.7. */
export interface Senders {
  readonly starts: Int32Array
  readonly sorted: Int32Array
}

/** All messages of one run, step by step. */
export class TracedRun {
  readonly lists: TracedLists
  readonly #knowing: Int32Array
  readonly #crashed: Int32Array
  readonly #crashedKnowing: Int32Array
  /** The message indexes of all nodes in one list, and the start of each node's part. */
  readonly #sentBy: Int32Array
  readonly #sentStarts: Int32Array

  constructor(lists: TracedLists, senders: Senders = toTheEnd(indexSenders(lists))) {
    this.lists = lists
    const { heardAt, crashedAt } = lists
    const bothAt = crashedAt.map((at, node) => {
      const heard = heardAt[node] ?? -1
      return at === -1 || heard === -1 ? -1 : Math.max(at, heard)
    })
    this.#knowing = countByStep(heardAt, this.steps)
    this.#crashed = countByStep(crashedAt, this.steps)
    this.#crashedKnowing = countByStep(bothAt, this.steps)
    this.#sentStarts = senders.starts
    this.#sentBy = senders.sorted
  }

  get nodes(): number {
    return this.lists.nodes
  }

  /** Number of steps until the run ended. */
  get steps(): number {
    return this.lists.stepStarts.length - 1
  }

  get rounds(): number {
    return this.lists.roundEnds.length - 1
  }

  /** Number of messages sent by all nodes up to the end of a step. */
  messagesAfter(step: number): number {
    return this.lists.stepStarts[this.#clamp(step)] ?? 0
  }

  /** Number of nodes that know after a step, including crashed ones. */
  knowingAfter(step: number): number {
    return this.#knowing[this.#clamp(step)] ?? 0
  }

  /** Number of nodes that are up after a step, and of those among them that know. */
  livingAfter(step: number): { readonly alive: number; readonly knowing: number } {
    const at = this.#clamp(step)
    return {
      alive: this.nodes - (this.#crashed[at] ?? 0),
      knowing: this.knowingAfter(at) - (this.#crashedKnowing[at] ?? 0),
    }
  }

  /** The share of the living nodes that know after each round, from round 0. */
  sharesByRound(): readonly number[] {
    return Array.from(this.lists.roundEnds, (end) => {
      const { alive, knowing } = this.livingAfter(end)
      return knowing / Math.max(1, alive)
    })
  }

  /** The first step after which all living nodes know; undefined if they never do. */
  get allKnowAfter(): number | undefined {
    for (let step = 0; step <= this.steps; step++) {
      const { alive, knowing } = this.livingAfter(step)
      if (alive > 0 && knowing === alive) return step
    }
    return undefined
  }

  hasHeard(node: number, step: number): boolean {
    const at = this.lists.heardAt[node] ?? -1
    return at !== -1 && at <= step
  }

  hasCrashed(node: number, step: number): boolean {
    const at = this.lists.crashedAt[node] ?? -1
    return at !== -1 && at <= step
  }

  /** The round in which a node heard, 0 for the source; undefined for never. */
  heardInRound(node: number): number | undefined {
    const at = this.lists.heardAt[node] ?? -1
    return at === -1 ? undefined : this.roundOf(at)
  }

  /** The round of a step. */
  roundOf(step: number): number {
    return firstAtLeast(this.lists.roundEnds, step)
  }

  /** The messages of one step: the first index, and the index after the last one. */
  messagesOf(step: number): readonly [number, number] {
    const { stepStarts } = this.lists
    return [stepStarts[step - 1] ?? 0, stepStarts[step] ?? 0]
  }

  message(index: number): TracedMessage {
    const { from, to, fates } = this.lists
    return { from: from[index] ?? -1, to: to[index] ?? -1, fate: (fates[index] ?? 0) as Fate }
  }

  /** Indexes of the messages that a node sent, in order. */
  sentBy(node: number): Int32Array {
    return this.#sentBy.subarray(this.#sentStarts[node], this.#sentStarts[node + 1])
  }

  /** The highest number of messages that a single node had sent after a step. */
  busiestAfter(step: number): number {
    const end = this.messagesAfter(step)
    if (end === this.lists.from.length) return this.#busiest
    let most = 0
    for (let node = 0; node < this.nodes; node++) {
      most = Math.max(most, firstAtLeast(this.sentBy(node), end))
    }
    return most
  }

  get #busiest(): number {
    let most = 0
    for (let node = 0; node < this.nodes; node++) most = Math.max(most, this.sentBy(node).length)
    return most
  }

  #clamp(step: number): number {
    return Math.min(Math.max(0, step), this.steps)
  }
}

/** Returns for each step how many of the moments lie at or before it; −1 is never. */
function countByStep(moments: Int32Array, steps: number): Int32Array {
  const counts = new Int32Array(steps + 1)
  for (const at of moments) if (at !== -1 && at <= steps) counts[at] = (counts[at] ?? 0) + 1
  for (let step = 1; step <= steps; step++) {
    counts[step] = (counts[step] ?? 0) + (counts[step - 1] ?? 0)
  }
  return counts
}

/** Groups the indexes of the messages by sender, in order. Yields after each step of the run. */
export function* indexSenders({
  from,
  nodes,
  stepStarts,
}: TracedLists): Generator<void, Senders, void> {
  const starts = new Int32Array(nodes + 1)
  for (let step = 0, index = 0; index < from.length; step++) {
    for (const end = stepStarts[step] ?? from.length; index < end; index++) {
      const next = (from[index] as number) + 1
      starts[next] = (starts[next] as number) + 1
    }
    yield
  }
  for (let node = 0; node < nodes; node++)
    starts[node + 1] = (starts[node + 1] ?? 0) + (starts[node] ?? 0)
  const places = starts.slice()
  const sorted = new Int32Array(from.length)
  for (let step = 0, index = 0; index < from.length; step++) {
    for (const end = stepStarts[step] ?? from.length; index < end; index++) {
      const node = from[index] as number
      const at = places[node] as number
      sorted[at] = index
      places[node] = at + 1
    }
    yield
  }
  return { starts, sorted }
}

/** Number of entries below `value` in a rising list. */
function firstAtLeast(ascending: Int32Array, value: number): number {
  let low = 0
  let high = ascending.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((ascending[middle] ?? 0) < value) low = middle + 1
    else high = middle
  }
  return low
}
