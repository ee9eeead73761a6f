// The host's way to wait: for an outcome, until a time limit or a signal.
//
// A wait is open, and ends once: by its outcome, its time, its signal, or the end of its group. Invariant: that end
// removes its timer and its listener, and undoes what the wait has begun, before the outcome is passed on.

import { HearsayError, type Millis } from '../../../core/index.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import type { Clock } from '../clock.ts'
import { Deadlines, NEVER } from '../deadline.ts'
import { abortReason } from '../signals.ts'
import { codeOf } from '../thrown.ts'
import { onAbort } from './on-abort.ts'

export interface Settle<T> {
  readonly resolve: (value: T) => void
  readonly reject: (error: unknown) => void
}

/** For an outcome that no caller waits for. */
export const IGNORED: Settle<unknown> & Settle<void> = { resolve: () => {}, reject: () => {} }

export interface Limits extends Waiting {
  /** The caller's time limit, if `timeoutMs` is only the rest of it. The error names this one. */
  readonly wholeMs?: Millis | undefined
}

/** A process can have 100,000 waits for one member. Such a wait extends this class, and so is one object without closures. */
export abstract class Wait<T> implements Settle<T> {
  deadlineMs = NEVER
  heapIndex = 0
  #settle: Settle<T> | undefined
  #deadlines: Deadlines | undefined
  #timeoutMs: Millis = 0
  #stopListening: (() => void) | undefined

  constructor(settle: Settle<T>) {
    this.#settle = settle
  }

  /** The name of the awaited thing in the error of a timeout, how far the wait came, and the `reason`. */
  protected abstract describe(): readonly [
    what: string | undefined,
    late?: string | undefined,
    reason?: string | undefined,
  ]

  protected abstract undo(): void

  get hasEnded(): boolean {
    return this.#settle === undefined
  }

