// The database of a storm: a virtual store that can be down or slow or lose commits, and the record of those periods.

import type { StateStore } from 'hearsay/postgres'
import { type SimCluster, virtualStore } from 'hearsay/testing'

export interface Period {
  readonly fromMs: number
  readonly toMs: number
}

/** A writer tries again after a second, and then reads the other logs and writes a snapshot. */
const RETRY_MS = 1500

export class Database {
  /** When a write may have been delayed. */
  readonly troubles: Period[] = []
  /** When it has lost commits. */
  readonly lossesMs: number[] = []
  readonly #inner = virtualStore()
  readonly #empty = this.#inner.backUp()
  /** Each present slowness delays a call on its way there, and on its way back. */
  readonly #delays = new Set<() => Promise<void>>()
  #outages = 0

  /** What the members get as `state.store`. */
  readonly store: StateStore = {
    read: (...given) => this.#call(() => this.#inner.read(...given)),
    begin: (...given) => this.#call(() => this.#inner.begin(...given)),
    append: (...given) => this.#call(() => this.#inner.append(...given)),
    has: (...given) => this.#call(() => this.#inner.has(...given)),
    post: (...given) => this.#call(() => this.#inner.post(...given)),
    settle: (...given) => this.#call(() => this.#inner.settle(...given)),
    posts: (...given) => this.#call(() => this.#inner.posts(...given)),
  }

  get bytes(): number {
    return this.#inner.bytes
  }

  stop(cluster: SimCluster, forMs: number): void {
    this.troubles.push({ fromMs: cluster.nowMs, toMs: cluster.nowMs + forMs + RETRY_MS })
    this.#inner.isDown = ++this.#outages > 0
    cluster.after(forMs, () => {
      this.#inner.isDown = --this.#outages > 0
    })
  }

  slowDown(cluster: SimCluster, forMs: number, callMs: number): void {
    const delay = () => new Promise<void>((resolve) => cluster.after(callMs / 2, resolve))
    this.troubles.push({ fromMs: cluster.nowMs, toMs: cluster.nowMs + forMs + callMs + RETRY_MS })
    this.#delays.add(delay)
    cluster.after(forMs, () => this.#delays.delete(delay))
  }

  /** After this time, it fails over to a replica that has nothing from now on. No call fails. */
  loseCommits(cluster: SimCluster, lagMs: number): void {
    const restore = this.#inner.backUp()
    cluster.after(lagMs, () => {
      restore()
      this.lossesMs.push(cluster.nowMs)
    })
  }

  empty(cluster: SimCluster): void {
    this.#empty()
    this.lossesMs.push(cluster.nowMs)
  }

  async #call<T>(run: () => Promise<T>): Promise<T> {
    await Promise.all([...this.#delays].map((delay) => delay()))
    const answer = await run()
    await Promise.all([...this.#delays].map((delay) => delay()))
    // The database has done its work, and the caller cannot know that.
    if (this.#inner.isDown) throw new Error('the connection has ended')
    return answer
  }
}
