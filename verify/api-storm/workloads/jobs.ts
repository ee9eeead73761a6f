// Checks the rows of `once` and `claim`. Several members ask for each new key, and others ask for it later.

import { pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, votes, type World } from '../world.ts'
import { isConnected, RECORD_MS, stopsIn } from './conditions.ts'
import {
  type Hold,
  hasCouncil,
  mustExclude,
  quorumsOf,
  seatsMinAt,
  unaccountedIn,
} from './council.ts'
import { Executions } from './executions.ts'

const TTL_MS = 3_600_000
const WAIT_MS = 20_000

interface Job {
  readonly executions: Executions
  /** Undefined for a claim. */
  readonly workMs: number | undefined
  readonly leaseMs: number | undefined
  readonly throwsAtFirst: boolean
  /** The calls that left it to another member, with the name that they got. */
  readonly refusals: {
    readonly run: Run
    readonly atMs: number
    readonly by?: string | undefined
  }[]
  readonly calls: Call<unknown>[]
  /** The run or claim that has succeeded, so that the key must stay taken. */
  done: Hold | undefined
}

export const jobs: MakeWorkload = (world, random) => {
  const all: Job[] = []
  const ask = (job: Job, run: Run) => {
    const wait = random.chance(0.2)
    const hold = job.executions.all[0] ?? job.done
    if (hold !== undefined && mustExclude(world, job.executions.quorum, hold))
      world.judge('job does not run again')
    job.calls.push(
      job.workMs === undefined
        ? world.call(run, 'claim', () => claim(world, job, run))
        : world.call(run, 'once', () => once(world, job, run, wait)),
    )
  }
  return {
    start() {},
    act(run) {
      const repeats = world.recoveredMs === NEVER ? 1 : 6
      for (let i = 0; i < repeats && all.length > 0; i++) ask(pick(random, all), run)
      if (random.chance(0.5)) return
      const quorum = pick(random, quorumsOf(world))
      const workMs = pick(random, [undefined, undefined, 0, 300, 12_000])
      const leaseMs = pick(random, [5000, undefined])
      const job: Job = {
        executions: new Executions(
          world,
          `job ${all.length}`,
          quorum,
          workMs === undefined ? undefined : leaseMs,
        ),
        workMs,
        leaseMs,
        throwsAtFirst: random.chance(0.2),
        refusals: [],
        calls: [],
        done: undefined,
      }
      all.push(job)
      for (const asker of new Set([run, pick(random, world.callers)])) ask(job, asker)
    },
    check() {
      for (const job of all) checkHasRun(world, job)
      for (const job of all) checkRefusals(world, job)
    },
  }
}

async function claim(world: World, job: Job, run: Run): Promise<void> {
  const { key, quorum } = job.executions
  if (!(await run.node.claim(key, { quorum, ttlMs: TTL_MS, timeoutMs: WAIT_MS })))
    return void job.refusals.push({ run, atMs: world.nowMs })
  checkNotDone(job, run)
  job.done = { run, fromMs: world.nowMs, untilMs: world.nowMs }
}

async function once(world: World, job: Job, run: Run, wait: boolean): Promise<void> {
  const { executions, leaseMs, workMs = 0 } = job
  const { all, key, quorum } = executions
  const { ran, by } = await run.node.once(
    key,
    (grant) => {
      job.done = all.findLast((one) => one.isFinished && mustBeRecorded(world, executions, one))
      checkNotDone(job, run)
      return executions.execute(
        run,
        grant,
        workMs,
        job.throwsAtFirst && all.length === 0 ? 'throws' : undefined,
      )
    },
    { quorum, leaseMs, wait, ttlMs: TTL_MS, timeoutMs: WAIT_MS },
  )
  if (!ran) job.refusals.push({ run, atMs: world.nowMs, by })
  if (wait) world.judge('call waits for a run that succeeded')
  if (!wait || all.some(({ isFinished }) => isFinished)) return
  world.violations.push({
    rule: 'order',
    what: `${run.id} stops waiting before ${key} has finished`,
  })
}