  /** Starts the time limit, and follows the signal. */
  limit(clock: Clock, { signal, timeoutMs = NEVER, wholeMs }: Limits): void {
    if (signal?.aborted) this.reject(abortReason(signal))
    if (this.hasEnded) return
    if (signal !== undefined)
      this.#stopListening = onAbort(signal, () => this.reject(abortReason(signal)))
    if (timeoutMs === NEVER) return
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
    const [what, late, reason] = this.describe()
    if (what === undefined) return this.resolve(TIME_UP as T)
    const text = `${what}: not within ${Math.round(this.#timeoutMs)} ms${late === undefined ? '' : `: ${late}`}`
    this.reject(new HearsayError('HEARSAY_TIMEOUT', text, reason === undefined ? {} : { reason }))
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

/** The result of a wait without a name whose time is over. */
const TIME_UP = Symbol('time is up')

/** Starts the work of a wait. If it returns a function, the end of the wait calls that once. */
export type Begin<T> = (settle: Settle<T>) => (() => void) | undefined

interface WaitParts<T> {
  readonly clock: Clock
  /** The signal rejects the wait with its reason. */
  readonly waiting: Limits | undefined
  /** The name in the `HEARSAY_TIMEOUT` at the time limit: `ready`. A wait without a name resolves at that time. */
  readonly what?: string
  /** Text for that error: how far the wait came, and why no further. */
  readonly late?: () => string
  readonly group?: WaitGroup | undefined
  readonly begin?: Begin<T>
}

class PlainWait<T> extends Wait<T> {
  readonly #what: string | undefined
  readonly #late: (() => string) | undefined
  readonly #group: WaitGroup | undefined
  onEnd: (() => void) | undefined

  constructor({ what, late, group }: WaitParts<T>, settle: Settle<T>) {
    super(settle)
    this.#what = what
    this.#late = late
    this.#group = group
  }

  protected describe() {
    return [this.#what, this.#late?.()] as const
  }

  protected undo(): void {
    this.#group?.open.delete(this as Wait<unknown>)
    this.onEnd?.()
  }
}

export function wait<T>(parts: WaitParts<T>): Promise<T> {
  return new Promise((resolve, reject) => settleWithin(parts, { resolve, reject }))
}

/** The same without a promise. */
export function settleWithin<T>(parts: WaitParts<T>, settle: Settle<T>): void {
  const { clock, waiting = {}, group, begin } = parts
  if (group?.ended !== undefined) return settle.reject(group.ended)
  if (waiting.signal?.aborted) return settle.reject(abortReason(waiting.signal))
  const one = new PlainWait(parts, settle)
  // The work may pass `resolve` and `reject` on alone.
  one.onEnd = begin?.({ resolve: (value) => one.resolve(value), reject: (why) => one.reject(why) })
  // If the work has settled at once, the wait ended before it had this function to call.
  if (one.hasEnded) return one.onEnd?.()
  group?.open.add(one as Wait<unknown>)
  one.limit(clock, waiting)
}

/** Resolves when the promise settles, the time is over or the signal aborts. Never rejects. Only the promise can give `true`. */
export function waitAtMost(clock: Clock, waiting: Waiting, promise?: Promise<unknown>) {
  const begin = (settle: Settle<unknown>) => void promise?.then(settle.resolve, settle.reject)
  return new Promise<unknown>((resolve) =>
    settleWithin({ clock, waiting, begin }, { resolve, reject: resolve }),
  )
}

/** Resolves after this time, or when the signal aborts. */
export function pause(clock: Clock, timeoutMs: Millis, signal?: AbortSignal): Promise<unknown> {
  return waitAtMost(clock, { timeoutMs, signal })
}

/** Waits that end together, in the order of their calls: they resolve when a condition is met, and reject when their owner ends. */
export class WaitGroup {
  readonly open = new Set<Wait<unknown>>()
  /** Once this is set, each further wait rejects with it. */
  ended: Error | undefined
  readonly #clock: Clock
  readonly #isMet: () => boolean

  constructor(clock: Clock, isMet = () => false) {
    this.#clock = clock
    this.#isMet = isMet
  }

  /** Resolves when the condition is met, or at this time. Undefined if there is nothing to wait for. */
  until(atMs: Millis, signal?: AbortSignal): Promise<void> | undefined {
    const leftMs = atMs - this.#clock.now()
    return leftMs <= 0 || this.#isMet() ? undefined : this.pause(leftMs, { signal })
  }

  /** Unlike the function `pause`, this rejects when the signal aborts. */
  pause(timeoutMs: Millis, { signal }: Pick<Waiting, 'signal'>): Promise<void> {
    return wait({ clock: this.#clock, waiting: { timeoutMs, signal }, group: this })
  }

  /** Call this after each change that may have met the condition. */
  check(): void {
    if (this.open.size > 0 && this.#isMet()) for (const one of this.open) one.resolve(undefined)
  }

  end(error: Error): void {
    this.ended ??= error
    for (const one of this.open) one.reject(error)
  }

  throwIfEnded(): void {
    if (this.ended !== undefined) throw this.ended
  }
}

/** Whether a wait has ended because its time was over. */
export function isTimeout(error: unknown): boolean {
  return codeOf(error) === 'HEARSAY_TIMEOUT'
}

export const RESOLVED = Promise.resolve()

/** Runs after the present code. It makes one promise, where `Promise.resolve().then` makes two. */
export const inMicrotask = (run: () => void): void => void RESOLVED.then(run)

/** Resolves in the next iteration of the event loop, after packets have been read and written. */
export function nextIteration(clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.soon(resolve))
}

/** Returns a function that gives the same limits, less the time that has passed since now. */
export function remaining(clock: Clock, limits: Limits): () => Limits {
  const { signal, timeoutMs, wholeMs = timeoutMs } = limits
  if (timeoutMs === undefined) return () => ({ signal })
  const endMs = clock.now() + timeoutMs
  return () => ({ signal, wholeMs, timeoutMs: Math.max(0, Math.round(endMs - clock.now())) })
}
