// Runs jobs on a steady schedule, and checks the planned times at which no member could start them.
// The latest of those takes place once, and each other one is in a log. A job has one worker at a time, or all services.

import { runOnce, type ScheduledRun } from 'hearsay/once'
import { pick } from '../plan.ts'
import {
  causeOf,
  type MakeWorkload,
  NEVER,
  ORIGIN_MS,
  type Run,
  serves,
  type World,
} from '../world.ts'
import { RECORD_MS } from './conditions.ts'
import { hasCouncil, mayLoseHistory, maySplit } from './council.ts'

const JOBS = 8
/** The scheduler leaves out a tick that is later, as node-cron does. */
const LATE_MS = 1000
/** A process needs this long to make up a run: it reads the record, and passes one turn. */
const MAKE_UP_MS = 10_000
const KEY_MS = 300_000
const SHORT_WINDOW_MS = 15_000

interface Start {
  readonly run: Run
  /** All times count from the start of the cluster. */
  readonly plannedMs: number
  readonly atMs: number
}

interface Job {
  readonly name: string
  readonly everyMs: number
  readonly options: { readonly takeOver?: boolean; readonly makeUpWithinMs?: number }
  readonly hasOneWorker: boolean
  readonly workers: Run[]
  readonly ticks: Start[]
  readonly starts: Start[]
  /** The planned times of the ticks that came too late to know whether their runs had begun. The default `onSkip` logs them. */
  readonly tooLate: number[]
}

export const missedRuns: MakeWorkload = (world, random) => {
  const jobs = Array.from(
    { length: JOBS },
    (_, at): Job => ({
      name: `steady job ${at}`,
      everyMs: pick(random, [5000, 12_000]),
      options: pick(random, [{}, {}, { takeOver: false }, { makeUpWithinMs: SHORT_WINDOW_MS }]),
      hasOneWorker: at > 0,
      workers: [],
      ticks: [],
      starts: [],
      tooLate: [],
    }),
  )
  const offer = (run: Run) => {
    for (const job of jobs) {
      const { hasOneWorker, workers } = job
      const hasWorker = workers.some(({ stopMs }) => stopMs === NEVER)
      const takes = hasOneWorker ? !hasWorker && random.chance(0.3) : !workers.includes(run)
      if (takes && serves(run)) void schedule(world, job, run)
    }
  }
  return {
    start: offer,
    act: offer,
    check() {
      for (const job of jobs) {
        for (const start of job.starts) checkStart(world, job, start)
        const firstMs = job.starts[0]?.plannedMs ?? NEVER
        for (let plannedMs = firstMs; plannedMs < world.nowMs; plannedMs += job.everyMs)
          checkPlannedTime(world, job, plannedMs)
      }
    },
  }
}

async function schedule(world: World, job: Job, run: Run): Promise<void> {
  const after = (ms: number) => (Math.floor(ms / job.everyMs) + 1) * job.everyMs
  const start = ({ date }: ScheduledRun) =>
    job.starts.push({ run, plannedMs: Number(date) - ORIGIN_MS, atMs: world.nowMs })
  let tooLateMs = NEVER
  const onSkip = (error: Error) => {
    if (causeOf(error) === 'busy') tooLateMs = world.nowMs
  }
  const ring = runOnce(run.node, job.name, start, { withSignal: true, onSkip, ...job.options })
  const getNextMatch = (date: Date) => new Date(ORIGIN_MS + after(Number(date) - ORIGIN_MS))
  const task = { timezone: 'UTC', timeMatcher: { getNextMatch } }
  const ownMs = () => world.nowMs + run.clockOffsetMs
  job.workers.push(run)
  for (let plannedMs = after(ownMs()); ; plannedMs = after(Math.max(plannedMs, ownMs()))) {
    while (ownMs() < plannedMs) await world.sleep(run, Math.ceil(plannedMs - ownMs()))
    if (run.stopMs < NEVER) return
    if (ownMs() > plannedMs + LATE_MS) continue
    job.ticks.push({ run, plannedMs, atMs: world.nowMs })
    // This is the argument of node-cron, which states the planned time and the schedule.
    const date = new Date(ORIGIN_MS + plannedMs)
    void ring({ date, triggeredAt: date, task }).then(() => {
      if (tooLateMs === world.nowMs) job.tooLate.push(Number(date) - ORIGIN_MS)
    })
  }
}

