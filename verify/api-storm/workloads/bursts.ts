// Checks that exactly the limit passes, although members pass hits within their shares, and that each fault lets only the
// stated number of further hits pass. For each client, all members send a few hits, one member goes beyond the limit, and
// all try again. A second later that member offers half of the limit once more. Every second client is reported later.

import { expressStore, type WindowStore } from 'hearsay/limits'
import type { Outage } from '../outages.ts'
import type { Call, Run, World } from '../world.ts'
import { hasDetour, stopsIn, wasEmpty } from './conditions.ts'

const LIMIT = 64
/** The steps of a client follow each other after this time. */
const STEP_MS = 30
/** A member that ends or blocks may hide its share, and as many hits that it has not copied. */
const HIDDEN = 2 * (LIMIT / 32)
/** Its hits of this time may be on their way, plus the delays of a new connection. */
export const LAG_MS = 100
export const LAG_DELAYS = 12
/** A hit that has waited for such a member counts this often at most. */
export const TRIES_MAX = 3
const BRIEF_MS = 900

type Hit = Call<number>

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
    world.cluster.after(1000, () => send(first, LIMIT / 2))
  }

  check(): void {
    for (const hits of this.#clients) checkBurst(this.#world, hits)
  }
}

const passes = ({ value }: Hit) => value !== undefined && value <= LIMIT

function checkBurst(world: World, hits: readonly Hit[]): void {
  const [first] = hits
  if (first === undefined) return
  const answered = hits.filter(({ value }) => value !== undefined)
  const [fromMs, toMs] = [first.atMs, Math.max(first.atMs, ...answered.map((one) => one.settledMs))]
  world.count('burst')
  // The counts of a cluster without a store end with its last member.
  if (wasEmpty(world, fromMs, toMs)) return
  const outages = world.outagesIn(fromMs, toMs).filter((one) => !isHarmless(world, one, toMs))
  const kills = stopsIn(world, fromMs, toMs).filter(({ isKilled }) => isKilled)
  const faults = [...outages, ...kills.map(({ endMs }) => ({ fromMs: endMs, overMs: endMs }))]
  const hasFullQueues = world.plan.hasTinyLimits === true && fromMs < world.recoveredMs
  const lagMs = LAG_MS + LAG_DELAYS * world.plan.delayMs + world.slackMs
  const isUnderWay = ({ atMs, settledMs }: Hit) =>
    faults.some((fault) => atMs <= fault.fromMs && settledMs >= fault.fromMs - lagMs)
  const hasWaited = ({ atMs, settledMs }: Hit) =>
    hasFullQueues || faults.some((fault) => atMs <= fault.overMs && settledMs >= fault.fromMs)
  const passed = hits.filter(passes)
  const sides = Map.groupBy(passed, ({ run }) => (hasFullQueues ? run : sideOf(run, outages)))
  const most = LIMIT + HIDDEN * faults.length + passed.filter(isUnderWay).length
  // Unless a partition places it, a worker may reach one side after the other. So may a member whose queues are full.
  const mayReachTwo = ({ run }: Hit) =>
    (hasFullQueues || run.role === 'worker') && sideOf(run, outages) === run.id
  const isWithin = (side: readonly Hit[]) => side.length <= (side.some(mayReachTwo) ? 2 : 1) * most
  const mostOfSide = Math.max(0, ...sides.values().map(({ length }) => length))
  // A hit without an answer may have counted.
  const doubled = (TRIES_MAX - 1) * hits.filter(hasWaited).length + hits.length - answered.length
  const holds =
    sides.values().every(isWithin) && passed.length >= Math.min(answered.length, LIMIT - doubled)
  const isCalm = faults.length === 0 && !hasFullQueues
  const check = isCalm ? 'exactly the limit passes' : 'limit holds its bound in a fault'
  const text = `begins ${hits.length} hits, of which ${passed.length} pass a limit of ${LIMIT}, and ${mostOfSide} on one side`
  if (answered.length > most || isCalm) world.checkThat(check, 'delivery', first, holds, text)
}

/** Whether no member stays silent for a second: the pause is short, or the path has a detour. */
function isHarmless(world: World, outage: Outage, toMs: number): boolean {
  const isBrief = outage.kind === 'pause' && outage.toMs - outage.fromMs + world.slackMs < BRIEF_MS
  return isBrief || hasDetour(world, outage, toMs)
}

/** Processes with the same side count together. A fault of the network that is no partition may leave each of them alone. */
function sideOf(run: Run, outages: readonly Outage[]): string {
  const splits = outages.filter(({ kind }) => kind !== 'pause')
  const isPartition = ({ kind }: Outage) => kind === 'partition' || kind === 'halves'
  return splits.every(isPartition) ? `${splits.map((one) => one.separates(run.name, ''))}` : run.id
}
