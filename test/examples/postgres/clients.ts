// The clients of billing.mjs. They keep each request with its answer, for the judge.

import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { Random } from '../../../src/core/index.ts'
import { now } from '../../../verify/faults/support/time.ts'
import type { Billing, Pod } from './billing.ts'

const ROUND_MS = 300
const HANG_MS = 120_000

/** The limit of a path that has one. */
export const limitOf = (path: string) =>
  path.startsWith('/login/') ? 5 : path.startsWith('/quota/') ? 100 : undefined

export interface Exchange {
  readonly path: string
  readonly pod: Pod
  readonly sentMs: number
  /** It is NaN while the request is open. */
  endMs: number
  /** It is 0 without an answer. */
  status: number
  body: string
  /** For how long the pod was ready to run meanwhile, and got no processor. */
  starvedMs: number
}

export class Clients {
  readonly exchanges: Exchange[] = []
  /** The paths of the clients that have used up their limit. */
  readonly spent: string[] = []
  /** Those that have used a part of it, and rest during the present fault. */
  resting: string[] = []
  /** Those that have used half of it and go on during the fault, with their hits since it began. */
  readonly busy = new Map<string, number>()
  readonly #service: Billing
  readonly #random = new Random(1)
  readonly #open = new Map<Promise<unknown>, Pod>()
  #ids = 0

  constructor(service: Billing) {
    this.#service = service
  }

  /** Asks any pod that serves, unless one is named. Resolves with undefined if there is none. */
  async ask(path: string, pod = this.#any(this.#service.serving)): Promise<Exchange | undefined> {
    if (pod === undefined) return undefined
    const exchange = {
      path,
      pod,
      sentMs: now(),
      endMs: Number.NaN,
      status: 0,
      body: '',
      starvedMs: 0,
    }
    this.exchanges.push(exchange)
    const answer = send(exchange)
    this.#open.set(answer, pod)
    await answer
    this.#open.delete(answer)
    return exchange
  }

  /** Resolves when these pods, or all, have answered their requests. */
  async drain(pods?: readonly Pod[]): Promise<void> {
    const open = [...this.#open].filter(([, pod]) => pods?.includes(pod) ?? true)
    await Promise.all(open.map(([answer]) => answer))
  }

  /** Goes on until the first refusal, which must come within the limit. */
  async useUp(path: string): Promise<void> {
    for (let hits = 0; hits <= (limitOf(path) ?? 0); hits++)
      if ((await this.ask(path))?.status === 429) break
    this.spent.push(path)
  }

  /** Brings new clients to each stage of their limits. There are several, so that each pod is likely to count for some. */
  async prepare(): Promise<void> {
    const paths = (kind: string, count: number) =>
      Array.from({ length: count }, () => `/${kind}/${this.#ids++}`)
    const use = async (path: string, share: number) => {
      for (let hits = 0; hits < share * (limitOf(path) ?? 0); hits++) await this.ask(path)
    }
    const busy = paths('quota', 3)
    for (const path of busy) this.busy.set(path, 0)
    this.resting = [...paths('quota', 2), ...paths('login', 6)]
    await Promise.all([
      ...[...paths('quota', 1), ...paths('login', 4)].map((path) => this.useUp(path)),
      ...this.resting.map((path) => use(path, 0.6)),
      ...busy.map((path) => use(path, 0.5)),
    ])
  }

  /** One request of each kind. The documents are few, so their edits meet. */
  round(): Promise<unknown> {
    const id = this.#ids++
    const paths = [
      `/lock/${id}`,
      `/edit/${id % 7}/${id}`,
      `/flags/${id}`,
      `/${id % 2 ? 'once' : 'claim'}/${id}`,
      `/login/${id}`,
      this.#any(this.spent),
      this.#nextBusy(),
    ]
    return Promise.all(paths.map((path) => path && this.ask(path)))
  }

  /** A busy client stays below its limit. */
  #nextBusy(): string | undefined {
    const [path, hits = 0] = this.#any([...this.busy].filter(([, hits]) => hits < 45)) ?? []
    if (path !== undefined) this.busy.set(path, hits + 1)
    return path
  }

  async underLoad(action: () => Promise<void>): Promise<void> {
    const ended = action().then(() => true)
    do void this.round()
    while (!(await Promise.race([ended, sleep(ROUND_MS, false)])))
    await this.drain()
  }

  #any<T>(list: readonly T[]): T | undefined {
    return list[this.#random.below(list.length || 1)]
  }
}

async function send(exchange: Exchange): Promise<void> {
  const { path, pod } = exchange
  const beforeMs = starvedMsOf(pod)
  try {
    const signal = AbortSignal.timeout(HANG_MS)
    const request = get({ socketPath: pod.socket, path, agent: false, signal })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    exchange.body = await text(response)
    exchange.status = response.statusCode ?? 0
  } catch (error) {
    exchange.body = `${error}`
  }
  exchange.endMs = now()
  exchange.starvedMs = Math.round(starvedMsOf(pod) - beforeMs) || 0
}

/** The time that the main thread has spent in the kernel's run queue; NaN once the process has ended. */
function starvedMsOf({ process }: Pod): number {
  try {
    return Number(readFileSync(`/proc/${process.pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6
  } catch {
    return Number.NaN
  }
}
