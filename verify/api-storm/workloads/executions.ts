// Records the executions of one job, singleton or lock, and checks that they do not overlap.

import { NEVER, type Run, type World } from '../world.ts'
import { type Hold, mustExclude, type Quorum } from './conditions.ts'

const DEFAULT_LEASE_MS = 30_000

interface Execution extends Hold {
  readonly signal: AbortSignal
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
    signal: AbortSignal,
    workMs: number,
    habit?: 'throws' | 'ignores its signal',
  ): Promise<void> {
    const world = this.#world
    for (const other of this.running)
      this.checkExcluded(other, `runs on ${run.id} beside ${other.run.id}`)
    const execution = { run, signal, fromMs: world.nowMs, untilMs: NEVER, isFinished: false }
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
    if (mustExclude(world, this, hold)) {
      const what = `${this.key}, taken at ${Math.round(hold.fromMs)} ms, ${text} at ${Math.round(world.nowMs)} ms`
      world.violations.push({ rule: 'duplicates', what })
    } else
      world.count(
        `allowed second run, quorum: ${typeof this.quorum === 'number' ? 'fixed' : (this.quorum ?? 'none')}`,
      )
  }

  /** Whether enough voters ran throughout this period, even if all earlier ones still count. */
  hadQuorum(fromMs: number, toMs: number): boolean {
    const { quorum = 1 } = this
    const voters = this.#world.runs.filter(
      ({ role, startMs }) => role !== 'worker' && startMs < toMs,
    )
    const steady = voters.filter(({ readyMs, stopMs }) => readyMs < fromMs && stopMs > toMs)
    return steady.length >= (quorum === 'majority' ? Math.floor(voters.length / 2) + 1 : quorum)
  }

  /** Whether enough members are left for the quorum, even if all killed ones still count. */
  get hasQuorum(): boolean {
    const isVoter = ({ role }: Run) => role !== 'worker'
    const active = this.#world.active.filter(isVoter)
    const runs = this.#world.runs.filter(isVoter)
    if (this.quorum !== 'majority') return active.length >= (this.quorum ?? 1)
    return 2 * active.length > new Set(runs.map(({ name }) => name)).size
  }
}
