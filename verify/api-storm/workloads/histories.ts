// Runs scheduled jobs with each option, notes what really happens to each run, and reads `jobHistory`
// on every member. `history-judge.ts` compares the two.

import { Random } from 'hearsay/core'
import { jobHistory, runOnce, type ScheduledRun } from 'hearsay/once'
import { drawPlan, type Fault, type FaultKind, type Plan, pick } from '../plan.ts'
import { type MakeWorkload, NEVER, type Run, serves, type World } from '../world.ts'
import { ERROR_CODE, judgeRead, type Read, type RealRun, type Truth } from './history-judge.ts'

const JOBS = 6
/** The longer runs outlast a lease, and renew their record. */
const LONG_WORK_MS = [12_000, 40_000, 90_000]
const WORK_MS = [0, 50, 3000, ...LONG_WORK_MS]
const BEFORE_FAULT_MS = 6000
/** Planned times count from here. Those in the past of the real clock would count as late. */
const EPOCH_MS = Date.UTC(2200, 0)
/** The other schedulers ring so much later, so that the member which a fault is about to strike gets the run. */
const LATER_MS = 300

/** These make a member miss news, or end a run early. They replace most faults of a usual plan. */
const OWN_FAULTS: readonly (readonly [FaultKind, readonly number[]])[] = [
  ['partition', [3000, 15_000, 60_000, 100_000]],
  ['partition', [15_000, 60_000]],
  ['pause', [1500, 5000, 20_000, 45_000]],
  ['clock', [0]],
  ['kill', [0, 3000, 50_000]],
  ['crash', [0, 3000, 50_000]],
  ['roll', [0, 4000, 10_000]],
  ['redeploy', [0, 1000, 10_000]],
]

interface Job extends Truth {
  readonly runs: RealRun[]
  readonly ticks: Truth['ticks'][number][]
  readonly withSignal: boolean
  readonly noOverlap: boolean
  /** A job has only a few ticks, from this time on, since later runs would hide a wrong record. */
  readonly fromMs: number
  ticksLeft: number
  readonly workByPlannedMs: Map<number, { readonly ms: number; readonly throws: boolean }>
  readonly ringByRun: Map<Run, (context: object) => Promise<void>>
}

/** A plan for two to six members, and for every tenth seed 18. Some rest beyond the four minutes in which a loss shows. */
export function drawHistoryPlan(seed: number, workloads: readonly string[]): Plan {
  const plan = drawPlan(seed + 0.7e9, workloads)
  const isWide = seed % 10 === 7
  let atMs = BEFORE_FAULT_MS
  const faults = plan.faults.slice(0, isWide ? 2 : 4).map((usual): Fault => {
    const random = new Random(usual.seed)
    const [kind, durationsMs] = pick(random, OWN_FAULTS)
    const isOwn = random.chance(0.6) && !(isWide && kind === 'roll')
    const fault = isOwn ? { ...usual, kind, forMs: pick(random, durationsMs) } : usual
    const startMs = atMs + random.below(15_000)
    atMs = startMs + pick(random, [0, fault.forMs, fault.forMs + 45_000])
    return { ...fault, atMs: startMs }
  })
  const random = new Random(seed)
  return {
    ...plan,
    seed,
    nodes: isWide ? 18 : 2 + random.below(5),
    hasTinyLimits: false,
    restMs: isWide ? 30_000 : pick(random, [20_000, 60_000, 100_000, 260_000]),
    rounds: isWide ? 8 : undefined,
    faults,
  }
}

export const histories: MakeWorkload = (world, random) => {
  const jobs = Array.from({ length: JOBS }, (_, at) => drawJob(world, random, `history ${at}`))
  const reads: [Job, Read][] = []
  const tickSome = (first: Run) => {
    for (const job of jobs)
      if (job.ticksLeft > 0 && job.fromMs <= world.nowMs && random.chance(0.4))
        tick(world, random, job, first)
  }
  // A fault strikes random members, so each of them gets a run that has begun by then.
  const tickAll = () => {
    const open = jobs.filter(({ ticksLeft }) => ticksLeft > 0)
    random.shuffle(open)
    for (const run of world.active.filter(serves)) {
      const job = open.pop()
      if (job !== undefined) tick(world, random, job, run, LONG_WORK_MS)
    }
  }
  return {
    includesAgents: true,
    start(run) {
      if (run === world.runs[0])
        for (const { atMs } of world.plan.faults)
          world.cluster.after(Math.max(0, atMs - BEFORE_FAULT_MS), tickAll)
      if (serves(run)) for (const job of jobs) schedule(world, job, run)
    },
    act(run) {
      const isRested = world.recoveredMs < NEVER
      if (!isRested) tickSome(run)
      else if (world.nowMs > world.recoveredMs) return
      for (const job of isRested ? jobs : [pick(random, jobs)])
        for (const reader of world.active) reads.push([job, read(world, job, reader)])
    },
    beforeLeave: tickSome,
    check() {
      for (const job of new Set(reads.map(([one]) => one)))
        for (const real of job.runs) if (isThrownLate(world, job, real)) real.result = 'interrupted'
      for (const [job, one] of reads) judgeRead(world, job, one)
    },
  }
}

