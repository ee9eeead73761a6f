// The handler of one worker of an application: its cache, its pool of connections, and its trouble.

import type { SimCluster } from 'hearsay/testing'
import { sleep } from '../releases/library.ts'
import type { Application } from './application.ts'

/** An order brings its own chance, so that it costs the same under every rule. */
export interface Order {
  /** Each from 0 to 1. */
  readonly kind: number
  readonly size: number
}

export const GOOD = '200'
const KEYS = 100
const TROUBLE_FROM_MS = 7000
const TROUBLE_MS = 16_000
const HICCUP_MS = 3000

export class Worker {
  readonly #cluster: SimCluster
  readonly #application: Application
  readonly #trouble: Application['trouble']
  readonly #troubleFromMs: number
  readonly #limitMs: number
  readonly #uncached = new Set<number>()
  readonly #waiting: (() => void)[] = []
  #freeConnections: number

  constructor(cluster: SimCluster, application: Application, name: string, isTroubled: boolean) {
    this.#cluster = cluster
    this.#application = application
    this.#trouble = isTroubled ? application.trouble : 'none'
    this.#troubleFromMs = cluster.nowMs + TROUBLE_FROM_MS
    this.#limitMs = Math.min(...application.limitsMs)
    this.#freeConnections = application.pool || Number.POSITIVE_INFINITY
    cluster.after(TROUBLE_FROM_MS, () => this.#beginTrouble(name))
  }

  async answer({ kind, size }: Order, signal: AbortSignal | undefined): Promise<string> {
    const { durations, workMs } = this.#application
    if (this.#presentTrouble === 'quick errors') return '503'
    const key = Math.floor(kind * KEYS)
    const isCached = durations === 'cached' && kind > 0.1 && !this.#uncached.has(key)
    if (durations === 'long polls' && kind < 0.3)
      await sleep(this.#cluster, 1.2 * size * this.#limitMs)
    else if (!isCached) {
      const factor = durations !== 'mixed' ? 1 : kind < 0.3 ? 3.2 : 0.05
      await this.#query(workMs * factor * (0.7 + 0.6 * size), signal)
    }
    this.#uncached.delete(key)
    return GOOD
  }

  get #presentTrouble(): Application['trouble'] {
    const ageMs = this.#cluster.nowMs - this.#troubleFromMs
    return ageMs >= 0 && ageMs < TROUBLE_MS ? this.#trouble : 'none'
  }

  #beginTrouble(name: string): void {
    const cluster = this.#cluster
    if (this.#trouble === 'cold caches')
      for (let key = 0; key < KEYS; key++) this.#uncached.add(key)
    if (this.#trouble === 'blocks')
      for (let ms = 0; ms < TROUBLE_MS; ms += 1000)
        cluster.after(ms, () => cluster.freeze(name, 500))
    if (this.#trouble !== 'busy') return
    cluster.busy(name, 200)
    cluster.after(TROUBLE_MS, () => cluster.busy(name, 0))
  }

  async #query(usualMs: number, signal: AbortSignal | undefined): Promise<void> {
    if (this.#freeConnections-- <= 0) await new Promise<void>((go) => this.#waiting.push(go))
    if (!signal?.aborted) await sleep(this.#cluster, usualMs + this.#extraMs(usualMs))
    this.#freeConnections++
    this.#waiting.shift()?.()
  }

  #extraMs(usualMs: number): number {
    const ageMs = this.#cluster.nowMs - this.#troubleFromMs
    switch (this.#presentTrouble) {
      case 'hang':
        return TROUBLE_MS - ageMs
      case 'hiccup':
        return Math.max(0, HICCUP_MS - ageMs)
      case 'slow':
        return 7 * usualMs
      case 'gradually slow':
        return 1500 * (1 - Math.abs((2 * ageMs) / TROUBLE_MS - 1))
      default:
        return 0
    }
  }
}
