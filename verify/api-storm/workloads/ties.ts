// Draws ties among members with a store, and checks what that store adds: either half goes on, a member that is cut off
// says so, and writes cross the partition. Other workloads check that a key still has one holder.

import { Random } from 'hearsay/core'
import { healthOf } from 'hearsay/health'
import type { Outage } from '../outages.ts'
import {
  beginWith,
  drawPlan,
  type Fault,
  type FaultKind,
  type Plan,
  pick,
  type StoreKind,
} from '../plan.ts'
import {
  type Call,
  causeOf,
  isReady,
  type MakeWorkload,
  NEVER,
  type Run,
  type Struck,
  votes,
  type World,
} from '../world.ts'
import { isOnlyFault, stopsIn } from './conditions.ts'

const GOES_ON_MS = 5000
const CROSSES_MS = 30_000
/** By this time each side has declared the other one failed, and its new writer has read the store twice. */
const KNOWN_APART_MS = 25_000
const WAIT_MS = 8000
/** An answer of the other side counts for 10 s, and the probes of a storm are a second apart. */
const ANSWER_MS = 12_000
const PROBE_EVERY_MS = 1000
/** The members repeat a failed proof that they share the database within this time. */
const PROVED_MS = 20_000
const OPENING_MS = 62_000

type Faults = readonly (readonly [FaultKind, readonly number[]])[]

const TIES: Faults = [
  ['halves', [700, 3000, 15_000, 40_000]],
  ['halves', [3000, 40_000, 130_000]],
  ['crash', [0, 3000, 40_000]],
  ['crash-many', [20_000, 130_000]],
  ['pause', [700, 1500, 12_000, 40_000]],
  ['one-way', [3000, 40_000]],
  ['tcp', [3000, 40_000]],
  ['kill', [0, 3000]],
  ['move', [0, 20_000]],
  ['roll', [0, 4000]],
  ['scale-up', [0]],
]
const OUTAGES: Faults = [
  ['store-down', [200, 3000, 12_000, 40_000]],
  ['store-slow', [3000, 40_000]],
]
const MIXTURES: readonly (readonly StoreKind[])[] = [
  ['shared', 'none'],
  ['none', 'shared'],
  ['shared', 'other'],
  ['shared', 'shared', 'other', 'other'],
  ['shared', 'shared', 'shared', 'none'],
  ['other', 'shared', 'shared'],
]

/**
 * A plan for mostly two or four members. The database fails around half of its faults, and in every third plan some
 * members have none, or another one. Every second plan begins with a tie that comes alone.
 */
export function drawTiePlan(seed: number, workloads: readonly string[]): Plan {
  const random = new Random(seed + 0.7e9)
  const draw = (faults: Faults, atMs: number): Fault => {
    const [kind, durationsMs] = pick(random, faults)
    return { kind, atMs, forMs: pick(random, durationsMs), seed: random.bits() }
  }
  let atMs = 3000
  const faults = Array.from({ length: 2 + random.below(4) }, () => {
    atMs += random.below(pick(random, [500, 3000, 20_000, 20_000]))
    const fault = { ...draw(TIES, atMs), cutsStore: random.chance(1 / 3) }
    return random.chance(0.5) ? [fault, draw(OUTAGES, atMs - 1500 + random.below(3000))] : [fault]
  })
  const plan: Plan = {
    ...drawPlan(seed + 0.7e9, workloads),
    seed,
    nodes: pick(random, [2, 2, 2, 4, 4, 3]),
    stores: seed % 3 === 0 ? pick(random, MIXTURES) : ['shared'],
    roles: random.chance(0.2) ? ['service', 'service', 'worker'] : undefined,
    membersPerHost: undefined,
    hasTinyLimits: false,
    payloadCopies: undefined,
    faults: faults.flat().sort((one, other) => one.atMs - other.atMs),
  }
  return seed % 2 === 0 ? plan : beginWith(plan, seed % 4 === 1 ? 'halves' : 'crash', OPENING_MS)
}

