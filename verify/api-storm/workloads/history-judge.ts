// Compares one answer of `jobHistory` with what really happened. Its excuses are the limits that
// `docs/guarantees/jobs.md` names.
//
// Each run that an answer shows must be real, under any fault. Outside outages the answer must also be
// current: it has each run and each end that the runner had time to report.

import type { JobHistory, JobRun } from 'hearsay/once'
import { isShort } from '../outages.ts'
import { type Call, NEVER, ORIGIN_MS, type Run, votes, type World } from '../world.ts'
import { RECORD_MS } from './conditions.ts'
import { endsInSilence, hasCouncil, leaseWaitMs, mayLoseHistory } from './council.ts'
import { ghostsIn } from './detection.ts'

type Result = JobRun['result']

export interface RealRun {
  readonly run: Run
  readonly plannedMs: number
  readonly startMs: number
  endMs: number
  result?: Exclude<Result, 'started' | 'lost'>
}

/** What has happened to one job. */
export interface Truth {
  readonly name: string
  readonly takeOver: boolean
  readonly runs: readonly RealRun[]
  readonly ticks: readonly {
    readonly run: Run
    readonly plannedMs: number
    readonly atMs: number
  }[]
}

type Tick = Truth['ticks'][number]

export interface Read {
  readonly call: Call<JobHistory | undefined>
  readonly clockOffsetMs: number
  /** The members that the reader held failed when it asked. */
  readonly failed: readonly string[]
}

export const ERROR_CODE = 'E_STORM'
/** A killed run shows as lost after this time at the latest. */
const SILENCE_MS = 240_000
const KEPT_RUNS = 10
const COPIES = 3
const LEASE_MS = 30_000
/** Closer starts count in the order of their planned times. */
const ORDER_MS = 2000

const RESULTS_BY_FIELD = {
  last: ['started', 'succeeded', 'failed', 'interrupted', 'lost'],
  lastSuccess: ['succeeded'],
  lastFailure: ['failed', 'interrupted', 'lost'],
} as const satisfies Record<string, readonly Result[]>

type Field = keyof typeof RESULTS_BY_FIELD

export function judgeRead(world: World, job: Truth, read: Read): void {
  const { run, atMs, settledMs, error } = read.call
  if (settledMs === NEVER || run.stopMs <= settledMs) return
  // Members that have lost most seats in silence cannot tell that from a partition.
  const isTimeout = Reflect.get(error ?? {}, 'code') === 'HEARSAY_TIMEOUT'
  const mayBeCutOff = isTimeout && !hasCouncil(world, atMs, settledMs)
  if (
    !mayBeCutOff &&
    world.isHealthy(atMs, settledMs) &&
    ghostsIn(world, atMs, settledMs).length === 0
  )
    world.checkThat('history is read', 'delivery', read.call, !error, `rejects with ${error}`)
  if (error !== undefined) return
  const answer = new Answer(world, job, read)
  for (const field of Object.keys(RESULTS_BY_FIELD) as Field[]) answer.judge(field)
}

class Answer {
  readonly #world: World
  readonly #job: Truth
  readonly #read: Read
  /** The runs that had begun when the answer came. */
  readonly #runs: readonly RealRun[]
  readonly #reportMs: number

  constructor(world: World, job: Truth, read: Read) {
    this.#world = world
    this.#job = job
    this.#read = read
    this.#runs = job.runs.filter(({ startMs }) => startMs <= read.call.settledMs)
    this.#reportMs = RECORD_MS + world.slackMs
  }

