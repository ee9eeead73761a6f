// The nodes of one worker process, each with its own sockets. The parent calls the methods of
// `NodeGroup` by messages.

import { setImmediate as nextIteration } from 'node:timers/promises'
import type { Receipt } from '../../../core/index.ts'
import type { Node, NodeOptions } from '../../../host/api/node-api.ts'
import { realClock } from '../../../host/base/clock.ts'
import type { Parts } from '../../command.ts'

/** The names of the events that the demonstration sends. */
export const EVENTS = ['hello', 'goodbye', 'still-here'] as const
export type EventName = (typeof EVENTS)[number]

const topicOf = (node: Node) => node.topic('news', { receipts: false })

/** A seed accepts only 32 connections from one address, so the nodes must get to use theirs. */
const STARTS_PER_ITERATION = 4
const RECOUNT_MS = 5000
const COUNTED_NODES = 8

/** A call of a method of `NodeGroup`. */
export interface Call {
  readonly id: number
  readonly method: keyof NodeGroup
  readonly args: readonly unknown[]
}

export interface Answer {
  readonly id: number
  readonly value?: unknown
  readonly error?: string
}

export async function answer(group: NodeGroup, { id, method, args }: Call): Promise<Answer> {
  try {
    return { id, value: await Reflect.apply(group[method], group, args) }
  } catch (error) {
    return { id, error: error instanceof Error ? error.message : String(error) }
  }
}

/** The copies of events that a node has sent, by gossip and as repairs. */
function copiesSent(metrics: Readonly<Record<string, number>>): number {
  return (metrics.user_copies_sent_total ?? 0) + (metrics.events_repaired_total ?? 0)
}

/** Whether a list of living members has all of `expected` and none of `ended`. */
export function isExact(
  living: readonly { readonly name: string }[],
  expected: readonly string[],
  ended: readonly string[],
): boolean {
  const names = new Set(living.map(({ name }) => name))
  return expected.every((name) => names.has(name)) && !ended.some((name) => names.has(name))
}

export class NodeGroup {
  readonly #createNode: Parts['createNode']
  readonly #nodeByName = new Map<string, Node>()
  readonly #receiptsByEvent = new Map<string, Map<string, Receipt>>(
    EVENTS.map((name) => [name, new Map()]),
  )
  /** The nodes that had a wrong list of members at the last check. */
  #unsure: Node[] = []
  #joined = 0
  #complete = 0
  #rows = { count: 0, atMs: Number.NEGATIVE_INFINITY }
  readonly #clock = realClock()
  /** When each subscriber received the message of the topic. */
  readonly #heardMs: number[] = []

  constructor(createNode: Parts['createNode']) {
    this.#createNode = createNode
  }

  /** Starts nodes for a cluster of `size`, and does not wait for their joins. */
  async start(names: readonly string[], size: number, options: NodeOptions): Promise<void> {
    for (const name of names) {
      const node = await this.#createNode({
        ...options,
        name,
        waitUntilReady: false,
        state: { durability: 'none' },
      })
      this.#nodeByName.set(name, node)
      node.on('user', ({ name: event, from, atMs }) => {
        this.#receiptsByEvent.get(event)?.set(name, { name, from, wallMs: atMs })
      })
      // The wait fails only when the node has ended, and the parent reports an incomplete count.
      this.#countJoin(node, size).catch(() => undefined)
      if (this.#nodeByName.size % STARTS_PER_ITERATION === 0) await nextIteration()
    }
  }

  async #countJoin(node: Node, size: number): Promise<void> {
    await node.ready({ atLeast: 2 })
    this.#joined++
    await node.ready({ atLeast: size })
    this.#complete++
  }

  progress() {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
    const usage = { processorMs: (userCPUTime + systemCPUTime) / 1000, memoryBytes: maxRSS * 1024 }
    return {
      started: this.#nodeByName.size,
      joined: this.#joined,
      complete: this.#complete,
      rows: this.#countRows(),
      ...usage,
    }
  }

  /** The living members in the tables of a few nodes. Counting takes time, so a count is reused. */
  #countRows(): number {
    const atMs = this.#clock.now()
    if (atMs - this.#rows.atMs < RECOUNT_MS) return this.#rows.count
    let count = 0
    for (const node of [...this.#nodeByName.values()].slice(0, COUNTED_NODES))
      count += node.metrics().members_alive ?? 0
    this.#rows = { count, atMs }
    return count
  }

  /** Sends an event if this group has the source. With `ends`, it ends after its first packets. */
  async send(source: string, event: EventName, ends: boolean): Promise<void> {
    const node = this.#nodeByName.get(source)
    if (node === undefined) return
    const before = copiesSent(node.metrics())
    await node.broadcast(event, `from ${source}`)
    if (!ends) return
    for (let tries = 0; tries < 100 && copiesSent(node.metrics()) === before; tries++)
      await nextIteration()
    await this.end([source])
  }

  async subscribe(): Promise<void> {
    const note = () => this.#heardMs.push(this.#clock.now())
    for (const node of this.#nodeByName.values()) {
      await topicOf(node).subscribe(note)
      await nextIteration()
    }
  }

  /** Publishes a message if this group has the source. */
  async publish(source: string): Promise<void> {
    const node = this.#nodeByName.get(source)
    if (node !== undefined) await topicOf(node).publish(`from ${source}`)
  }

  heardMs(): readonly number[] {
    return this.#heardMs
  }

  /** Closes the sockets of these nodes. They do not leave the cluster first. */
  async end(names: readonly string[]): Promise<void> {
    const closed = names.map((name) => this.#nodeByName.get(name)?.close())
    for (const name of names) this.#nodeByName.delete(name)
    this.#unsure = [...this.#nodeByName.values()]
    await Promise.all(closed)
  }

  receipts(event: EventName): readonly Receipt[] {
    return [...(this.#receiptsByEvent.get(event)?.values() ?? [])]
  }

  traffic(): readonly Traffic[] {
    return [...this.#nodeByName.values()].map((node) => trafficOf(node.name, node.metrics()))
  }

  /** Whether each node has had exactly these members since the last `end`. Stops at the first that has not. */
  agrees(living: readonly string[], ended: readonly string[]): boolean {
    const isWrong = (node: Node) =>
      !isExact(node.members({ status: ['alive', 'suspect'] }), living, ended)
    const first = this.#unsure.findIndex(isWrong)
    this.#unsure = first < 0 ? [] : this.#unsure.slice(first)
    return first < 0
  }
}

export interface Traffic {
  readonly name: string
  readonly copies: number
  readonly links: number
  readonly isSending: boolean
}

export function trafficOf(name: string, metrics: Readonly<Record<string, number>>): Traffic {
  return {
    name,
    copies: copiesSent(metrics),
    links: metrics.links_open ?? 0,
    isSending: (metrics.queue_user ?? 0) > 0,
  }
}