/** What one process has done and seen behind a partition. */
interface Apart {
  readonly run: Run
  readonly outage: Outage
  readonly lock: Call<unknown>
  readonly broadcast: Call<unknown>
  readonly write: Call<unknown>
  /** When each process had that write. */
  readonly readMsByRun: Map<Run, number>
}

export const ties: MakeWorkload = (world) => {
  const firstLocks: { readonly fault: Struck; readonly locks: readonly Call<unknown>[] }[] = []
  const aparts: Apart[] = []
  /** The times at which each process has answered a probe. */
  const probesByRun = new Map<Run, { readonly ready: number[]; readonly cutOff: number[] }>()
  const flags = ({ node }: Run) => node.state.map<true>('ties')
  const lock = (run: Run) =>
    world.call(run, 'lock in a tie', (id) =>
      run.node.lock(`tie ${id}`, () => {}, { timeoutMs: WAIT_MS }),
    )

  async function probe(run: Run): Promise<void> {
    const probes = probesByRun.getOrInsert(run, { ready: [], cutOff: [] })
    for (; run.endMs === NEVER; await world.sleep(run, PROBE_EVERY_MS)) {
      if (!isReady(run) || run.stopMs < NEVER) continue
      const { ready, reason } = await healthOf(run.node)
      if (ready || reason.includes('cut off')) probes[ready ? 'ready' : 'cutOff'].push(world.nowMs)
      for (const { readMsByRun, write } of aparts)
        if (flags(run).has(`${write.id}`)) readMsByRun.getOrInsert(run, world.nowMs)
    }
  }

  function callApart(outage: Outage): void {
    for (const run of world.readers.filter(votes)) {
      const write = world.call(run, 'write in a tie', (id) => flags(run).set(`${id}`, true))
      const broadcast = world.call(run, 'broadcast in a tie', () => run.node.broadcast('tie'))
      aparts.push({ run, outage, write, broadcast, lock: lock(run), readMsByRun: new Map() })
    }
  }

  return {
    start: (run) => void probe(run),
    act() {},
    afterFault(fault) {
      const { forMs, kind } = fault
      if ((kind !== 'halves' && kind !== 'crash') || forMs < WAIT_MS) return
      firstLocks.push({ fault, locks: world.readers.filter(votes).map(lock) })
      if (kind !== 'halves' || forMs < OPENING_MS) return
      const outage = world.outages.at(-1) as Outage
      world.cluster.after(KNOWN_APART_MS, () => callApart(outage))
    },
    check() {
      for (const { fault, locks } of firstLocks) checkGoingOn(world, fault, locks)
      for (const apart of aparts.filter(({ outage }) => isPlain(world, outage))) {
        checkCrossing(world, apart)
        checkSaysSo(world, apart, probesByRun.get(apart.run)?.cutOff ?? [])
      }
      for (const [run, { cutOff }] of probesByRun) {
        const readyMs = [...probesByRun].flatMap(([other, { ready }]) =>
          other === run ? [] : ready,
        )
        checkUnready(world, run, cutOff, readyMs)
      }
    },
  }
}

/** Whether all members have had one working database in this period. With `exceptCuts`, some may have lost their way to it. */
function hasStore({ database, plan }: World, fromMs: number, toMs: number, exceptCuts = false) {
  const troubles = database?.troublesIn(fromMs - PROVED_MS, toMs) ?? []
  const isShared = plan.stores?.every((kind) => kind === 'shared') === true
  return isShared && troubles.every((one) => exceptCuts && one.isCut && one.fromMs >= fromMs)
}

/** Whether a partition has come alone, and both of its sides have had the database. */
function isPlain(world: World, outage: Outage): boolean {
  const toMs = outage.fromMs + OPENING_MS - 1
  return isOnlyFault(world, outage, toMs) && hasStore(world, outage.fromMs, toMs)
}

