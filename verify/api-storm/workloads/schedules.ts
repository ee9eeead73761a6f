// Checks scheduled jobs that a deployment cuts off. By default each finishes once, even if all members
// that saw it begin are gone. With `takeOver: false`, one member counts the loss.

import { runOnce } from 'hearsay/once'
import { pick } from '../plan.ts'
import { type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { isCalm, isUndisturbed } from './conditions.ts'
import { mayForget } from './council.ts'

const JOBS = 4
/** Jobs that end during the leave, soon after it, and after the whole deployment. */
const WORK_MS = [3000, 10_000, 40_000]
/** Planned times count from here. Those in the past of the real clock would count as late. */
const EPOCH_MS = Date.UTC(2200, 0)
/** The schedulers of the other members ring so much later, so that the leaving one gets the job. */
const LATER_MS = 300

interface JobRun {
  readonly run: Run
  readonly fromMs: number
  /** When it ended early, since its signal had aborted. */
  abortedMs: number
  finishedMs: number
}

interface Job {
  readonly name: string
  readonly takeOver: boolean
  readonly withSignal: boolean
  readonly workMs: number
  /** What the scheduler of each process calls. */
  readonly ticks: Map<Run, (context: object) => Promise<void>>
  readonly runs: JobRun[]
}

export const schedules: MakeWorkload = (world, random) => {
  const all = Array.from(
    { length: JOBS },
    (_, at): Job => ({
      name: `scheduled job ${at}`,
      takeOver: random.chance(0.6),
      withSignal: random.chance(0.3),
      workMs: pick(random, WORK_MS),
      ticks: new Map(),
      runs: [],
    }),
  )
  const unplanned = [...all]

  async function work(job: Job, run: Run, signal?: AbortSignal): Promise<void> {
    const one = { run, fromMs: world.nowMs, abortedMs: NEVER, finishedMs: NEVER }
    job.runs.push(one)
    await new Promise((resolve) => {
      if (signal?.aborted) resolve(undefined)
      signal?.addEventListener('abort', resolve)
      void world.sleep(run, job.workMs).then(resolve)
    })
    one[signal?.aborted ? 'abortedMs' : 'finishedMs'] = world.nowMs
  }

  function schedule(job: Job, run: Run): (context: object) => Promise<void> {
    const { name, takeOver, withSignal } = job
    const options = { takeOver: takeOver && undefined, onSkip: () => world.count('skipped run') }
    if (!withSignal) return runOnce(run.node, name, (_: object) => work(job, run), options)
    return runOnce(run.node, name, ({ signal }) => work(job, run, signal), {
      withSignal,
      ...options,
    })
  }

  function add(job: Job, run: Run): (context: object) => Promise<void> {
    const tick = schedule(job, run)
    job.ticks.set(run, tick)
    return tick
  }

  return {
    start(run) {
      for (const job of all) if (!unplanned.includes(job)) add(job, run)
    },
    act() {},
    beforeLeave(leaving) {
      const job = unplanned.shift()
      if (job === undefined) return
      // This is the argument of node-cron, which states the planned time.
      const date = new Date(EPOCH_MS + world.nowMs)
      // A newer process may get the job only after the planned time.
      const isMissed = random.chance(0.6)
      for (const run of world.active)
        void world.sleep(run, run === leaving ? 0 : LATER_MS).then(() => {
          const tick = add(job, run)
          if (!isMissed || run.startMs <= leaving.startMs) void tick({ date, triggeredAt: date })
        })
    },
    check() {
      const begun = all.filter(({ runs }) => runs.length > 0)
      for (const job of begun) checkJob(world, job)
      checkLosses(world, begun)
    },
  }
}

function checkJob(world: World, { name, runs, takeOver, workMs }: Job): void {
  const fromMs = runs[0]?.fromMs ?? 0
  // These runs go on after the signal of a leave, so an outage may take their keys.
  if (!isUndisturbed(world, fromMs, world.nowMs)) return
  if (runs.some(({ run }) => mayForget(world, run, fromMs))) return
  const moment = { what: `${name} with takeOver ${takeOver}`, atMs: fromMs }
  const text = `runs on ${runs.map(({ run, fromMs }) => `${run.id} at ${Math.round(fromMs)} ms`).join(', ')} for ${workMs} ms`
  // A process that is killed just as it finishes cannot report that.
  const isOnce = runs.slice(1).every((next, at) => {
    const { abortedMs, finishedMs, run } = runs[at] as JobRun
    return (
      takeOver &&
      Math.min(abortedMs, run.exitMs) <= next.fromMs &&
      (finishedMs === NEVER || run.isKilled)
    )
  })
  world.checkThat('scheduled run happens once', 'duplicates', moment, isOnce, text)
  if (!takeOver || runs[0]?.finishedMs !== NEVER) return
  const isDone = runs.some(
    ({ abortedMs, finishedMs, run }) =>
      finishedMs < NEVER || (run.exitMs === NEVER && abortedMs === NEVER),
  )
  world.checkThat(
    'cut-off run is repeated',
    'delivery',
    moment,
    isDone,
    `never finishes; it ${text}`,
  )
}

function checkLosses(world: World, begun: readonly Job[]): void {
  const atMs = Math.min(...begun.map(({ runs }) => runs[0]?.fromMs ?? NEVER))
  if (atMs === NEVER || !isCalm(world, atMs, world.nowMs)) return
  const lost = begun.filter(
    ({ runs, takeOver }) => !takeOver && runs.every(({ finishedMs }) => finishedMs === NEVER),
  )
  const counted = world.runs.reduce(
    (sum, { node }) => sum + (node.metrics().jobs_lost_total ?? 0),
    0,
  )
  const text = `loses [${lost.map(({ name }) => name)}], and the members count ${counted}`
  const moment = { what: 'the deployment', atMs }
  world.checkThat('lost runs are counted', 'delivery', moment, counted === lost.length, text)
}
