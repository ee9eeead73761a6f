// Records the executions of one job, singleton or lock, and checks that they do not overlap, and that their tokens grow.

import type { OnceRun } from 'hearsay'
import { NEVER, type Run, votes, type World } from '../world.ts'
import {
  type Hold,
  hasCouncil,
  maySplit,
  minimumOf,
  mustBeOutgrown,
  mustExclude,
  type Quorum,
} from './council.ts'

const DEFAULT_LEASE_MS = 30_000

interface Execution extends Hold {
  readonly signal: AbortSignal
  readonly token: number
  untilMs: number
  isFinished: boolean
}

export class Executions {
  readonly all: Execution[] = []
  readonly key: string
  readonly quorum: Quorum
  readonly leaseMs: number
  readonly #world: World

  constructor(world: World, name: string, quorum: Quorum, leaseMs = DEFAULT_LEASE_MS) {
    this.#world = world
    this.key = `${name} with quorum ${quorum}`
    this.quorum = quorum
    this.leaseMs = leaseMs
  }

  /** Reads the signals as a paused process would on waking. A run that goes on during a leave still has its key. */
  get running(): readonly Execution[] {
    return this.all.filter(({ run, untilMs, signal }) => {
      const isLeaving =
        run.endMs === NEVER &&
        signal.reason?.code === 'HEARSAY_LEFT' &&
        this.#world.isHealthy(run.stopMs, this.#world.nowMs)
      return untilMs === NEVER && (!signal.aborted || isLeaving)
    })
  }

  /** Works for this time, or until the signal aborts. */
  async execute(
    run: Run,
    { signal, token }: OnceRun,
    workMs: number,
    habit?: 'throws' | 'ignores its signal',
  ): Promise<void> {
    const world = this.#world
    for (const other of signal.aborted ? [] : this.running)
      this.checkExcluded(other, `runs on ${run.id} beside ${other.run.id}`)
    const execution = { run, signal, token, fromMs: world.nowMs, untilMs: NEVER, isFinished: false }
    // A process that was paused may begin a run whose lease has ended.
    if (!signal.aborted) this.#checkToken(execution)
    this.all.push(execution)
    await new Promise((resolve) => {
      if (habit === 'ignores its signal') void run.node.closed.then(resolve)
      else if (signal.aborted) resolve(undefined)
      else signal.addEventListener('abort', resolve)
      if (workMs < NEVER) void world.sleep(run, workMs).then(resolve)
    })
    if (run.pausedUntilMs >= world.nowMs) await world.sleep(run, 0)
    execution.untilMs = world.nowMs
    if (habit === 'throws') throw Object.assign(new Error('the job fails'), { code: 'JOB' })
    execution.isFinished = !signal.aborted
    world.count(execution.isFinished ? 'run finished' : 'run aborted')
  }

  /** Reports a second run, unless the guarantees allow it. */
  checkExcluded(hold: Hold, text: string): void {
    const world = this.#world
    if (mustExclude(world, this.quorum, hold)) {
      const what = `${this.key}, taken at ${Math.round(hold.fromMs)} ms, ${text} at ${Math.round(world.nowMs)} ms`
      const violation = { rule: 'duplicates', what } as const
      world.violations.push(violation)
      // A busy member acts on a verdict one turn before its event shows the split.
      world.cluster.after(Math.max(0, ...(world.plan.turnsMs ?? [])) + 1, () => {
        if (maySplit(world, this.quorum, hold.fromMs, world.nowMs))
          world.violations.splice(world.violations.indexOf(violation), 1)
      })
    } else world.count(`allowed second run, splitBrain: ${world.plan.splitBrain ?? 'default'}`)
  }

  #checkToken({ run, token, fromMs }: Execution): void {
    const world = this.#world
    const earlier = this.all.findLast((one) => one.token >= token) ?? this.all.at(-1)
    if (earlier === undefined || !mustBeOutgrown(world, this.quorum, earlier)) return
    const isSkewed = earlier.run.clockOffsetMs > run.clockOffsetMs
    world.checkThat(
      isSkewed ? 'token grows against the clock' : 'token grows',
      'order',
      { what: `${this.key} on ${run.id}`, atMs: fromMs },
      earlier.token < token,
      `has the token ${token} after ${earlier.token} of ${earlier.run.id} at ${Math.round(earlier.fromMs)} ms`,
    )
  }

  /** Whether the council could decide throughout this period, with enough voters even if all earlier ones still count. */
  hadQuorum(fromMs: number, toMs: number): boolean {
    const world = this.#world
    const voters = world.runs.filter((run) => votes(run) && run.startMs < toMs)
    const steady = voters.filter(({ readyMs, stopMs }) => readyMs < fromMs && stopMs > toMs)
    return (
      steady.length >= minimumOf(world, this.quorum, voters.length) &&
      hasCouncil(world, fromMs, toMs)
    )
  }

  /** Whether enough members are left for the option `quorum`, even if all killed ones still count. */
  get hasQuorum(): boolean {
    const { active, runs } = this.#world
    const names = new Set(runs.filter(votes).map(({ name }) => name))
    return active.filter(votes).length >= minimumOf(this.#world, this.quorum, names.size)
  }
}