/** The end of a run must reach a quorum of the seats before its process or its lease ends. */
function mustBeRecorded(world: World, { leaseMs }: Executions, hold: Hold): boolean {
  const { run, fromMs, untilMs } = hold
  const recordedMs = untilMs + RECORD_MS
  if (run.isKilled && run.stopMs < recordedMs) return false
  if (!hasCouncil(world, untilMs, recordedMs)) return false
  const outages = world.outagesIn(untilMs, recordedMs)
  const [first] = outages
  if (first === undefined) return true
  const silent = new Set([
    ...unaccountedIn(world, untilMs, recordedMs),
    ...stopsIn(world, first.fromMs, recordedMs),
    ...world.runs.filter(
      (one) => votes(one) && world.outagesIn(untilMs, recordedMs, run, one).length > 0,
    ),
  ])
  if (2 * silent.size < seatsMinAt(world, first.fromMs)) return true
  const renewedMs = Math.max(fromMs, first.fromMs - leaseMs / 3)
  const freeMs = Math.min(renewedMs + leaseMs - world.slackMs, run.stopMs)
  return outages.every(({ overMs }) => overMs < freeMs)
}

function checkNotDone({ done, executions }: Job, run: Run): void {
  if (done !== undefined) executions.checkExcluded(done, `is taken again by ${run.id}`)
}

/** Holds under all faults, unless the winner is killed before its first step, or its claim is in doubt. */
function checkRefusals(world: World, { calls, done, executions, refusals, workMs }: Job): void {
  for (const { run, atMs, by } of refusals) {
    const isWinner = (one: { readonly run: Run }) => workMs === undefined || one.run.name === by
    const wasKilled = calls.some(
      (call) => isWinner(call) && call.run.isKilled && call.settledMs >= call.run.stopMs,
    )
    const isInDoubt =
      workMs === undefined && calls.some((call) => mayBeUnrevoked(world, call, atMs))
    if (wasKilled || isInDoubt) continue
    world.judge('call gives up only for a run that began')
    if (workMs === undefined ? done !== undefined : executions.all.some(isWinner)) continue
    const what = `${run.id} leaves ${executions.key} to ${by ?? 'another member'}, which never ran it`
    world.violations.push({ rule: 'delivery', what })
  }
}

/** A claim that loses its quorum after its vote rejects. Other calls may find the key taken until it has told the seats. */
function mayBeUnrevoked(world: World, call: Call<unknown>, refusedMs: number): boolean {
  const { atMs, error, run, settledMs } = call
  if (error === undefined || atMs > refusedMs) return false
  let toldMs = settledMs + RECORD_MS + world.slackMs
  for (const { fromMs, overMs } of world.outages)
    if (fromMs <= toldMs) toldMs = Math.max(toldMs, overMs + RECORD_MS)
  // It tells only its own council.
  const hasSplit = world.splits.allWithin(atMs, toldMs).length > 0
  if (hasSplit && world.plan.splitBrain === 'allow') return true
  const isCut = !isConnected(world, atMs, toldMs) || !hasCouncil(world, atMs, toldMs)
  return isCut && (refusedMs <= toldMs || run.stopMs <= toldMs || !hasCouncil(world, atMs, toldMs))
}

/** Some member takes each key, unless a fault met the calls. */
function checkHasRun(world: World, { calls, done, executions }: Job): void {
  const [first] = calls
  if (first === undefined) return
  const untilMs = first.atMs + WAIT_MS
  const stops = stopsIn(world, first.atMs, untilMs)
  const hasCallers = calls.every(
    ({ run }) => !stops.includes(run) && run.readyMs < first.atMs + RECORD_MS,
  )
  const hasVoters =
    executions.hadQuorum(first.atMs, untilMs) ||
    (first.atMs >= world.recoveredMs && executions.hasQuorum)
  if (hasCallers && hasVoters && isConnected(world, first.atMs, untilMs)) {
    world.judge('job runs')
    if (done === undefined && executions.all.length === 0)
      world.report('delivery', first, `leaves ${executions.key} to nobody`)
  }
}
