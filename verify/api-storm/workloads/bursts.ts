// Checks that exactly the limit passes, although members pass hits within their shares. For each client, all members
// send a few hits, one member goes beyond the limit, and then all try again. Every second client is reported later.

import { expressStore, type WindowStore } from 'hearsay/limits'
import type { Call, Run, World } from '../world.ts'
import { hasCouncil } from './council.ts'

const LIMIT = 64
/** The steps of a client follow each other after this time. */
const STEP_MS = 30

export class Bursts {
  readonly #world: World
  readonly #storesByRun = new Map<Run, readonly WindowStore[]>()
  readonly #clients: Call<number>[][] = []

  constructor(world: World) {
    this.#world = world
  }

  /** Creates the limiters of a process. */
  load(run: Run): void {
    const stores = (['wait', 'estimate'] as const).map((whenLate) => {
      const store = expressStore(run.node, 'burst', { whenLate })
      store.init({ windowMs: 86_400_000, limit: LIMIT })
      return store
    })
    this.#storesByRun.set(run, stores)
  }

  begin(first: Run, callers: () => readonly Run[]): void {
    const world = this.#world
    const hits: Call<number>[] = []
    const client = this.#clients.push(hits)
    const send = (run: Run, count: number) => {
      const store = this.#storesByRun.get(run)?.[client % 2]
      if (store === undefined || !world.callers.includes(run)) return
      const hit = async () => (await store.increment(`client ${client}`)).totalHits
      for (let at = 0; at < count; at++) hits.push(world.call(run, 'hit', hit))
    }
    const sendFromAll = () => {
      for (const run of callers()) send(run, 1)
    }
    const steps = [sendFromAll, sendFromAll, () => send(first, LIMIT + 1), sendFromAll]
    for (const [at, step] of steps.entries()) world.cluster.after(at * STEP_MS, step)
    world.cluster.after(1000, sendFromAll)
  }

  /** Judges the clients whose hits were all answered in a period that `isJudged` accepts. */
  check(isJudged: (fromMs: number, toMs: number) => boolean): void {
    for (const hits of this.#clients) {
      const [first] = hits
      if (first === undefined || hits.some(({ value }) => value === undefined)) continue
      const toMs = Math.max(...hits.map(({ settledMs }) => settledMs))
      if (!isJudged(first.atMs, toMs)) continue
      const passed = hits.filter(({ value = 0 }) => value <= LIMIT).length
      // Members that have lost most seats in silence cannot tell that from a partition.
      const least = hasCouncil(this.#world, first.atMs, toMs) ? LIMIT : LIMIT / 2
      const isExact = passed >= Math.min(least, hits.length) && passed <= LIMIT
      const text = `begins ${hits.length} hits, of which ${passed} pass a limit of ${LIMIT}`
      this.#world.checkThat('exactly the limit passes', 'delivery', first, isExact, text)
    }
  }
}
