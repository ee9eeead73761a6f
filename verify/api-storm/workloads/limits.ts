// Checks the row of rate limits. Each client is active for a few seconds, and its count is read after
// all faults, so most counts move several times in between.

import { expressStore } from 'hearsay/limits'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { isConnected, stopsIn } from './conditions.ts'

const ACTIVE_MS = 5000
/** The last calls have ended by then. */
const READ_AFTER_MS = 15_000
const CLIENTS = 4
/** A hit without an answer counts this often at most. */
const TRIES_MAX = 3

export const limits: MakeWorkload = (world, random) => {
  const storeByRun = new Map<Run, ReturnType<typeof expressStore>>()
  const hitsByKey = new Map<string, Call<number | undefined>[]>()
  const reads: { readonly key: string; readonly call: Call<number> }[] = []
  let hasReader = false
  const readAll = async (run: Run) => {
    for (const key of hitsByKey.keys()) {
      // One after the other, so that tiny queues are enough.
      const read = storeByRun.get(run)?.get(key)
      reads.push({ key, call: world.call(run, 'count', async () => (await read)?.totalHits ?? 0) })
      await read
    }
  }
  return {
    start(run) {
      const store = expressStore(run.node, 'storm')
      store.init({ windowMs: 86_400_000 })
      storeByRun.set(run, store)
    },
    act(run) {
      for (let i = 0; i < 2; i++) {
        const key = `client ${Math.floor(world.nowMs / ACTIVE_MS)}.${random.below(CLIENTS)}`
        const hit = async () => (await storeByRun.get(run)?.increment(key))?.totalHits
        hitsByKey.set(key, [...(hitsByKey.get(key) ?? []), world.call(run, 'hit', hit)])
      }
      if (world.recoveredMs === NEVER || hasReader) return
      hasReader = true
      world.cluster.after(READ_AFTER_MS, () => void readAll(run))
    },
    check() {
      if (reads.length === 0) world.violations.push({ rule: 'errors', what: 'no count was read' })
      for (const { key, call } of reads) checkCount(world, key, call, hitsByKey.get(key) ?? [])
    },
  }
}

function checkCount(
  world: World,
  key: string,
  read: Call<number>,
  hits: readonly Call<unknown>[],
): void {
  const stops = stopsIn(world, hits[0]?.atMs ?? 0, NEVER)
  const mayLose = stops.some((run) =>
    run.isKilled
      ? mayHold(world, run, key, hits[0]?.atMs ?? 0)
      : !isConnected(world, run.stopMs, run.endMs),
  )
  const isUndisturbed = ({ atMs, settledMs }: Call<unknown>) =>
    isConnected(world, atMs, settledMs) &&
    !stopsIn(world, atMs - ACTIVE_MS, settledMs).some(({ isKilled }) => isKilled)
  const least = mayLose
    ? 0
    : hits.filter(({ run, settledMs }) => settledMs < run.endMs && run.readyMs < NEVER).length
  const most = hits.reduce((sum, hit) => sum + (isUndisturbed(hit) ? 1 : TRIES_MAX), 0)
  const count = read.value ?? Number.NaN
  if (least > 0) world.judge('count loses no hit')
  if (least === most) world.count('count that must be exact')
  if (!(count >= least)) world.report('delivery', read, `is ${count} after ${least} hits of ${key}`)
  if (count > most)
    world.report('duplicates', read, `is ${count} after ${hits.length} hits of ${key}`)
}

/** Whether a killed process may have held a count. It has not if a steady service comes before it among the owners. */
function mayHold(world: World, killed: Run, key: string, firstHitMs: number): boolean {
  const sinceMs = firstHitMs - ACTIVE_MS
  if (killed.startMs > sinceMs || !isConnected(world, sinceMs, killed.endMs)) return true
  const order = world.readers[0]?.node.owners(`storm:${key}`, world.runs.length) ?? []
  const before = order.slice(0, Math.max(0, order.indexOf(killed.name)))
  return !world.runs.some(
    ({ name, role, startMs, stopMs }) =>
      before.includes(name) && role === 'service' && startMs < sinceMs && stopMs > killed.endMs,
  )
}