function checkGoingOn(world: World, fault: Struck, locks: readonly Call<unknown>[]): void {
  const [first] = locks
  if (first === undefined) return
  const [{ atMs }, limitMs] = [first, GOES_ON_MS + world.slackMs]
  const [fromMs, toMs] = [atMs - PROVED_MS, atMs + limitMs]
  const isAlone =
    world.outagesIn(fromMs, toMs).every((one) => fault.kind === 'halves' && one.fromMs === atMs) &&
    stopsIn(world, fromMs, toMs).every((run) => run === fault.victim && run.stopMs === atMs) &&
    world.runs.every(({ readyMs, startMs }) => readyMs < atMs || startMs > toMs)
  // A process that has ended long ago has no seat any more, but one that has vanished may.
  const hasLostHost = world.runs.some(
    ({ isRefusing, stopMs }) => isRefusing === false && stopMs < atMs,
  )
  if (!isAlone || hasLostHost || !hasStore(world, atMs, toMs, true)) return
  if (fault.kind === 'crash' && !votes(fault.victim)) return
  const grantsMs = locks.map(({ error, settledMs }) => (error ? NEVER : settledMs))
  const grantMs = fault.kind === 'crash' ? Math.max(...grantsMs) : Math.min(...grantsMs)
  world.checkTime('half goes on beside a store', { what: fault.kind, atMs }, grantMs, limitMs)
}

function checkCrossing(world: World, { outage, readMsByRun, run, write }: Apart): void {
  const cause = { ...write, atMs: write.settledMs }
  world.checkThat('write behind a partition resolves', 'partition', write, !write.error, 'rejects')
  const limitMs = CROSSES_MS + PROBE_EVERY_MS + world.slackMs
  if (write.error || write.settledMs + limitMs > outage.fromMs + OPENING_MS) return
  const isThere = ({ readyMs, stopMs }: Run) => readyMs < outage.fromMs && stopMs > outage.toMs
  for (const other of world.runs.filter(votes).filter(isThere)) {
    if (!outage.separates(run.name, other.name)) continue
    world.checkTime('write crosses by the store', cause, readMsByRun.get(other) ?? NEVER, limitMs)
  }
}

/** A member is unready exactly if it gets no lock. If it is alone too, its broadcast rejects. */
function checkSaysSo(world: World, apart: Apart, cutOffMs: readonly number[]): void {
  const { broadcast, lock, outage, run } = apart
  const isCutOff = lock.error !== undefined
  const isUnready = cutOffMs.some((ms) => ms >= lock.atMs && ms <= lock.atMs + WAIT_MS)
  const text = `${isCutOff ? 'fails at a ready' : 'succeeds at an unready'} member`
  world.checkThat('readiness follows the locks', 'partition', lock, isUnready === isCutOff, text)
  const hasCompany = world.runs.some(
    (one) => one !== run && one.stopMs > lock.atMs && !outage.separates(one.name, run.name),
  )
  if (hasCompany) return
  const holds = causeOf(broadcast.error) === (isCutOff ? 'unconfirmed' : undefined)
  const outcome = `ends with ${causeOf(broadcast.error) ?? 'success'}`
  world.checkThat('lone broadcast rejects if cut off', 'partition', broadcast, holds, outcome)
}

/** Nothing excuses an unready member unless another one has just been ready, and nothing once the faults are over. */
function checkUnready(
  world: World,
  run: Run,
  cutOffMs: readonly number[],
  othersReadyMs: readonly number[],
): void {
  const sinceMs = ANSWER_MS + world.slackMs
  for (const atMs of cutOffMs) {
    const hasOther = othersReadyMs.some((ms) => ms > atMs - sinceMs && ms <= atMs + PROBE_EVERY_MS)
    const cause = { what: `the readiness of ${run.id}`, atMs }
    const holds = hasOther && atMs < world.recoveredMs
    world.checkThat('last working member is ready', 'partition', cause, holds, 'fails')
  }
}
