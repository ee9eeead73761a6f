// What a storm can know about the council from outside: how many seats it has at least, when it may lack a quorum,
// and when two holders are possible. With default options a fault alone never excuses a second holder.

import type { ClaimOptions } from 'hearsay'
import { isRefusing, type Outage } from '../outages.ts'
import { NEVER, type Run, votes, type World } from '../world.ts'
import { isConnected, RECORD_MS, REFILL_MS, stopsIn, wasEmpty } from './conditions.ts'
import { hasEvidence, KILL_KNOWN_MS, silenceKnownMs } from './detection.ts'

export type Quorum = ClaimOptions['quorum']

/** The hold of one process on a key. */
export interface Hold {
  readonly run: Run
  readonly fromMs: number
  /** When its run ended; Infinity while it goes on. */
  readonly untilMs: number
}

/** A name in `join` settles the loss of half of the seats within this time. */
export const SETTLED_MS = 120_000
const SEATS_MAX = 5
/** So few seats may remain when members share hosts. */
const SPREAD_SEATS = 3
/** A member has a seat at this age, if one is free. */
const SEATED_MS = 70_000
/** A run may begin so long after the last round of its vote began. */
const ROUND_MS = 2000
/** Two councils have become one this long after their members have met. */
const MERGE_MS = 10_000
/** A roll call waits this long for the leases of a member that has failed in silence. */
const LEASE_MS = 30_000

/** The default, its explicit form, and a number that sometimes allows for more members than the first ones. */
export function quorumsOf({ plan }: World): readonly Quorum[] {
  return [undefined, 'majority', Math.floor(plan.nodes / 2) + 1 + (plan.seed % 2)]
}

/** The members that must agree beside the seats. `'majority'` counts members only where the council may split. */
export function minimumOf({ plan }: World, quorum: Quorum, members: number): number {
  if (quorum !== 'majority') return quorum ?? 1
  return plan.splitBrain === 'allow' ? Math.floor(members / 2) + 1 : 1
}

/** The least number of seats of a council that has had time to fill them. */
export function seatsMinAt({ plan, runs }: World, atMs: number): number {
  const seated = runs.filter(
    (run) => votes(run) && run.startMs + SEATED_MS <= atMs && run.stopMs >= atMs,
  )
  return Math.min(seated.length, plan.membersPerHost === undefined ? SEATS_MAX : SPREAD_SEATS)
}

/** The voters that have ended in silence, and whose end may still be unknown in this period. */
export function unaccountedIn(world: World, fromMs: number, toMs: number): readonly Run[] {
  return world.runs.filter((run) => {
    if (!votes(run) || run.stopMs === NEVER || run.stopMs > toMs || !endsInSilence(world, run))
      return false
    const successor = world.runs.find(
      ({ name, host, startMs }) => name === run.name && host === run.host && startMs >= run.stopMs,
    )
    return Math.min(successor?.readyMs ?? NEVER, world.settledMs) + REFILL_MS >= fromMs
  })
}

/** An outage can hide a leave. The port then refuses a connection, but with `tcpOnly` that proves nothing. */
export function endsInSilence(world: World, run: Run): boolean {
  if (run.isKilled) return !hasEvidence(world, run)
  return world.plan.network === 'tcp-only' && !world.isHealthy(run.stopMs, run.endMs)
}

/** Whether silent ends have left the council its quorum throughout this period, as far as no outage met them. */
export function hasCouncil(world: World, fromMs: number, toMs: number): boolean {
  const silent = unaccountedIn(world, fromMs, toMs)
  return silent.every(({ stopMs }) => {
    // Outages shrink the council, and a roll call waits for every member that may have got a seat.
    const isAlone = world.isHealthy(stopMs - REFILL_MS, stopMs + REFILL_MS)
    const others = stopsIn(world, stopMs - REFILL_MS, stopMs + REFILL_MS)
    return isAlone && 2 * new Set([...silent, ...others]).size < seatsMinAt(world, stopMs)
  })
}

/**
 * How long a roll call may wait for leases after kills at this time. It waits if the council has lost its quorum together
 * with an outbound-only worker: a killed worker looks like a silent one, whose lease only the lost seats may have known.
 */
export function leaseWaitMs(world: World, atMs: number): number {
  const killed = world.runs.filter(
    ({ isKilled, stopMs }) => isKilled && Math.abs(stopMs - atMs) <= KILL_KNOWN_MS,
  )
  const mayLoseQuorum = 2 * killed.filter(votes).length >= Math.max(1, seatsMinAt(world, atMs))
  const workers = mayLoseQuorum ? killed.filter((run) => !votes(run)) : []
  return Math.max(
    0,
    ...workers.map((run) => run.stopMs - atMs + silenceKnownMs(world, run) + LEASE_MS),
  )
}

/** Whether a shard key may have no owner in this period: the council cannot decide, or a silent owner still has its lease. */
export function mayLackOwner(world: World, fromMs: number, toMs: number): boolean {
  const sinceMs = fromMs - LEASE_MS
  const hasSilentEnd = stopsIn(world, sinceMs, toMs).some((run) => endsInSilence(world, run))
  return hasSilentEnd || !isConnected(world, sinceMs, toMs) || !hasCouncil(world, fromMs, toMs)
}

/** Whether a hold must still exclude other runs now. */
export function mustExclude(world: World, quorum: Quorum, hold: Hold): boolean {
  const toMs = world.nowMs
  // The key of a finished job depends only on what has happened since its end.
  const isOver = hold.untilMs < NEVER
  if (wasEmpty(world, isOver ? hold.untilMs : hold.fromMs, toMs)) return false
  if (isOver && mayForget(world, hold.run, hold.untilMs)) return false
  return !maySplit(world, quorum, hold.fromMs, toMs)
}