  judge(field: Field): void {
    const { call } = this.#read
    const shown = call.value?.[field]
    const real = shown && this.#realRunOf(shown)
    const says = `shows ${textOf(shown)} as ${field} of ${this.#job.name}`
    if (shown !== undefined) {
      const mayNotHaveBegun = this.#mayBeLostBeforeStart(shown)
      const isTrue = real !== undefined || mayNotHaveBegun
      const text = `${says}; its runs are ${this.#runs.map(storyOf).join(', ')}`
      this.#world.checkThat('history shows a real run', 'history', call, isTrue, text)
      if (real === undefined || mayNotHaveBegun) return
      this.#judgeDetails(shown, real, says)
    }
    const wanted: readonly Result[] = RESULTS_BY_FIELD[field]
    const due = this.#runs.filter(
      (one) =>
        this.#mustKnow(one.run, one.startMs) &&
        this.#resultsOf(one).every((result) => wanted.includes(result)),
    )
    if (due.length === 0) return
    const { delayMs } = this.#world.plan
    const missed = due.findLast((one) => real === undefined || isLater(one, real, delayMs))
    const text = `${says}${real ? ` (${storyOf(real)})` : ''}, and misses ${missed && storyOf(missed)}`
    this.#world.checkThat('history shows the latest run', 'history', call, !missed, text)
    this.#countSituations(due.at(-1) as RealRun)
  }

  /** A member may run one planned time twice, and the later run is the better match. */
  #realRunOf({ member, plannedMs, result }: JobRun): RealRun | undefined {
    return this.#runs.findLast(
      (one) =>
        one.run.name === member &&
        one.plannedMs === plannedMs &&
        this.#resultsOf(one).includes(result),
    )
  }

  /** The start of a lost run may be an estimate. An outage delays a record, which makes its start seem later. */
  #judgeDetails(shown: JobRun, real: RealRun, says: string): void {
    const { call, clockOffsetMs } = this.#read
    const twins = this.#runs.filter(
      (one) => one.run.name === shown.member && one.plannedMs === shown.plannedMs,
    )
    if (shown.result === 'lost' || twins.length > 1) return
    const lateMs = shown.startMs - ORIGIN_MS - clockOffsetMs - real.startMs
    const isOnTime =
      Math.abs(lateMs) <= this.#reportMs ||
      !this.#world.isHealthy(real.startMs, call.settledMs) ||
      clockOffsetMs !== call.run.clockOffsetMs
    const hasDuration =
      shown.result === 'started' ||
      Math.abs((shown.durationMs ?? NEVER) - (real.endMs - real.startMs)) <= 1 + real.run.turnMs
    const hasType = shown.errorType === (shown.result === 'failed' ? ERROR_CODE : undefined)
    const text = `${says} with ${JSON.stringify(shown)}, for ${storyOf(real)}`
    const holds = isOnTime && hasDuration && hasType
    this.#world.checkThat('history has the times and the error', 'history', call, holds, text)
  }

  /** All that the answer may say about a run. */
  #resultsOf(real: RealRun): readonly Result[] {
    const { settledMs } = this.#read.call
    const { run, endMs, result } = real
    const ended = result !== undefined && endMs <= settledMs ? [result] : []
    // A run that has lost its key and then outlasts `leave()` cannot report its end.
    const isMute = run.stopMs < endMs && this.#maySeemSilent(real.startMs, run.stopMs)
    if (ended.length > 0 && !isMute && this.#mustKnow(run, endMs))
      return this.#mayStayLost(real) ? [...ended, 'lost'] : ended
    // A member can get the key before the report of the interruption, which then corrects the loss.
    const mayBeLost =
      run.exitMs <= settledMs ||
      ended[0] === 'interrupted' ||
      hasJumped(run, real.startMs, Math.min(endMs, settledMs)) ||
      !hasCouncil(this.#world, real.startMs, Math.min(endMs, settledMs)) ||
      this.#maySeemSilent(real.startMs, endMs)
    return [
      ...ended,
      ...(mayBeLost ? (['lost'] as const) : []),
      ...(this.#mustSeeExit(real) ? [] : (['started'] as const)),
    ]
  }

  /** Whether the runner had time to report what happened at `eventMs`, and the members have kept that. */
  #mustKnow({ stopMs, exitMs }: Run, eventMs: number): boolean {
    const world = this.#world
    const { atMs, settledMs } = this.#read.call
    const overMs = world.outages.map((one) => one.overMs).filter((ms) => ms > eventMs)
    const couldReport = [eventMs, ...overMs].some((fromMs) => {
      const toMs = fromMs + this.#reportMs
      // A node that has left does not join again after an outage.
      const isMember = fromMs === eventMs ? world.isHealthy(stopMs, toMs) : stopMs > toMs
      return isMember && toMs <= Math.min(exitMs, atMs) && world.isHealthy(fromMs + 1, toMs)
    })
    return (
      couldReport && world.isHealthy(atMs, settledMs) && !mayLoseRecord(world, eventMs, settledMs)
    )
  }

  /** A killed run shows as lost when its member has failed or its key is free, and after four minutes at the latest. */
  #mustSeeExit({ run, plannedMs }: RealRun): boolean {
    const world = this.#world
    const { atMs, settledMs } = this.#read.call
    if (run.exitMs > atMs || !world.isHealthy(atMs, settledMs)) return false
    const hasSuccessor = world.runs.some(
      (one) => one.name === run.name && one.startMs >= run.exitMs && one.startMs <= settledMs,
    )
    // Without the council, a member cannot tell lost hosts from a partition, behind which the run may have ended.
    if (endsInSilence(world, run) && !hasCouncil(world, run.exitMs, settledMs)) return false
    // The council is also missing while a roll call waits for the leases of killed workers.
    const waitMs = leaseWaitMs(world, run.stopMs)
    if (waitMs > 0 && atMs <= run.stopMs + waitMs + this.#reportMs) return false
    if (this.#read.failed.includes(run.name) && !hasSuccessor) return true
    const freeMs = run.exitMs + LEASE_MS + 2 * this.#reportMs
    const isAwaited = this.#job.ticks.some(
      (tick) => tick.plannedMs === plannedMs && tick.atMs < run.exitMs && tick.run.stopMs > atMs,
    )
    const sinceMs = plannedStartOf(this.#job, plannedMs)
    const isFree = freeMs <= atMs && hasCouncil(world, sinceMs, atMs)
    if (isAwaited && isFree && world.isHealthy(sinceMs, atMs))
      return !mayLoseRecord(world, sinceMs, atMs)
    return run.exitMs + SILENCE_MS + this.#reportMs <= atMs
  }

  /** The report of an end corrects a loss, unless ten later runs have replaced it. A run that is cut off may show either way. */
  #mayStayLost(real: RealRun): boolean {
    const later = this.#runs.filter((one) => one !== real && one.plannedMs >= real.plannedMs)
    const mayStay = later.length >= KEPT_RUNS || real.result === 'interrupted'
    return mayStay && this.#maySeemSilent(real.startMs, real.endMs)
  }

  #maySeemSilent(fromMs: number, endMs: number): boolean {
    const toMs = Math.min(endMs + this.#reportMs, this.#read.call.settledMs)
    return this.#world.outagesIn(fromMs, toMs).some((outage) => !isShort(outage))
  }

  /** A process can end or fall silent after it has won a run, and before the first line of the job. */
  #mayBeLostBeforeStart({ member, plannedMs, result }: JobRun): boolean {
    if (result !== 'lost') return false
    const { settledMs } = this.#read.call
    // A history cannot tell apart two processes with one name, of which only one has begun the run.
    const namesakes = this.#world.runs.filter(({ name }) => name === member)
    const idle = namesakes.filter(
      (run) => !this.#runs.some((one) => one.run === run && one.plannedMs === plannedMs),
    )
    const sinceMs = plannedStartOf(this.#job, plannedMs)
    const ticks = this.#job.ticks.filter((tick) => tick.plannedMs === plannedMs)
    // With `takeOver` it may have won the run as a repeat, at any later time.
    const mayHaveWon = (run: Run) =>
      this.#job.takeOver
        ? run.stopMs <= settledMs && run.exitMs >= sinceMs
        : ticks.some((tick) => tick.run === run && run.stopMs <= tick.atMs + this.#reportMs)
    const meetsJump = ({ run, atMs }: Tick) =>
      run.name === member && hasJumped(run, atMs, atMs + this.#reportMs)
    if (idle.some(mayHaveWon) || ticks.some(meetsJump)) return true
    const hasBegun = idle.length < namesakes.length
    return !hasBegun && this.#maySeemSilent(sinceMs, this.#job.takeOver ? NEVER : sinceMs)
  }

  /** Counts the cases that a sweep must contain. */
  #countSituations(real: RealRun): void {
    const world = this.#world
    const [result, ...others] = this.#resultsOf(real)
    if (others.length > 0) return
    if (result === 'lost') world.judge('history shows a killed run as lost')
    if (result === 'interrupted') world.judge('history shows an interrupted run')
    if (real.run.clockOffsetMs !== 0) world.judge('history shows a run with a wrong clock')
    for (const { kind } of world.outagesIn(real.startMs, real.endMs)) {
      if (kind === 'partition') world.judge('history is right after a partition')
      if (kind === 'pause') world.judge('history is right after a pause')
    }
  }
}

/** A side of a partition may have all copies. If all its members stop before they meet the others, none can pass them on. */
function mayLoseRecord(world: World, fromMs: number, toMs: number): boolean {
  const hasLostSide = world.outagesIn(fromMs, toMs).some((outage) => {
    const met = world.runs.filter(
      (run) => votes(run) && run.startMs < outage.toMs && run.stopMs > outage.fromMs,
    )
    return met.some(({ name }) => {
      const side = met.filter((run) => !outage.separates(name, run.name))
      return side.length >= COPIES && side.every(({ stopMs }) => stopMs <= outage.overMs)
    })
  })
  return hasLostSide || mayLoseHistory(world, fromMs, toMs)
}

function hasJumped({ jumpsMs }: Run, fromMs: number, toMs: number): boolean {
  return jumpsMs.some((atMs) => atMs >= fromMs && atMs <= toMs)
}

function plannedStartOf({ ticks }: Truth, plannedMs: number): number {
  return ticks.find((tick) => tick.plannedMs === plannedMs)?.atMs ?? NEVER
}

/** A start travels as an age, so its way to the seats and on to the reader makes it seem later. */
function isLater(one: RealRun, other: RealRun, delayMs: number): boolean {
  const byStartMs = one.startMs - other.startMs
  return byStartMs > 0 && (byStartMs > ORDER_MS + 4 * delayMs || one.plannedMs > other.plannedMs)
}

const timeOf = (plannedMs: number) => new Date(plannedMs).toISOString().slice(11, 19)

function textOf(shown: JobRun | undefined): string {
  return shown ? `${timeOf(shown.plannedMs)} ${shown.result} on ${shown.member}` : 'no run'
}

function storyOf({ run, plannedMs, startMs, endMs, result }: RealRun): string {
  const end = result ? `${result} at ${Math.round(endMs)}` : 'no end'
  const exit = run.exitMs < NEVER ? `, exit at ${Math.round(run.exitMs)}` : ''
  return `[${timeOf(plannedMs)} on ${run.id}: start at ${Math.round(startMs)}, ${end}${exit}]`
}
