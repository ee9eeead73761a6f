// One wait that a time limit or a signal may end. A process can have 100,000 of them for one member,
// so a wait is one object without closures, and all waits of a clock share one alarm.

import { HearsayError, type Millis } from '../../../core/index.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import type { Clock } from '../clock.ts'
import { abortReason } from '../signals.ts'
import { Deadlines } from './deadlines.ts'
import { onAbort } from './on-abort.ts'

export interface Settle<T> {
  readonly resolve: (value: T) => void
  readonly reject: (error: unknown) => void
}

export interface Limits extends Waiting {
  /** The caller's time limit, if `timeoutMs` is only the rest of it. The error names this one. */
  readonly wholeMs?: Millis | undefined
}

export abstract class LimitedWait<T> implements Settle<T> {
  deadlineMs: Millis = Number.POSITIVE_INFINITY
  heapIndex = 0
  #settle: Settle<T> | undefined
  #deadlines: Deadlines | undefined
  #timeoutMs: Millis = 0
  #stopListening: (() => void) | undefined

  constructor(settle: Settle<T>) {
    this.#settle = settle
  }

  /** The name of the awaited thing in the error of a timeout, and how far the wait came. */
  protected abstract describe(): readonly [what: string, late?: string | undefined]

  /** Called once, before the outcome is passed on. */
  protected abstract undo(): void

  get hasEnded(): boolean {
    return this.#settle === undefined
  }

  /** Starts the time limit, and follows the signal. */
  limit(clock: Clock, { signal, timeoutMs, wholeMs }: Limits): void {
    if (signal?.aborted) this.reject(abortReason(signal))
    if (this.hasEnded) return
    if (signal !== undefined)
      this.#stopListening = onAbort(signal, () => this.reject(abortReason(signal)))
    if (timeoutMs === undefined) return
    this.#timeoutMs = wholeMs ?? timeoutMs
    this.#deadlines = Deadlines.of(clock)
    this.deadlineMs = clock.now() + timeoutMs
    this.#deadlines.add(this)
  }

  resolve(value: T): void {
    this.#end()?.resolve(value)
  }

  reject(error: unknown): void {
    this.#end()?.reject(error)
  }

  expire(): void {
    if (this.hasEnded) return
    const [what, late] = this.describe()
    const text = `${what}: not within ${Math.round(this.#timeoutMs)} ms${late === undefined ? '' : `: ${late}`}`
    this.reject(new HearsayError('HEARSAY_TIMEOUT', text))
  }

  #end(): Settle<T> | undefined {
    const settle = this.#settle
    if (settle === undefined) return undefined
    this.#settle = undefined
    this.#deadlines?.remove(this)
    this.#stopListening?.()
    this.undo()
    return settle
  }
}
