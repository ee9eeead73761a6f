// The database of a storm: a virtual store that can be down, slow or out of reach, or lose commits, and the record of those periods.

import type { StateStore } from 'hearsay/postgres'
import { type SimCluster, virtualStore } from 'hearsay/testing'
import type { StoreKind } from './plan.ts'

export interface Period {
  readonly fromMs: number
  readonly toMs: number
}

interface Trouble extends Period {
  /** It has struck only the members behind a partition. */
  readonly isCut?: true
}

/** A writer tries again after a second, and then reads the other logs and writes a snapshot. */
const RETRY_MS = 1500

export class Database {
  /** When a write may have been delayed. */
  readonly troubles: Trouble[] = []
  /** When it has lost commits. */
  readonly lossesMs: number[] = []
  readonly #inner = virtualStore()
  readonly #other = virtualStore()
  readonly #empty = this.#inner.backUp()
  /** Each present slowness or cut delays a call on its way there, and on its way back. */
  readonly #delays = new Set<(caller: string) => Promise<void> | undefined>()
  #outages = 0

  /** What a member gets as `state.store`. */
  storeOf(name: string, kind: StoreKind): StateStore | undefined {
    if (kind !== 'shared') return kind === 'other' ? this.#other : undefined
    const inner = this.#inner
    return {
      read: (...given) => this.#call(name, () => inner.read(...given)),
      begin: (...given) => this.#call(name, () => inner.begin(...given)),
      append: (...given) => this.#call(name, () => inner.append(...given)),
      has: (...given) => this.#call(name, () => inner.has(...given)),
      post: (...given) => this.#call(name, () => inner.post(...given)),
      posts: (...given) => this.#call(name, () => inner.posts(...given)),
      settle: (...given) => this.#call(name, () => inner.settle(...given)),
    }
  }

  troublesIn(fromMs: number, toMs: number): readonly Trouble[] {
    return this.troubles.filter((one) => one.fromMs <= toMs && one.toMs >= fromMs)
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

  /** The calls of these members hang, and go on when the cut ends, however old they are by then. */
  cutOff(cluster: SimCluster, forMs: number, names: readonly string[]): void {
    const end = new Promise<void>((resolve) => cluster.after(forMs, resolve))
    const delay = (caller: string) => (names.includes(caller) ? end : undefined)
    const fromMs = cluster.nowMs
    this.troubles.push({ fromMs, toMs: fromMs + forMs + RETRY_MS, isCut: true })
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

  async #call<T>(caller: string, run: () => Promise<T>): Promise<T> {
    await Promise.all([...this.#delays].map((delay) => delay(caller)))
    const answer = await run()
    await Promise.all([...this.#delays].map((delay) => delay(caller)))
    // The database has done its work, and the caller cannot know that.
    if (this.#inner.isDown) throw new Error('the connection has ended')
    return answer
  }
}
