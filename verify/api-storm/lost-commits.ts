// Adds a database that loses commits to a plan, and finds the losses that the members had no chance to repair.

import { Random } from 'hearsay/core'
import type { Period } from './database.ts'
import { type Fault, type Plan, pick } from './plan.ts'
import { NEVER, type World } from './world.ts'

const LAGS_MS = [1000, 5000, 30_000]

/** The loss comes before the plan's last fault, and often just before it. */
export function withLostCommits(plan: Plan): Plan {
  const { faults, seed } = plan
  const random = new Random(seed + 0.3e9)
  const lastMs = Math.max(...faults.map(({ atMs }) => atMs))
  const lossMs = lastMs - pick(random, [100, 1500, random.below(lastMs)])
  const forMs = random.chance(1 / 3) ? 0 : Math.min(lossMs, pick(random, LAGS_MS))
  const kind = forMs === 0 ? 'store-emptied' : 'store-loses'
  const loss: Fault = { kind, atMs: lossMs - forMs, forMs, seed }
  return { ...plan, faults: [...faults, loss].sort((one, other) => one.atMs - other.atMs) }
}

/** The next write or a leave of all must repair a loss, if a ready member runs until then, and no other fault comes between. */
export function excusedLossesMs(world: World, troubles: readonly Period[]): readonly number[] {
  const { calls, database, runs, stops } = world
  return (database?.lossesMs ?? []).filter((lossMs) => {
    const write = calls.find(({ atMs, error, what }) => what === 'write' && atMs > lossMs && !error)
    const stop = stops.find(({ endMs }) => endMs >= lossMs)
    const repairMs = Math.min(write?.settledMs ?? NEVER, stop?.endMs ?? NEVER)
    const isHeld = runs.some(({ readyMs, stopMs }) => readyMs < lossMs && stopMs > lossMs)
    const isKilled = stop !== undefined && !stop.isClean && stop.atMs <= repairMs
    const isDisturbed = troubles.some(({ fromMs, toMs }) => fromMs <= repairMs && toMs >= lossMs)
    return !isHeld || isKilled || isDisturbed
  })
}
