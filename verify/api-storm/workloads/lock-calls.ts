// Calls `lock`, and checks what holds for every call under all faults: the sections of one process begin in
// the order of their calls, metrics show them, and the `reason` of an error says whether the section ran.

import type { LockOptions, OnceRun } from 'hearsay'
import { type Call, causeOf, NEVER, type Run, type World } from '../world.ts'
import { isCalm } from './conditions.ts'
import type { Executions } from './executions.ts'

/** Reading the metrics is costly, so only some sections do. */
const METRICS_EVERY = 5

export interface LockCall {
  readonly call: Call<unknown>
  readonly sections: Executions
  /** When its section began. */
  beganMs: number
}

export class LockCalls {
  readonly all: LockCall[] = []
  readonly #world: World
  readonly #lastIdByLine = new Map<string, number>()

  constructor(world: World) {
    this.#world = world
  }

  ask(run: Run, sections: Executions, workMs: number, options: LockOptions): LockCall {
    const { key, quorum } = sections
    const section = (grant: OnceRun) => {
      one.beganMs = this.#world.nowMs
      this.#checkOrder(one)
      if (!grant.signal.aborted && one.call.id % METRICS_EVERY === 0) this.#checkShown(one)
      return sections.execute(run, grant, workMs, 'ignores its signal')
    }
    const call = this.#world.call(run, 'lock', () =>
      run.node.lock(key, section, { quorum, ...options }),
    )
    const one: LockCall = { call, sections, beganMs: NEVER }
    this.all.push(one)
    return one
  }

  check(): void {
    for (const one of this.all) this.#checkOutcome(one)
  }

  #checkOrder({ call, sections }: LockCall): void {
    const line = `${call.run.id} ${sections.key}`
    const lastId = this.#lastIdByLine.get(line)
    this.#lastIdByLine.set(line, call.id)
    if (lastId === undefined) return
    const text = `begins after call ${lastId}`
    this.#world.checkThat(
      'calls of a process keep their order',
      'order',
      call,
      lastId < call.id,
      text,
    )
  }

  #checkShown({ call }: LockCall): void {
    const { locks_held = 0 } = call.run.node.metrics()
    this.#world.checkThat(
      'held lock is shown',
      'delivery',
      call,
      locks_held > 0,
      'is not in locks_held',
    )
  }

  #checkOutcome({ beganMs, call, sections }: LockCall): void {
    const world = this.#world
    const { atMs, error, settledMs } = call
    if (beganMs === NEVER && settledMs < NEVER && error === undefined)
      world.report('delivery', call, 'resolves without its section')
    if ((error as { code?: string } | undefined)?.code !== 'HEARSAY_TIMEOUT') return
    const hasAnswers = isCalm(world, atMs, settledMs) && sections.hadQuorum(atMs, settledMs)
    const reasons = beganMs < NEVER ? ['lost'] : hasAnswers ? ['busy'] : ['busy', 'silent']
    const reason = causeOf(error) ?? ''
    const text = `fails as ${reason}, not as ${reasons.join(' or ')}: ${error?.message}`
    world.checkThat(
      'lock error has the right reason',
      'errors',
      call,
      reasons.includes(reason),
      text,
    )
  }
}
