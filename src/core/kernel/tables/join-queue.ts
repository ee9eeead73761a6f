// The queue of addresses to join, with limits on parallel connections. An address that several
// commands name is dialled once. State only; joining.ts dials.

import type { Address } from '../../base/address.ts'
import type { CommandId, JoinFailure, JoinTarget, Millis } from '../../contract/io.ts'

/** One command, or one round over the seeds, and its results so far. */
export interface JoinTask {
  readonly id: CommandId
  /** Targets without an answer yet. */
  readonly open: Set<JoinTarget>
  readonly reached: string[]
  readonly failures: JoinFailure[]
  /** When the last of them answered. */
  reachedMs: Millis
  /**
   * Whether a target need not be dialled if it is a member by then: for configured seeds, but
   * not for addresses that the user asks us to reach.
   */
  readonly skipsMembers: boolean
  /** A shorter time for a target to accept the connection. */
  readonly connectMs?: Millis | undefined
}

/** An address to dial. All tasks that name it with the same time limit share the outcome. */
export interface Dial {
  readonly key: string
  readonly connectMs: Millis | undefined
  readonly target: JoinTarget
  readonly askers: { readonly task: JoinTask; readonly target: JoinTarget }[]
}

/** Addresses dialled at the same moment. */
const AT_ONCE = 8
/** Connections for joins that may be open or on their way together. */
const RUNNING_MAX = 128

export class Joins {
  /** Commands that wait for their outcome. */
  readonly tasks = new Set<JoinTask>()
  readonly #dialByKey = new Map<string, Dial>()
  #waiting: Dial[] = []
  readonly #running = new Set<Dial>()
  /** Dialled a moment ago. Further addresses wait while there are too many of these. */
  readonly #fresh = new Set<Dial>()

  /** Whether addresses wait to be dialled, or commands wait for further answers. */
  get isUnderWay(): boolean {
    if (this.#waiting.length > 0) return true
    return [...this.tasks].some(({ reached }) => reached.length > 0)
  }

  /** Whether there are more addresses than may be dialled together. */
  get isCrowded(): boolean {
    return this.#dialByKey.size > RUNNING_MAX
  }

  get dialled(): readonly JoinTarget[] {
    return [...this.#running].map(({ target }) => target)
  }

  /** Queues a target, unless its address is already queued or being dialled. */
  add(task: JoinTask, target: JoinTarget): void {
    task.open.add(target)
    const { connectMs } = task
    const key = `${target.address.key} ${connectMs}`
    const known = this.#dialByKey.get(key)
    if (known !== undefined) return void known.askers.push({ task, target })
    const dial: Dial = { key, connectMs, target, askers: [{ task, target }] }
    this.#dialByKey.set(key, dial)
    this.#waiting.push(dial)
  }

  /** Takes the next address to dial; undefined if none waits or too many are being dialled. */
  next(): Dial | undefined {
    if (this.#fresh.size >= AT_ONCE || this.#running.size >= RUNNING_MAX) return undefined
    const dial = this.#waiting.shift()
    if (dial === undefined) return undefined
    this.#running.add(dial)
    this.#fresh.add(dial)
    return dial
  }

  /** Takes the waiting addresses that need no dial, because members have them. */
  takeMembers(isMember: (address: Address) => boolean): readonly Dial[] {
    const isNeeded = ({ target, askers }: Dial) =>
      !isMember(target.address) || askers.some(({ task }) => !task.skipsMembers)
    const needed = this.#waiting.filter(isNeeded)
    if (needed.length === this.#waiting.length) return []
    const taken = this.#waiting.filter((dial) => !isNeeded(dial))
    this.#waiting = needed
    return taken
  }

  /** Lets the next addresses be dialled before the present ones have answered. */
  moveOn(): void {
    this.#fresh.clear()
  }

  end(dial: Dial): void {
    this.#dialByKey.delete(dial.key)
    this.#running.delete(dial)
    this.#fresh.delete(dial)
  }
}
