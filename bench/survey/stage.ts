// The nodes and the Redis server of one scene. The nodes run in this process, with a key and default options.

import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createNode, type Node, type NodeOptions } from 'hearsay'
import { Redis } from 'ioredis'
import { startServer, stopAll } from '../support/processes.ts'

const TICK_MS = 10
const WRITES_AT_ONCE = 500

export class Stage implements AsyncDisposable {
  /** New for each scene, so that its nodes find no stored values. */
  readonly #label = randomUUID()
  readonly #ends: (() => unknown)[] = []
  #seed: string | undefined
  #redis: Redis | undefined

  /** Starts a further member. The caller ends it. */
  async start(options: NodeOptions = {}): Promise<Node> {
    const node = await createNode({
      bind: '127.0.0.1:0',
      keyring: [new Uint8Array(32).fill(7)],
      label: this.#label,
      logger: false,
      ...(this.#seed !== undefined && { join: this.#seed }),
      ...options,
    })
    this.#seed ??= node.address
    return node
  }

  /** Three members that know each other. */
  async trio(): Promise<readonly [Node, Node, Node]> {
    const start = (name: string) => this.start({ name })
    const nodes = [await start('a'), await start('b'), await start('c')] as const
    for (const node of nodes) this.atEnd(() => node.close())
    await Promise.all(nodes.map((node) => node.ready({ atLeast: nodes.length })))
    return nodes
  }

  /** A new connection to the server of this scene. */
  async redis(): Promise<Redis> {
    if (this.#redis === undefined) {
      const server = await startServer('redis')
      const first = new Redis(`redis://${server.address}`)
      this.#redis = first
      this.atEnd(() => stopAll([server]))
      this.atEnd(() => first.disconnect())
    }
    const client = this.#redis.duplicate()
    this.atEnd(() => client.disconnect())
    await client.ping()
    return client
  }

  /** The CPU time so far of Redis, and of the commands that have ended. */
  async othersCpuMs(): Promise<number> {
    const info = (await this.#redis?.info('cpu')) ?? ''
    const seconds = Array.from(info.matchAll(/used_cpu_(?:sys|user):(\S+)/g), ([, one]) => one)
    const ticks = readFileSync('/proc/self/stat', 'utf8').split(' ').slice(15, 17)
    return sum(seconds) * 1000 + sum(ticks) * TICK_MS
  }

  /** The last one runs first. */
  atEnd(end: () => unknown): void {
    this.#ends.unshift(end)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const end of this.#ends) await end()
  }
}

function sum(numbers: readonly (string | undefined)[]): number {
  return numbers.reduce((all, one) => all + Number(one), 0)
}

/** Makes `count` calls, a few hundred at a time. */
export async function fill(count: number, call: (at: number) => unknown): Promise<void> {
  for (let from = 0; from < count; from += WRITES_AT_ONCE) {
    const length = Math.min(WRITES_AT_ONCE, count - from)
    await Promise.all(Array.from({ length }, (_, at) => call(from + at)))
  }
}

/** Keys in no order, none of which begins another. */
export const keyOf = (at: number) => `user:${Math.imul(at, 0x9e3779b1) >>> 0}:`

/** A record whose JSON has about this many bytes. */
export function recordOf(bytes: number) {
  const line = (id: number) => ({ id, sku: `article-${id}`, note: 'für später' })
  return { lines: Array.from({ length: Math.ceil(bytes / 54) }, (_, id) => line(id)) }
}

/** Counts deliveries, so that a call can last until all of its own have arrived. */
export class Arrivals {
  #missing = 0
  #resolve = () => {}

  readonly arrive = (): void => {
    if (--this.#missing === 0) this.#resolve()
  }

  /** A call that sends, and waits for `count` deliveries. */
  after(count: number, send: (at: number) => unknown) {
    return (at: number) => {
      this.#missing = count
      const arrived = new Promise<void>((resolve) => {
        this.#resolve = resolve
      })
      return Promise.all([arrived, send(at)])
    }
  }

  /** Counts each value of a loop, which ends with its node. */
  async follow(values: AsyncIterable<unknown>): Promise<void> {
    for await (const _ of values) this.arrive()
  }
}
