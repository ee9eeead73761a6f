// Checks the row of rate limits, with default options. Each client is active for a few seconds, and its count is
// read after all faults, so most counts move several times in between. Clients that have used up their logins keep
// trying. Some processes create their limiters late or never, as a lazy route does.

import { expressStore, type WindowStore } from 'hearsay/limits'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { Bursts, LAG_DELAYS, LAG_MS, TRIES_MAX } from './bursts.ts'
import { isCalm, isConnected, REFILL_MS, stopsIn, wasEmpty } from './conditions.ts'
import { rejectsAsCutOff } from './lost-hosts.ts'

const ACTIVE_MS = 5000
/** The last calls have ended by then. */
const READ_AFTER_MS = 15_000
const CLIENTS = 4
const BURST_EVERY_MS = 1500
const USERS = 8
const LOGINS = 2
/** An answer may be under way for this long when its sender ends. */
const STALL_MS = 1000
/** A new member has its copies after this time. */
const MEET_MS = 3000
/** A process creates its limiters at one of these ages. */
const LAZY_MS = [0, 0, 0, 4000, 20_000]

type Hit = Call<number>

export const limits: MakeWorkload = (world, random) => {
  const storesByRun = new Map<Run, { api: WindowStore; login: WindowStore }>()
  const loadMsByRun = new Map<Run, number>()
  const hitsByKey = new Map<string, Hit[]>()
  const loginsByKey = new Map<string, Hit[]>()
  const reads: { readonly key: string; readonly call: Call<number> }[] = []
  const bursts = new Bursts(world)
  let burstMs = 0
  let hasReader = false
  const storesOf = (run: Run) => {
    const stores = storesByRun.get(run) ?? {
      api: storeOf(run, 'storm'),
      login: storeOf(run, 'login', LOGINS),
    }
    if (!storesByRun.has(run)) bursts.load(run)
    storesByRun.set(run, stores)
    return stores
  }
  const hit = (run: Run, store: WindowStore, key: string, byKey: Map<string, Hit[]>) => {
    const call = world.call(run, 'hit', async () => (await store.increment(key)).totalHits)
    byKey.set(key, [...(byKey.get(key) ?? []), call])
  }
  const readAll = async (run: Run) => {
    for (const key of hitsByKey.keys()) {
      // One after the other, so that tiny queues are enough.
      const read = storesOf(run).api.get(key)
      reads.push({ key, call: world.call(run, 'count', async () => (await read).totalHits) })
      await read.catch(() => {})
    }
  }
  return {
    start(run) {
      const lazyMs = LAZY_MS[random.below(LAZY_MS.length)] ?? 0
      loadMsByRun.set(run, world.nowMs + lazyMs)
      if (lazyMs === 0) storesOf(run)
    },
    act(run) {
      if (world.nowMs >= (loadMsByRun.get(run) ?? 0)) {
        const { api, login } = storesOf(run)
        const period = Math.floor(world.nowMs / ACTIVE_MS)
        for (let i = 0; i < 2; i++)
          hit(run, api, `client ${period}.${random.below(CLIENTS)}`, hitsByKey)
        for (let user = 0; user < USERS; user++) hit(run, login, `user ${user}`, loginsByKey)
        if (world.nowMs >= burstMs) {
          burstMs = world.nowMs + BURST_EVERY_MS
          bursts.begin(run, () => world.callers)
        }
      }
      if (world.recoveredMs === NEVER || hasReader) return
      hasReader = true
      // The storm waits for an open call, also after a short rest.
      world.call(run, 'all counts', () => world.sleep(run, READ_AFTER_MS).then(() => readAll(run)))
    },
    check() {
      if (reads.length === 0) world.violations.push({ rule: 'errors', what: 'no count was read' })
      for (const { key, call } of reads) checkCount(world, key, call, hitsByKey.get(key) ?? [])
      for (const logins of loginsByKey.values()) checkLogins(world, logins)
      bursts.check()
    },
  }
}

function storeOf({ node }: Run, name: string, limit?: number): WindowStore {
  const store = expressStore(node, name)
  store.init({ windowMs: 86_400_000, limit })
  return store
}

