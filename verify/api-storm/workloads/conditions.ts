// The conditions that `docs/guarantees.md` attaches to its promises about jobs and counts.

import { KNOWN_MS, type Outage } from '../outages.ts'
import { NEVER, type Run, votes, type World } from '../world.ts'
import { ghostsIn } from './detection.ts'

/** The time in which the end of a job reaches its voters. */
export const RECORD_MS = 3000
/** In a healthy network, lost copies of a key are replaced within this time. */
export const REFILL_MS = 10_000
/** Half of the time that members which start together wait for each other. */
const GRANT_MS = 1000
const GRANT_DELAYS = 30

/** Whether all members could reach each other. A full queue counts as a partition. */
export function isConnected(world: World, fromMs: number, toMs: number): boolean {
  return world.isHealthy(fromMs, toMs) && (!world.plan.hasTinyLimits || fromMs >= world.recoveredMs)
}

/** The processes that were killed or leaving in this period. */
export function stopsIn(world: World, fromMs: number, toMs: number): readonly Run[] {
  return world.runs.filter(
    ({ stopMs, endMs }) => stopMs < NEVER && stopMs <= toMs && endMs >= fromMs,
  )
}

/** Whether only starts and leaves met this period, which excuse nothing. */
export function isCalm(world: World, fromMs: number, toMs: number): boolean {
  const hasGhost = ghostsIn(world, fromMs, toMs).length > 0
  return !hasGhost && isConnected(world, fromMs - REFILL_MS, toMs)
}

/** Whether an outage has met a steady cluster, and nothing else has happened until `toMs`. */
export function isOnlyFault(world: World, outage: Outage, toMs: number): boolean {
  const { fromMs } = outage
  return (
    world.outagesIn(fromMs - REFILL_MS, toMs).every((one) => one === outage) &&
    world.runs.every(({ startMs }) => startMs + KNOWN_MS < fromMs || startMs > toMs) &&
    stopsIn(world, fromMs - KNOWN_MS, toMs).length === 0 &&
    ghostsIn(world, fromMs, toMs).length === 0
  )
}

/** Whether an outage only cuts two voters apart until `toMs`, and both reach a third. That is no partition. */
export function hasDetour(world: World, outage: Outage, toMs: number): boolean {
  if (outage.kind !== 'cut' && outage.kind !== 'one-way') return false
  const voters = world.runs.filter(
    (run) => votes(run) && run.startMs < outage.fromMs && run.stopMs > toMs,
  )
  const cutVoters = voters.some((one) =>
    voters.some((other) => outage.separates(one.name, other.name)),
  )
  return cutVoters && voters.length >= 3 && isOnlyFault(world, outage, toMs)
}

/** The time for a free key while members join. Each round of its vote may need a new connection. */
export function firstGrantMs({ plan, slackMs }: World): number {
  return GRANT_MS + GRANT_DELAYS * plan.delayMs + 2 * slackMs
}

/** Whether members remained and reached each other. Even a run that ignores its signal then keeps its key. */
export function isUndisturbed(world: World, fromMs: number, toMs: number): boolean {
  if (wasEmpty(world, fromMs, toMs)) return false
  if (isConnected(world, fromMs, toMs)) return true
  const [outage] = world.outagesIn(fromMs, toMs)
  return outage !== undefined && !world.plan.hasTinyLimits && hasDetour(world, outage, toMs)
}

/** Whether the last voter ended in this period, so that no process could remember a key. */
export function wasEmpty(world: World, fromMs: number, toMs: number): boolean {
  const voters = world.runs.filter(votes)
  const hasVoterAt = (atMs: number) =>
    voters.some(({ startMs, endMs }) => startMs <= atMs && endMs > atMs)
  return voters.some(({ endMs }) => endMs >= fromMs && endMs <= toMs && !hasVoterAt(endMs))
}
