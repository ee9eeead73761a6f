// One wait that a time limit or a signal may end. A process can have 100,000 of them for one member,
// so a wait is one object without closures, and all waits of a clock share one alarm.

import { HearsayError, type Millis, Timers } from '../../core/index.ts'
import type { Waiting } from '../api/waiting-api.ts'
import type { Alarm, Clock } from '../clock.ts'
import { onAbort } from './on-abort.ts'

export interface Settle<T> {
  readonly resolve: (value: T) => void
  readonly reject: (error: unknown) => void
}

export abstract class LimitedWait<T> implements Settle<T> {
  #settle: Settle<T> | undefined
  #deadlines: Deadlines | undefined
  #key = ''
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
  limit(clock: Clock, { signal, timeoutMs }: Waiting): void {
    if (signal?.aborted) this.reject(signal.reason)
    if (this.hasEnded) return
    if (signal !== undefined)
      this.#stopListening = onAbort(signal, () => this.reject(signal.reason))
    if (timeoutMs === undefined) return
    this.#timeoutMs = timeoutMs
    this.#deadlines = deadlinesOf(clock)
    this.#key = this.#deadlines.add(clock.now() + timeoutMs, this)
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
    const text = `${what}: not within ${this.#timeoutMs} ms${late === undefined ? '' : `: ${late}`}`
    this.reject(new HearsayError('HEARSAY_TIMEOUT', text))
  }

  #end(): Settle<T> | undefined {
    const settle = this.#settle
    if (settle === undefined) return undefined
    this.#settle = undefined
    this.#deadlines?.remove(this.#key)
    this.#stopListening?.()
    this.undo()
    return settle
  }
}

interface Expiring {
  expire(): void
}

class Deadlines {
  readonly #clock: Clock
  readonly #alarm: Alarm
  readonly #timers = new Timers<Expiring>()
  #alarmAtMs = Number.POSITIVE_INFINITY
  #lastKey = 0

  constructor(clock: Clock) {
    this.#clock = clock
    this.#alarm = clock.alarm(() => this.#ring())
  }

  add(atMs: Millis, wait: Expiring): string {
    const key = String(++this.#lastKey)
    this.#timers.set(key, atMs, wait)
    if (atMs < this.#alarmAtMs) this.#setAlarm()
    return key
  }

  /** Without waits, no alarm keeps the process from ending. */
  remove(key: string): void {
    this.#timers.clear(key)
    if (this.#timers.size === 0) this.#setAlarm()
  }

  #setAlarm(): void {
    this.#alarmAtMs = this.#timers.next
    if (this.#timers.size === 0) this.#alarm.clear()
    else this.#alarm.set(this.#alarmAtMs)
  }

  #ring(): void {
    const due = this.#timers.takeAll(Math.max(this.#clock.now(), this.#alarmAtMs))
    this.#setAlarm()
    // If this process stood still, what it waits for may have arrived already.
    for (const wait of due) this.#clock.soon(() => wait.expire())
  }
}

const deadlinesByClock = new WeakMap<Clock, Deadlines>()

function deadlinesOf(clock: Clock): Deadlines {
  const known = deadlinesByClock.get(clock)
  if (known !== undefined) return known
  const deadlines = new Deadlines(clock)
  deadlinesByClock.set(clock, deadlines)
  return deadlines
}
