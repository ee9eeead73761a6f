// Counts the open calls of one kind in the budget, and refuses further ones when it has no room. This serves
// every call that waits and has no queue of its own, as messages and locks have.

import { HearsayError } from '../../core/index.ts'
import { Budget, CALL_BYTES, HEAP_IS_FULL } from './budget.ts'

export interface CallLimits {
  readonly budget?: Budget | undefined
  readonly faults?: { count(fault: 'queue', subject: string): void } | undefined
}

type CallKind = keyof typeof CALL_BYTES

export class CallTable {
  readonly #limits: CallLimits
  readonly #kind: CallKind
  readonly #budget: Budget
  /** A burst shares one error, since a stack for each refused call would take the heap that the refusal saves. */
  #refusal: HearsayError | undefined

  constructor(limits: CallLimits, kind: CallKind) {
    this.#limits = limits
    this.#kind = kind
    this.#budget = limits.budget?.part() ?? new Budget()
  }

  /** Counts a call until `leave`, or throws `HEARSAY_QUEUE_FULL`. */
  enter(): void {
    if (!this.#budget.isFull) {
      this.#refusal = undefined
      return this.#budget.add(CALL_BYTES[this.#kind])
    }
    const open = `${this.#kind}: ${this.#budget.entries} such calls are open`
    const text = `${open}, ${HEAP_IS_FULL}; let earlier ones end before you make more`
    this.#refusal ??= new HearsayError('HEARSAY_QUEUE_FULL', text)
    this.#limits.faults?.count('queue', `calls of ${this.#kind}`)
    throw this.#refusal
  }

  leave(): void {
    this.#budget.remove(CALL_BYTES[this.#kind])
  }

  /** Counts a call until its promise settles. */
  async run<T>(call: () => Promise<T>): Promise<T> {
    this.enter()
    try {
      return await call()
    } finally {
      this.leave()
    }
  }

  /** Returns the same call, counted by `run`. */
  counted<Args extends unknown[], T>(
    call: (...args: Args) => Promise<T>,
  ): (...args: Args) => Promise<T> {
    return (...args) => this.run(() => call(...args))
  }

  /** The same for a call that starts a task, and returns the function that stops it. */
  countedUntilStop<Args extends unknown[]>(
    start: (...args: Args) => () => Promise<void>,
  ): (...args: Args) => () => Promise<void> {
    return (...args) => {
      this.enter()
      try {
        const stop = start(...args)
        let stopped: Promise<void> | undefined
        return () => (stopped ??= stop().finally(() => this.leave()))
      } catch (error) {
        this.leave()
        throw error
      }
    }
  }
}
