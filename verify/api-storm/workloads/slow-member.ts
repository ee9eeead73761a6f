// Checks the table "Beside a slow member". One member is busy, blocks or stalls, but never fails. The
// others make calls that do not need it, and no slack excuses their times. It runs in storms of its own.

import { expressStore, type WindowStore } from 'hearsay/limits'
import type { SimCluster } from 'hearsay/testing'
import type { Check } from '../coverage.ts'
import { calmPlan, type Plan, pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { Bursts } from './bursts.ts'

/** Each lasts for one period. */
const TROUBLES: readonly ((cluster: SimCluster, name: string) => void)[] = [
  (cluster, name) => cluster.busy(name, 200),
  (cluster, name) => repeat(cluster, PERIOD_MS, 1000, () => cluster.freeze(name, 300)),
  (cluster, name) => cluster.freeze(name, 3000),
]
const PERIOD_MS = 6000
/** The cluster settles, makes calls without trouble, and then with it. */
const SETTLE_MS = 6000
const WARM_MS = 2000
const SLOW_MS = 2 * PERIOD_MS
const ROUND_MS = 130
const BURST_EVERY_MS = 700
const LOGINS = 2
const CLIENTS = 12
/** The wait until a member is late, and some exchanges with the others. */
const SPARE_MS = 25
const DELAYS = 24
/** One member asks any member at this interval, and this share of its requests may wait. */
const ROUTED_EVERY_MS = 23
const WAITING_SHARE = 0.08

export function drawSlowMember(seed: number, workloads: readonly string[]): Plan {
  const sizes = { nodes: [3, 5, 2, 4, 8][seed % 5] ?? 3, delayMs: seed % 7 === 0 ? 5 : 0.5 }
  return { ...calmPlan(seed, workloads), ...sizes, restMs: SLOW_MS + PERIOD_MS }
}

export const slowMember: MakeWorkload = (world, random) => {
  const { cluster, plan } = world
  const slow = pick(random, cluster.names)
  const calls = new CallsBeside(world)
  const bursts = new Bursts(world)
  // The next member takes over from one that stalls, and its copy may lack the latest hits.
  const stalls = plan.seed % TROUBLES.length === TROUBLES.length - 1
  const healthy = () =>
    pick(
      random,
      world.callers.filter(({ name }) => name !== slow),
    )
  cluster.after(SETTLE_MS, () => {
    calls.spendLogins(healthy())
    repeat(cluster, WARM_MS + SLOW_MS, ROUND_MS, () => calls.round(healthy(), healthy()))
  })
  cluster.after(SETTLE_MS + WARM_MS, () => {
    const asker = healthy()
    calls.slowSinceMs = world.nowMs
    const others = () => world.callers.filter(({ name }) => name !== slow)
    if (!stalls) repeat(cluster, SLOW_MS, BURST_EVERY_MS, () => bursts.begin(healthy(), others))
    repeat(cluster, SLOW_MS, ROUTED_EVERY_MS, () => calls.askAny(asker))
    repeat(cluster, SLOW_MS, PERIOD_MS, () =>
      TROUBLES[plan.seed % TROUBLES.length]?.(cluster, slow),
    )
    cluster.after(SLOW_MS, () => cluster.busy(slow, 0))
  })
  return {
    start(run) {
      calls.start(run)
      bursts.load(run)
    },
    act() {},
    check() {
      calls.check()
      bursts.check()
    },
  }
}

function repeat(cluster: SimCluster, forMs: number, everyMs: number, action: () => void): void {
  for (let ms = 0; ms < forMs; ms += everyMs) cluster.after(ms, action)
}

class CallsBeside {
  slowSinceMs = NEVER
  readonly #world: World
  readonly #storesByRun = new Map<Run, { api: WindowStore; login: WindowStore }>()
  readonly #onArrivalByText = new Map<string, (run: Run) => void>()
  readonly #timed: { readonly check: Check; readonly call: Call<unknown> }[] = []
  readonly #routed: Call<unknown>[] = []
  readonly #logins: Call<number | undefined>[] = []

  constructor(world: World) {
    this.#world = world
  }

  start(run: Run): void {
    const { node } = run
    const arrive = ({ text }: { readonly text: string }) => this.#onArrivalByText.get(text)?.(run)
    const api = expressStore(node, 'api')
    const login = expressStore(node, 'login')
    api.init({ windowMs: 900_000, limit: 1000 })
    login.init({ windowMs: 900_000, limit: LOGINS })
    this.#storesByRun.set(run, { api, login })
    node.onRequest('beside', () => '')
    node.channel('beside').on(() => {})
    node.on('user', arrive)
    void node.topic('beside').subscribe(arrive)
  }

  spendLogins(run: Run): void {
    for (let at = 0; at < LOGINS * CLIENTS; at++) void this.#login(run, at)
  }

  round(run: Run, to: Run): void {
    const world = this.#world
    const { node } = run
    const time = (
      kind: 'message' | 'write' | 'hit' | 'key',
      what: string,
      make: (id: string) => Promise<unknown>,
    ) => {
      const call = world.call(run, what, (id) => make(`beside ${id}`))
      this.#timed.push({ check: `${kind} keeps its time beside a slow member`, call })
    }
    const topic = node.topic('beside', { receipts: false })
    time('message', 'request', () => node.request(to.name, 'beside'))
    time('message', 'send', () => node.channel('beside').send(to.name, ''))
    time('message', 'publish', (id) => Promise.all([this.#arrival(id, to), topic.publish(id)]))
    // Among two members, only the slow one can confirm an event.
    const options = world.plan.nodes > 2 ? {} : ({ acks: 1 } as const)
    time('message', 'broadcast', (id) =>
      Promise.all([this.#arrival(id, to), node.broadcast('beside', id, options)]),
    )
    time('hit', 'hit', async (id) => await this.#storesByRun.get(run)?.api.increment(id))
    if (world.plan.nodes > 2) {
      time('write', 'set', (id) => node.state.map('beside').set(id, 1, { acks: 'majority' }))
      time('key', 'lock', (id) => node.lock(id, () => {}))
      time('key', 'lock', () => node.lock('beside', () => {}))
      time('key', 'once', (id) => node.once(id, () => {}, { ttlMs: 3_600_000 }))
      time('key', 'claim', (id) => node.claim(id, { ttlMs: 30_000 }))
    }
    this.#logins.push(world.call(run, 'hit', () => this.#login(run, this.#logins.length)))
  }

  askAny(run: Run): void {
    this.#routed.push(this.#world.call(run, 'request', () => run.node.request({}, 'beside')))
  }

  check(): void {
    const world = this.#world
    const limitMs = SPARE_MS + DELAYS * world.plan.delayMs
    const isBeside = ({ atMs }: Call<unknown>) => atMs >= this.slowSinceMs
    for (const { check, call } of this.#timed.filter(({ call }) => isBeside(call))) {
      if (call.error) world.report('delivery', call, `fails: ${call.error.message}`)
      world.checkTime(check, call, call.settledMs, limitMs)
    }
    for (const call of this.#logins.filter(isBeside)) {
      const { value = 0 } = call
      world.checkThat(
        'spent limit holds beside a slow member',
        'delivery',
        call,
        value > LOGINS,
        `counts ${value}`,
      )
    }
    // The first requests into each block cannot be repeated safely, so they wait.
    const waited = this.#routed.filter(
      ({ atMs, settledMs, error }) => error || settledMs - atMs > limitMs,
    )
    const cause = { what: 'slow member', atMs: this.slowSinceMs }
    const holds = waited.length <= WAITING_SHARE * this.#routed.length
    const text = `delays ${waited.length} of ${this.#routed.length} requests`
    world.checkThat('requests avoid a slow member', 'time', cause, holds, text)
  }

  async #login(run: Run, at: number): Promise<number | undefined> {
    return (await this.#storesByRun.get(run)?.login.increment(`client ${at % CLIENTS}`))?.totalHits
  }

  #arrival(text: string, at: Run): Promise<void> {
    return new Promise((resolve) =>
      this.#onArrivalByText.set(text, (run) => run === at && resolve()),
    )
  }
}