function checkCount(world: World, key: string, read: Call<number>, hits: readonly Hit[]): void {
  const isUndisturbed = ({ atMs, settledMs }: Hit) =>
    isConnected(world, atMs, settledMs) &&
    !stopsIn(world, atMs - ACTIVE_MS, settledMs).some(({ isKilled }) => isKilled)
  const least = hits.filter((hit) => mustLast(world, hit, read.settledMs)).length
  const most = hits.reduce((sum, hit) => sum + (isUndisturbed(hit) ? 1 : TRIES_MAX), 0)
  const count = read.value ?? Number.NaN
  if (least > 0) world.judge('count loses no hit')
  if (least > 0 && killsIn(world, hits[0]?.atMs ?? 0, NEVER).length > 0)
    world.judge('count outlasts a kill')
  if (least === most) world.count('count that must be exact')
  if (!(count >= least))
    world.report(
      'delivery',
      read,
      `is ${read.error?.message ?? count} after ${least} hits of ${key}`,
    )
  if (count > most)
    world.report('duplicates', read, `is ${count} after ${hits.length} hits of ${key}`)
}

/** No login passes after enough others that must still count. Starts, leaves and single kills excuse none. */
function checkLogins(world: World, logins: readonly Hit[]): void {
  for (const login of logins) {
    const { atMs, error, settledMs, value } = login
    if (!isCalm(world, atMs, settledMs) || rejectsAsCutOff(world, login, 'unreachable')) continue
    if (error && mustAnswer(world, login)) world.report('errors', login, `fails: ${error.message}`)
    if (value === undefined) continue
    const earlier = logins.filter((one) => one.settledMs < atMs && mustLast(world, one, settledMs))
    if (earlier.length < LOGINS) continue
    const text = `counts ${value} after ${earlier.length} logins`
    world.checkThat('refused client stays refused', 'delivery', login, value > LOGINS, text)
  }
}

/** A hit may reject before the join, after the end, and on a worker whose members have all stopped. */
function mustAnswer(world: World, { atMs, run, settledMs }: Hit): boolean {
  const isServing = ({ readyMs, role, stopMs }: Run) =>
    role !== 'worker' && readyMs < atMs - MEET_MS && stopMs > settledMs
  const hasJoined = run.readyMs <= atMs && run.endMs > settledMs
  return (
    hasJoined &&
    world.runs.some(isServing) &&
    killsIn(world, atMs - REFILL_MS, settledMs).length < 2
  )
}

/** Whether a hit was answered, and one of its two copies must have lasted until `toMs`. */
function mustLast(world: World, { run, settledMs, value }: Hit, toMs: number): boolean {
  if (value === undefined || settledMs >= run.endMs || run.readyMs === NEVER) return false
  if (wasEmpty(world, settledMs, toMs)) return false
  const copiedMs = settledMs + LAG_MS + LAG_DELAYS * world.plan.delayMs + world.slackMs
  return stopsIn(world, settledMs - STALL_MS, toMs).every((stop) => {
    const { isKilled, role, stopMs, endMs } = stop
    if (role === 'worker') return true
    if (!isKilled) return isConnected(world, stopMs, endMs) && hasPeer(world, stop)
    const isSingle = killsIn(world, endMs - REFILL_MS, endMs).length === 1
    const wasCopied = isConnected(world, endMs - REFILL_MS, endMs) && hasPeer(world, stop)
    return endMs > copiedMs && isSingle && wasCopied
  })
}

/** Whether another member could have kept the counts of one that stops. */
function hasPeer(world: World, { isKilled, endMs }: Run): boolean {
  const sinceMs = isKilled ? endMs - MEET_MS : endMs
  const isPeer = (run: Run) => run.role !== 'worker' && run.readyMs < sinceMs && run.stopMs > endMs
  return world.runs.some(isPeer)
}

function killsIn(world: World, fromMs: number, toMs: number): readonly Run[] {
  return stopsIn(world, fromMs, toMs).filter(({ isKilled, role }) => isKilled && role !== 'worker')
}
