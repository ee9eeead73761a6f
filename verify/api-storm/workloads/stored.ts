// Checks what `state.store` keeps over a stop of all members: writes, deletions and finished jobs. A call is due when it
// resolves. Around a fault, it is due once the database and a writer had one undisturbed second for it.
// Each process that starts after a later stop must show it when it is ready.

import type { Node } from 'hearsay'
import { Random } from 'hearsay/core'
import type { Period } from '../database.ts'
import { excusedLossesMs, withLostCommits } from '../lost-commits.ts'
import { drawPlan, type Fault, type FaultKind, type Plan, pick } from '../plan.ts'
import {
  type Call,
  isReady,
  type MakeWorkload,
  NEVER,
  type Run,
  votes,
  type World,
} from '../world.ts'

const STORED_MS = 1000
/** This long after a fault, calls wait for the database again. */
const RECOVERED_MS = 2000
/** After this time, the others have replaced a writer that was killed, or that has fallen silent. */
const KILL_KNOWN_MS = 3000
const SILENCE_KNOWN_MS = 20_000
/** One value is so large that a needless log shows in the size of the store. */
const LARGE_BYTES = 50_000
const BYTES_OF_CALL = 200
const JOB = { ttlMs: 86_400_000, timeoutMs: 15_000 }

const STOPS: readonly FaultKind[] = ['kill-all', 'leave-all']
const FAULTS: readonly (readonly [FaultKind, readonly number[]])[] = [
  ['kill-all', [0, 3000, 60_000]],
  ['kill-all', [0, 200]],
  ['leave-all', [0, 3000]],
  ['store-down', [200, 3000, 40_000]],
  ['store-down', [3000, 12_000]],
  ['store-slow', [3000, 40_000]],
  ['store-slow', [12_000]],
  ['partition', [3000, 30_000, 40_000]],
  ['halves', [30_000]],
  ['pause', [1500, 20_000]],
  ['kill', [0, 3000]],
  ['crash', [0, 20_000]],
  ['roll', [0, 4000]],
  ['scale-down', [0]],
]

/** A plan for one to five members. It ends with a stop of all, which puts all earlier calls to the test. */
export function drawStorePlan(seed: number, workloads: readonly string[]): Plan {
  const random = new Random(seed + 0.2e9)
  let atMs = 3000
  const faults = Array.from({ length: 2 + random.below(4) }, (): Fault => {
    const [kind, durationsMs] = pick(random, FAULTS)
    atMs += random.below(pick(random, [500, 5000, 30_000]))
    return { kind, atMs, forMs: pick(random, durationsMs), seed: random.bits() }
  })
  const endMs = Math.max(...faults.map((one) => one.atMs + one.forMs))
  const last = { kind: pick(random, STOPS), atMs: endMs + pick(random, [2000, 8000, 25_000]) }
  return {
    ...drawPlan(seed + 0.2e9, workloads),
    seed,
    nodes: 1 + random.below(5),
    // Fixed seeds could not list the processes with new names.
    seeds: 'name',
    hasTinyLimits: false,
    payloadCopies: undefined,
    faults: [...faults, { ...last, forMs: 0, seed }],
  }
}

export const drawLostCommits: typeof drawStorePlan = (seed, workloads) =>
  withLostCommits(drawStorePlan(seed, workloads))

const values = ({ state }: Node) => state.map<string>('stored')

interface Key {
  readonly name: string
  readonly write: Call<unknown>
  deletion?: Call<unknown>
}

interface Job {
  /** When each run began. */
  readonly startsMs: number[]
  readonly calls: Call<{ readonly ran: boolean }>[]
}