/** Whether a token must be below those of all later grants. Only the clocks outlast the loss of all seats. */
export function mustBeOutgrown(world: World, quorum: Quorum, { fromMs, run }: Hold): boolean {
  const toMs = world.nowMs
  const hasSkew = world.plan.faults.some(({ kind }) => kind === 'clock')
  if (hasSkew && (wasEmpty(world, fromMs, toMs) || mayForget(world, run, fromMs))) return false
  return !maySplit(world, quorum, fromMs, toMs)
}

/** Whether two councils may have granted keys. That needs a split which the members have shown and a further cause, or a newcomer in a partition. */
export function maySplit(world: World, quorum: Quorum, fromMs: number, toMs: number): boolean {
  const { plan, splits } = world
  const sinceMs = fromMs - ROUND_MS - MERGE_MS - world.slackMs
  const isApart = (outage: Outage) =>
    hasNewcomer(world, outage, toMs) && !isCountSafe(world, quorum, outage.fromMs, toMs)
  if (plan.splitBrain === 'allow' && world.outagesIn(sinceMs, toMs).some(isApart)) return true
  // Gossip over UDP can end a verdict while connections are still refused. The councils merge only over TCP.
  const refusing = world
    .outagesIn(sinceMs, toMs)
    .filter((one) => isRefusing(one) && one.toMs >= sinceMs)
  const splitSinceMs = Math.min(sinceMs, ...refusing.map((one) => one.fromMs))
  return splits.allWithin(splitSinceMs, toMs).some((split) => {
    if (plan.splitBrain === 'allow') return !isCountSafe(world, quorum, split.fromMs, toMs)
    // A restarted majority of fixed seeds looks like a cold start.
    if (split.cause === 'groups that had not met') return plan.seeds === 'fixed'
    // A firewall that rejects a living member looks like its end.
    return world.outagesIn(split.fromMs, split.toMs).some(isRefusing)
  })
}

/** A voter that starts in a partition does not learn of members that are suspected by then, and so declares none failed. */
function hasNewcomer({ runs }: World, outage: Outage, untilMs: number): boolean {
  const { fromMs, toMs } = outage
  const isNew = (run: Run) =>
    votes(run) && run.startMs >= fromMs && run.startMs <= Math.min(toMs, untilMs)
  return isPartition(outage) && runs.some(isNew)
}

/** Whether two sides of a split cannot both have so many members. */
function isCountSafe(world: World, quorum: Quorum, fromMs: number, toMs: number): boolean {
  if (quorum === undefined) return false
  const sinceMs = Math.min(fromMs, world.outagesIn(fromMs, toMs)[0]?.fromMs ?? 0) - REFILL_MS
  const counted = world.runs.filter(({ startMs, endMs }) => startMs <= toMs && endMs >= sinceMs)
  if (quorum !== 'majority') return counted.length < 2 * quorum
  return counted.every(
    ({ startMs, stopMs, isKilled }) => startMs < sinceMs && (isKilled || stopMs > toMs),
  )
}

/**
 * Whether half of the voters or more have ended together since `fromMs`, and so has the holder, as the guarantees of jobs
 * and tokens say. In a healthy network each seat soon knows a key, so all must be killed. In an outage, a leave counts too.
 */
export function mayForget(world: World, holder: Run, fromMs: number): boolean {
  const stops = stopsIn(world, fromMs - REFILL_MS, world.nowMs).filter(votes)
  return stops.some(({ stopMs }) => {
    if (holder.stopMs > Math.min(stopMs + REFILL_MS, world.nowMs)) return false
    const isHealthy = world.isHealthy(stopMs - REFILL_MS, stopMs + REFILL_MS)
    const lost = endedWith(world, stopMs).filter(({ isKilled }) => isKilled || !isHealthy)
    const seats = seatsMinAt(world, Math.min(stopMs, ...lost.map((run) => run.stopMs)))
    const isCopied = isHealthy && stopMs > fromMs + RECORD_MS
    return lost.length >= Math.max(1, isCopied ? seats : seats / 2)
  })
}

/** Whether all voters may have failed within 10 s, or during one partition. No storm of histories has a stored copy. */
export function mayLoseHistory(world: World, fromMs: number, toMs: number): boolean {
  const isKilledVoter = (run: Run) => run.isKilled && votes(run)
  const mayBeAll = (sinceMs: number, untilMs: number) => {
    const killed = stopsIn(world, sinceMs, untilMs).filter(isKilledVoter)
    const firstMs = Math.min(...killed.map(({ stopMs }) => stopMs))
    const hasSurvivor = world.runs.some(
      (run) => votes(run) && run.startMs < sinceMs && run.stopMs > untilMs,
    )
    if (killed.length === 0 || !hasSurvivor) return killed.length > 0
    return killed.length >= Math.max(SPREAD_SEATS, seatsMinAt(world, firstMs))
  }
  const kills = stopsIn(world, fromMs - REFILL_MS, toMs).filter(isKilledVoter)
  const partitions = world.outagesIn(fromMs, toMs).filter(isPartition)
  return (
    wasEmpty(world, fromMs, toMs) ||
    kills.some(({ stopMs }) => mayBeAll(stopMs - REFILL_MS, stopMs)) ||
    partitions.some((one) => mayBeAll(one.fromMs, one.overMs))
  )
}

/** The voters that ended at this time, or so shortly before that their seats may not have been filled. */
function endedWith(world: World, atMs: number): readonly Run[] {
  return stopsIn(world, atMs - REFILL_MS, atMs).filter(votes)
}

const isPartition = ({ kind }: Outage) => kind === 'partition' || kind === 'halves'
