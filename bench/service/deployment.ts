// The processes of the service on one back end, and the requests that they receive.

import { once } from 'node:events'
import { Agent, get } from 'node:http'
import { text } from 'node:stream/consumers'
import { rssKib, sleep } from '../support/lines.ts'
import { cpuUsOf, type Server, startServer, stopAll, Worker } from '../support/processes.ts'
import type { System } from './back-ends.ts'
import type { Commands } from './worker.ts'

export const REQUESTS_PER_SECOND = 200
/** These processes receive the requests. One more receives none, and may block. */
const SERVING = 2
/** An odd number, so that each process receives each kind. */
const KINDS = 'lock read read read read write read read read read read'.split(' ')
const ANSWER_MS_MAX = 10_000

export interface Answer {
  readonly isLock: boolean
  readonly ms: number
  readonly error: string | undefined
}

export interface Round {
  readonly answers: readonly Answer[]
  readonly cpuUs: number
  readonly memoryMib: number
}

export class Deployment {
  readonly #system: System
  readonly #server: Server | undefined
  readonly #workers: Worker<Commands>[] = []
  readonly #ports: number[] = []
  readonly #agent = new Agent({ keepAlive: true })
  #address: string | undefined
  #requests = 0

  private constructor(system: System, server: Server | undefined) {
    this.#system = system
    this.#server = server
    this.#address = server?.address
  }

  static async start(system: System): Promise<Deployment> {
    const server = system === 'Redis' ? await startServer('redis') : undefined
    const deployment = new Deployment(system, server)
    for (let count = 0; count <= SERVING; count++) await deployment.addProcess()
    return deployment
  }

  /** Returns the time from its first import until it is ready. */
  async addProcess(): Promise<number> {
    const worker = new Worker<Commands>(new URL('worker.js', import.meta.url))
    const start = { index: this.#workers.push(worker) - 1, address: this.#address }
    const { startMs, address, port } = await worker.ask('start', this.#system, start)
    this.#address ??= address
    this.#ports.push(port)
    return startMs
  }

  /** Sends requests at a fixed rate, whether or not the earlier ones have an answer. */
  async load(seconds: number, blockMs = 0): Promise<Round> {
    await this.#workers[SERVING]?.ask('block', blockMs)
    const [beforeUs, startMs] = [cpuUsOf(this.#processes), performance.now()]
    const requests: Promise<Answer>[] = []
    while (requests.length < seconds * REQUESTS_PER_SECOND) {
      const earlyMs = startMs + (requests.length * 1000) / REQUESTS_PER_SECOND - performance.now()
      if (earlyMs > 0) await sleep(earlyMs)
      requests.push(this.#request(this.#requests++))
    }
    const answers = await Promise.all(requests)
    await this.#workers[SERVING]?.ask('block', 0)
    const memoryKib = this.#processes.reduce((sum, { child }) => sum + rssKib(child.pid), 0)
    return { answers, cpuUs: cpuUsOf(this.#processes) - beforeUs, memoryMib: memoryKib / 1024 }
  }

  stop(): Promise<void> {
    this.#agent.destroy()
    return stopAll(this.#processes)
  }

  get #processes() {
    return this.#server === undefined ? this.#workers : [...this.#workers, this.#server]
  }

  async #request(id: number): Promise<Answer> {
    const kind = KINDS[id % KINDS.length]
    const url = `http://127.0.0.1:${this.#ports[id % SERVING]}/${kind}/${id}`
    const startMs = performance.now()
    const request = get(url, { agent: this.#agent, signal: AbortSignal.timeout(ANSWER_MS_MAX) })
    const error = await once(request, 'response')
      .then(([response]) => (response.statusCode === 200 ? void response.resume() : text(response)))
      .catch(String)
    return { isLock: kind === 'lock', ms: performance.now() - startMs, error }
  }
}