export const stored: MakeWorkload = (world, random) => {
  const keys: Key[] = []
  const jobs: Job[] = []
  const keysAtReady = new Map<Run, ReadonlySet<string>>()

  function write(run: Run, text: string): void {
    const name = `${keys.length}`
    keys.push({ name, write: world.call(run, 'write', () => values(run.node).set(name, text)) })
  }

  function runJob(run: Run, at: number): void {
    jobs[at] ??= { startsMs: [], calls: [] }
    const { calls, startsMs } = jobs[at]
    const work = () => void startsMs.push(world.nowMs)
    calls.push(world.call(run, 'once', () => run.node.once(`stored ${at}`, work, JOB)))
  }

  function act(run: Run): void {
    write(run, keys.length === 0 ? 'x'.repeat(LARGE_BYTES) : run.id)
    runJob(run, random.below(jobs.length + 1))
    if (random.chance(0.5)) runJob(run, jobs.length)
    const key = pick(random, keys)
    if (key !== keys[0] && !key.deletion && isReady(run) && values(run.node).has(key.name))
      key.deletion = world.call(run, 'delete', () => values(run.node).delete(key.name))
  }

  return {
    includesAgents: true,
    start(run) {
      const note = () => keysAtReady.set(run, new Set(values(run.node).keys()))
      run.node.ready({ timeoutMs: 600_000 }).then(note, () => {})
      if (run !== world.runs[0]) return
      // All members make calls that are only just due at each stop.
      for (const { atMs, kind } of world.plan.faults.filter((one) => STOPS.includes(one.kind))) {
        const beforeMs = (kind === 'kill-all' ? STORED_MS + world.slackMs : 0) + 200
        for (const ms of kind === 'kill-all' ? [beforeMs, 100] : [beforeMs])
          world.cluster.after(Math.max(0, atMs - ms), () => world.readers.forEach(act))
      }
    },
    act(run) {
      act(run)
      if (world.nowMs === world.recoveredMs) for (const at of jobs.keys()) runJob(run, at)
    },
    beforeLeave: act,
    check() {
      const troubles = troublesOf(world)
      const recovering = troubles.map((one) => ({ ...one, toMs: one.toMs + RECOVERED_MS }))
      const lossesMs = excusedLossesMs(world, recovering)
      const restartOf: RestartOf = (call, seenMs = NEVER) =>
        lossesMs.some((ms) => call && call.atMs <= ms && ms <= seenMs)
          ? NEVER
          : restartAfter(world, troubles, call)
      for (const [run, found] of keysAtReady) checkStart(world, run, found, keys, restartOf)
      for (const run of world.active) {
        const start = { what: `the start of ${run.id}`, atMs: run.startMs }
        world.checkThat('cold start ends', 'recovers', start, keysAtReady.has(run), 'never ends')
      }
      for (const job of jobs) checkJob(world, job, restartOf)
      checkLeaves(world)
      checkSize(world)
    },
  }
}

/** `seenMs` is the time of the read. A later loss of commits excuses nothing. */
type RestartOf = (call: Call<unknown> | undefined, seenMs?: number) => number

function checkStart(
  world: World,
  run: Run,
  found: ReadonlySet<string>,
  keys: readonly Key[],
  restartOf: RestartOf,
): void {
  const at = `at the start of ${run.id}`
  for (const { name, write, deletion } of keys) {
    const has = found.has(name)
    const isAtRisk = world.database?.lossesMs.some((ms) => write.atMs < ms && ms < run.startMs)
    const check = isAtRisk ? 'write outlasts lost commits' : 'write outlasts a full stop'
    if (deletion !== undefined && restartOf(deletion, run.readyMs) < run.startMs)
      world.checkThat('deleted key stays deleted', 'restart', deletion, !has, `is undone ${at}`)
    else if (restartOf(write, run.readyMs) < run.startMs && (deletion?.atMs ?? NEVER) > run.readyMs)
      world.checkThat(check, 'restart', write, has, `is missing ${at}`)
  }
}

function checkJob(world: World, { calls, startsMs }: Job, restartOf: RestartOf): void {
  const finished = calls.find(({ value }) => value?.ran)
  const restartMs = restartOf(finished)
  if (!finished || !calls.some(({ atMs, value }) => atMs > restartMs && value)) return
  const againMs = startsMs.find((atMs) => atMs > restartMs)
  const text = `runs again at ${Math.round(againMs ?? 0)} ms`
  world.checkThat('finished job outlasts a full stop', 'duplicates', finished, !againMs, text)
}

