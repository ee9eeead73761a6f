// A service of real processes on loopback, with an encryption key and otherwise default options.

import { setTimeout as sleep } from 'node:timers/promises'
import { stopAll, Worker } from '../../bench/support/processes.ts'
import type { Tally } from './application.ts'
import { UNLIMITED } from './quota.ts'
import type { Commands, Mix } from './real-member.ts'
import type { Service } from './scenario.ts'

interface Member {
  readonly worker: Worker<Commands>
  readonly address: string
}

const SEEDS = 3

export class RealService implements Service {
  /** V8 compiles for about this long. */
  readonly warmUpSeconds = 45
  readonly #dist: string
  readonly #members: Member[] = []
  /** These have left, and only keep their tallies. */
  readonly #departed: Member[] = []
  #rates: Mix = {}
  #millicores = UNLIMITED
  #started = 0

  constructor(dist: string) {
    this.#dist = dist
  }

  get nowMs(): number {
    return Date.now()
  }

  get size(): number {
    return this.#members.length
  }

  run(ms: number): Promise<void> {
    return sleep(ms)
  }

  async add(count: number): Promise<void> {
    if (this.size > 0) await Promise.all(Array.from({ length: count }, () => this.#start()))
    else while (this.size < count) await this.#start()
  }

  async leave(count: number): Promise<void> {
    const leaving = this.#members.splice(0, count)
    this.#departed.push(...leaving)
    await Promise.all(leaving.map(({ worker }) => worker.ask('leave')))
  }

  async lose(): Promise<never> {
    throw new Error('processes on loopback have no host to lose; choose another trigger')
  }

  async limit(millicores: number): Promise<void> {
    this.#millicores = millicores
    await Promise.all(this.#members.map(({ worker }) => worker.ask('limit', millicores)))
  }

  async load(rates: Mix): Promise<void> {
    this.#rates = rates
    await Promise.all(this.#members.map(({ worker }) => worker.ask('load', rates)))
  }

  tallies(fromMs: number, seconds: number): Promise<readonly Tally[]> {
    return Promise.all(this.#workers.map((one) => one.ask('tally', fromMs, seconds)))
  }

  close(): Promise<void> {
    return stopAll(this.#workers)
  }

  get #workers(): readonly Worker<Commands>[] {
    return [...this.#members, ...this.#departed].map(({ worker }) => worker)
  }

  async #start(): Promise<void> {
    const worker = new Worker<Commands>(new URL('./real-member.js', import.meta.url))
    const seeds = this.#members.slice(-SEEDS).map(({ address }) => address)
    const address = await worker.ask('start', this.#dist, `n${++this.#started}`, seeds)
    await worker.ask('limit', this.#millicores)
    await worker.ask('load', this.#rates)
    this.#members.push({ worker, address })
  }
}