function drawJob(world: World, random: Random, name: string): Job {
  const lastFaultMs = world.plan.faults.at(-1)?.atMs ?? 0
  return {
    name,
    takeOver: random.chance(0.5),
    withSignal: random.chance(0.5),
    noOverlap: random.chance(0.4),
    fromMs: random.below(lastFaultMs + 1),
    ticksLeft: 1 + random.below(6),
    workByPlannedMs: new Map(),
    ringByRun: new Map(),
    runs: [],
    ticks: [],
  }
}

function schedule(world: World, job: Job, run: Run): void {
  const { name, takeOver, withSignal, noOverlap } = job
  // The last two jobs rely on the default.
  const given = takeOver && /[45]$/.test(name) ? undefined : takeOver
  const options = {
    takeOver: given,
    withSignal,
    noOverlap,
    onSkip: () => world.count('skipped run'),
  }
  const start = (passed: Partial<ScheduledRun>) => work(world, job, run, passed)
  job.ringByRun.set(run, runOnce(run.node, name, start, options))
}

/** Each scheduler rings when its own clock shows the planned time, so the clock that is furthest ahead begins. */
function tick(world: World, random: Random, job: Job, first: Run, workMs = WORK_MS): void {
  const schedulers = [...job.ringByRun].filter(([run]) => run.stopMs === NEVER)
  const aheadMs = Math.max(...schedulers.map(([run]) => run.clockOffsetMs))
  const plannedMs = EPOCH_MS + Math.floor((world.nowMs + aheadMs) / 1000) * 1000
  if (schedulers.length === 0 || job.workByPlannedMs.has(plannedMs)) return
  job.ticksLeft--
  job.workByPlannedMs.set(plannedMs, { ms: pick(random, workMs), throws: random.chance(0.4) })
  // This is the argument of node-cron, which states the planned time.
  const context = { date: new Date(plannedMs), triggeredAt: new Date(plannedMs) }
  for (const [run, ring] of schedulers) {
    const inMs = aheadMs - run.clockOffsetMs + (run === first ? 0 : LATER_MS)
    void world.sleep(run, inMs).then(async () => {
      job.ticks.push({ run, plannedMs, atMs: world.nowMs })
      await ring(context).catch((error: Error) => {
        if (Reflect.get(error, 'code') !== ERROR_CODE)
          world.report('errors', { what: job.name, atMs: world.nowMs }, `throws ${error.stack}`)
      })
    })
  }
}

async function work(world: World, job: Job, run: Run, { date, signal }: Partial<ScheduledRun>) {
  const plannedMs = Number(date)
  const { ms = 0, throws = false } = job.workByPlannedMs.get(plannedMs) ?? {}
  const real: RealRun = { run, plannedMs, startMs: world.nowMs, endMs: NEVER }
  if (run.exitMs === NEVER) job.runs.push(real)
  if (ms > 0 && !signal?.aborted) {
    await new Promise((resolve) => {
      signal?.addEventListener('abort', resolve)
      void world.sleep(run, ms).then(resolve)
    })
  }
  // The simulator aborts the signals of a killed process, whose code would not go on.
  if (run.exitMs < NEVER) await new Promise(() => {})
  real.endMs = world.nowMs
  real.result = signal?.aborted ? 'interrupted' : throws ? 'failed' : 'succeeded'
  world.count(`scheduled run ${real.result}`)
  if (throws) throw Object.assign(new Error('the job fails'), { code: ERROR_CODE })
}

/** A job without a signal cannot see its abort. Its throw is an interruption after `leave()`, and where a fault may have ended its lease. */
function isThrownLate(world: World, job: Job, { run, result, endMs }: RealRun): boolean {
  if (result !== 'failed' || job.withSignal) return false
  if (run.stopMs <= endMs) return true
  const isLogged = world.log.warnings.some(
    ({ name, atMs, text, fields }) =>
      name === run.name &&
      atMs === endMs &&
      Reflect.get(fields, 'job') === job.name &&
      text.includes('counts as cut off'),
  )
  const hasLostLease = world.log.warnings.some(
    ({ name, atMs, text }) =>
      name === run.name && atMs <= endMs && text.startsWith('a job has lost its lease'),
  )
  return isLogged && hasLostLease
}

function read(world: World, job: Job, reader: Run): Read {
  const { node, clockOffsetMs } = reader
  const failed = node.members({ status: 'failed' }).map(({ name }) => name)
  const call = world.call(reader, 'jobHistory', () => jobHistory(node, job.name))
  return { call, clockOffsetMs, failed }
}
