// Three processes on one system, with the servers that they need.

import { randomUUID } from 'node:crypto'
import { sleep } from '../support/lines.ts'
import {
  cpuUsOf,
  freePort,
  type Server,
  startServer,
  stopAll,
  Worker,
} from '../support/processes.ts'
import { type Call, PROCESSES, type Start, VALUE } from './systems.ts'
import type { Commands } from './worker.ts'

/** Lets the last calls of a round reach the other processes, so that their CPU time counts. */
const SPREAD_MS = 50

export interface Round {
  readonly timesMs: readonly number[]
  readonly cpuUs: number
}

export class Deployment {
  /** The time until the last of the processes was ready. */
  readonly startMs: number
  readonly #start: Omit<Start, 'index'>
  readonly #workers: readonly Worker<Commands>[]
  readonly #servers: readonly Server[]
  #broadcasts = 0

  private constructor(
    start: Omit<Start, 'index'>,
    workers: readonly Worker<Commands>[],
    servers: readonly Server[],
    startMs: number,
  ) {
    this.#start = start
    this.#workers = workers
    this.#servers = servers
    this.startMs = startMs
  }

  /** Starts all processes at once. Without an entry point of hearsay, they use Redis. */
  static async start(entry: string | undefined): Promise<Deployment> {
    const servers = entry === undefined ? await startRedis() : []
    const addresses = servers.map(({ address }) => address)
    const workers = await Promise.all(Array.from({ length: PROCESSES }, newWorker))
    if (entry !== undefined) {
      const ports = await Promise.all(workers.map(freePort))
      addresses.push(...ports.map((port) => `127.0.0.1:${port}`))
    }
    const start = { entry, addresses, label: randomUUID().slice(0, 8) }
    const timesMs = await Promise.all(
      workers.map((worker, index) => worker.ask('start', { index, ...start })),
    )
    return new Deployment(start, workers, servers, Math.max(...timesMs))
  }

  async round(call: Call, forMs: number, everyMs: number): Promise<Round> {
    const beforeUs = cpuUsOf(this.#processes)
    const timesMs = (await this.#workers[0]?.ask('call', call, forMs, everyMs)) ?? []
    if (call === 'broadcast') this.#broadcasts += timesMs.length
    await sleep(SPREAD_MS)
    return { timesMs, cpuUs: cpuUsOf(this.#processes) - beforeUs }
  }

  /** Throws unless the other processes have each broadcast, and a written value. */
  async check(): Promise<void> {
    for (const worker of this.#workers.slice(1)) {
      const { broadcasts, value } = await worker.ask('received')
      if (broadcasts !== this.#broadcasts)
        throw new Error(`a process has ${broadcasts} of ${this.#broadcasts} broadcasts`)
      if (value !== VALUE) throw new Error('a process lacks a written value')
    }
  }

  /** A further process joins and leaves. Returns its time to start. */
  async visit(): Promise<number> {
    const worker = await newWorker()
    const startMs = await worker.ask('start', { index: PROCESSES, ...this.#start })
    await worker.ask('leave')
    await stopAll([worker])
    return startMs
  }

  stop(): Promise<void> {
    return stopAll(this.#processes)
  }

  get #processes() {
    return [...this.#workers, ...this.#servers]
  }
}

async function newWorker(): Promise<Worker<Commands>> {
  const worker = new Worker<Commands>(new URL('worker.js', import.meta.url))
  await worker.ask('ping')
  return worker
}

/** A primary and its replica. Neither writes a file. */
async function startRedis(): Promise<Server[]> {
  const primary = await startServer('redis', ['--repl-diskless-sync-delay', '0'])
  const ofPrimary = ['--replicaof', ...primary.address.split(':')]
  return [primary, await startServer('redis', [...ofPrimary, '--repl-diskless-load', 'swapdb'])]
}