/** While the database works, no leave fails to store the rest. */
function checkLeaves(world: World): void {
  for (const call of world.calls.filter(({ what }) => what === 'leave')) {
    const { atMs, error, settledMs } = call
    const troubles = world.database?.troubles ?? []
    if (troubles.some(({ fromMs, toMs }) => fromMs <= settledMs && toMs >= atMs)) continue
    const isStored = !error || Reflect.get(error, 'code') !== 'HEARSAY_DISK_FAILED'
    world.checkThat('leave stores the rest', 'leave', call, isStored, `rejects: ${error?.message}`)
  }
}

/** The writer after the last stop has merged all logs into one. */
function checkSize(world: World): void {
  const { calls, database, nowMs, outages, stops } = world
  const restartMs = stops.at(-1)?.endMs ?? -NEVER
  if (database === undefined || outages.some(({ toMs }) => toMs > restartMs)) return
  if (!world.active.some(votes)) return
  const holds = database.bytes <= 1.5 * LARGE_BYTES + BYTES_OF_CALL * calls.length
  const cause = { what: 'the store', atMs: nowMs }
  world.checkThat('store stays small', 'overload', cause, holds, `has ${database.bytes} bytes`)
}

/** The periods in which the database or its writer may have been unavailable. A leave is none of them. */
export function troublesOf({ database, outages, runs, slackMs, stops }: World): readonly Period[] {
  const ofKills = runs
    .filter(({ isKilled, exitMs }) => isKilled && !stops.some(({ endMs }) => endMs === exitMs))
    .map(({ exitMs, isRefusing }) => ({
      fromMs: exitMs,
      toMs: exitMs + (isRefusing ? KILL_KNOWN_MS : SILENCE_KNOWN_MS),
    }))
  // Each side of a lasting partition has a writer, unless it consists of workers that have lost their gateways.
  const hasWorkers = runs.some(({ role }) => role === 'worker')
  const ofOutages = outages.flatMap(({ kind, fromMs, toMs, overMs }) =>
    ['partition', 'halves'].includes(kind) && !hasWorkers
      ? [
          { fromMs, toMs: Math.min(toMs, fromMs + SILENCE_KNOWN_MS) },
          { fromMs: toMs, toMs: overMs },
        ]
      : { fromMs, toMs: overMs },
  )
  return [...(database?.troubles ?? []), ...ofKills, ...ofOutages]
    .map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs + slackMs }))
    .sort((one, other) => one.fromMs - other.fromMs)
}

/** The end of the first stop of all members that this call must outlast. */
function restartAfter(world: World, troubles: readonly Period[], call?: Call<unknown>): number {
  if (call === undefined || call.error !== undefined) return NEVER
  // A virtual kill ends the waits of its process, whose results no real caller would get.
  if (call.run.isKilled && call.settledMs >= call.run.exitMs) return NEVER
  const isDisturbed = troubles.some(
    ({ fromMs, toMs }) => fromMs <= call.settledMs && toMs + RECOVERED_MS >= call.atMs,
  )
  const needsMs = isDisturbed ? STORED_MS + world.slackMs : 0
  let calmMs = call.settledMs
  for (const { fromMs, toMs } of troubles)
    if (isDisturbed && fromMs <= calmMs + needsMs) calmMs = Math.max(calmMs, toMs)
  const dueMs = calmMs + needsMs
  // A member that has ended before the trouble did may have been the only one on its side with the change.
  if (calmMs > call.settledMs && call.run.stopMs < dueMs) return NEVER
  const stop = world.stops.find(({ endMs }) => endMs >= call.settledMs)
  const isCutShort = stop !== undefined && stop.atMs < (stop.isClean ? call.settledMs : dueMs)
  return stop === undefined || isCutShort ? NEVER : stop.endMs
}