/** A run without any tick is made up: only after the job's first tick, and only as its options allow. */
function checkStart(world: World, job: Job, start: Start): void {
  const { run, plannedMs, atMs } = start
  const { takeOver = true, makeUpWithinMs = NEVER } = job.options
  const moment = { what: `${job.name} for ${plannedMs} ms on ${run.id}`, atMs }
  const first = job.starts.find((one) => one.plannedMs === plannedMs) as Start
  // Clocks that are over five minutes apart can give one planned time two runs.
  const isApart = Math.abs(first.run.clockOffsetMs - run.clockOffsetMs) > KEY_MS
  if (first !== start && !isApart && mustRemember(world, first, atMs))
    world.report('duplicates', moment, `has run on ${first.run.id} at ${Math.round(first.atMs)} ms`)
  if (job.ticks.some((tick) => tick.plannedMs === plannedMs)) return
  // A start that was counted in time may be cut off, and its repeat has no time limit.
  const mayBeRepeat = world.runs.some(({ stopMs }) => stopMs >= plannedMs && stopMs <= atMs)
  const isInTime =
    atMs + run.clockOffsetMs <= plannedMs + makeUpWithinMs + RECORD_MS + world.slackMs ||
    mayBeRepeat ||
    !world.isHealthy(plannedMs + makeUpWithinMs, atMs)
  // A process whose clock is behind stores times that the others have passed.
  const isFarBehind = world.runs.some(({ clockOffsetMs }) => clockOffsetMs < -KEY_MS)
  const isPlanned =
    plannedMs % job.everyMs === 0 &&
    (isFarBehind || job.ticks.some((tick) => tick.plannedMs < plannedMs))
  const text = `runs without a tick, with ${JSON.stringify(job.options)}`
  const holds = takeOver && isPlanned && isInTime
  world.checkThat('only a missed run is made up', 'duplicates', moment, holds, text)
}

function checkPlannedTime(world: World, job: Job, plannedMs: number): void {
  const before = job.starts.findLast((one) => one.plannedMs < plannedMs && one.atMs < plannedMs)
  const next = job.starts.find((one) => one.plannedMs > plannedMs && isPunctual(world, job, one))
  if (before === undefined || next === undefined) return
  if (!mustRemember(world, before, next.atMs + MAKE_UP_MS) || hasWrongClock(world)) return
  const hasRun = job.starts.some((one) => one.plannedMs === plannedMs)
  const hasTick = job.ticks.some((one) => one.plannedMs === plannedMs)
  if (hasTick && (hasRun || job.tooLate.includes(plannedMs))) return
  const moment = { what: `${job.name} with ${JSON.stringify(job.options)}`, atMs: plannedMs }
  const time = new Date(ORIGIN_MS + plannedMs).toISOString()
  const isLogged = world.log.warnings.some(({ fields }) => {
    const { job: name, plannedFor } = fields as { job?: string; plannedFor?: string | string[] }
    return name === job.name && plannedFor?.includes(time)
  })
  const text = `neither runs nor is logged before the run of ${next.plannedMs} ms`
  world.checkThat('missed run is logged', 'delivery', moment, hasRun || isLogged, text)
  if (Object.keys(job.options).length === 0 && next.plannedMs === plannedMs + job.everyMs)
    world.checkThat('latest missed run is made up', 'delivery', moment, hasRun, 'never runs')
}

/** Whether a run began on time, and its process could then attend to earlier ones. */
function isPunctual(world: World, job: Job, { run, plannedMs, atMs }: Start): boolean {
  const untilMs = atMs + MAKE_UP_MS + world.slackMs
  return (
    job.ticks.some((tick) => tick.run === run && tick.plannedMs === plannedMs) &&
    atMs <= plannedMs + LATE_MS + world.slackMs &&
    untilMs < Math.min(run.stopMs, world.nowMs) &&
    world.isHealthy(atMs, untilMs) &&
    hasCouncil(world, atMs, untilMs)
  )
}

/** Whether the runner had time to report this run, and the voters have kept its record until `toMs`. */
function mustRemember(world: World, { run, atMs }: Start, toMs: number): boolean {
  const reportedMs = atMs + RECORD_MS + world.slackMs
  return (
    run.exitMs > reportedMs &&
    world.isHealthy(atMs, reportedMs) &&
    !mayLoseHistory(world, atMs, toMs) &&
    !maySplit(world, undefined, atMs, toMs)
  )
}

/** A clock that jumps ahead passes planned times, which the judge would place wrongly. */
const hasWrongClock = ({ runs }: World) => runs.some(({ clockOffsetMs }) => clockOffsetMs !== 0)
