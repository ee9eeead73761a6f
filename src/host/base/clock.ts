// Time and random seeds for a host. The only file outside `node/` and `web/` that uses timers,
// `performance` or the wall clock. Times come from the monotonic clock, which is set to Unix time
// once at the start of the process, so a change of the wall clock moves no timer. `wallOffset` is
// the difference since then.

import type { Millis } from '../../core/index.ts'

/** An alarm for one point in time. */
export interface Alarm {
  /** Rings at `atMs`, never earlier. Replaces a time set before; Infinity: never. */
  set(atMs: Millis): void
  clear(): void
}

export interface Clock {
  /** Monotonic milliseconds with a fraction, near Unix time. */
  now(): Millis
  /** Wall clock minus `now`. */
  wallOffset(): Millis
  /** An alarm that is not set yet. */
  alarm(ring: () => void): Alarm
  /** Runs after packets that have already arrived have been read. */
  soon(run: () => void): void
  /** A whole number from the system's random source, to seed a `Random`. A virtual clock repeats it. */
  seed(): number
}

/** The longest delay of a platform timer. */
const DELAY_MS_MAX = 2_147_483_647

/** The source of a real clock's time and timers. */
export interface Timers {
  readonly performance: { readonly timeOrigin: number; now(): number }
  setTimeout(run: () => void, delayMs: number): ReturnType<typeof setTimeout>
  clearTimeout(timer: ReturnType<typeof setTimeout> | undefined): void
  readonly setImmediate?: (run: () => void) => unknown
}

export interface RealClockOptions {
  /** Default: the global ones, which a test may replace. */
  readonly timers?: Timers
  /** Its alarms do not keep the process from ending. */
  readonly isIdle?: boolean
}

/** The clock of this process. */
export function realClock({ isIdle = false, timers = globalThis }: RealClockOptions = {}): Clock {
  // Node loads `performance` at its first use, and some programs never need the time.
  let origin: Millis | undefined
  const now = () => {
    origin ??= timers.performance.timeOrigin
    return origin + timers.performance.now()
  }
  return {
    now,
    // The only reading of the wall clock in the whole project.
    wallOffset: () => Date.now() - now(),
    alarm: (ring) => new RealAlarm(timers, now, ring, isIdle),
    soon: timers.setImmediate ?? ((run) => timers.setTimeout(run, 0)),
    seed: randomSeed,
  }
}

function randomSeed(): number {
  const [high = 0, low = 0] = crypto.getRandomValues(new Uint32Array(2))
  return (high & 0x1f_ffff) * 4_294_967_296 + low
}

/**
 * An alarm that creates a timer at each `set`. This costs 0.7 µs, an unnecessary wake-up 65 µs
 * (Node 20).
 */
class RealAlarm implements Alarm {
  readonly #timers: Timers
  readonly #now: () => Millis
  readonly #ring: () => void
  readonly #fire: () => void
  readonly #isIdle: boolean
  #atMs = Number.POSITIVE_INFINITY
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(timers: Timers, now: () => Millis, ring: () => void, isIdle: boolean) {
    this.#timers = timers
    this.#now = now
    this.#ring = ring
    this.#isIdle = isIdle
    this.#fire = () => this.#fired()
  }

  set(atMs: Millis): void {
    this.clear()
    this.#atMs = atMs
    if (atMs === Number.POSITIVE_INFINITY) return
    const delayMs = Math.ceil(atMs - this.#now())
    this.#timer = this.#timers.setTimeout(this.#fire, Math.min(Math.max(delayMs, 1), DELAY_MS_MAX))
    if (this.#isIdle) this.#timer.unref?.()
  }

  clear(): void {
    this.#timers.clearTimeout(this.#timer)
    this.#timer = undefined
  }

  #fired(): void {
    this.#timer = undefined
    // Timers count from a cached time of the event loop, so they may ring up to an iteration early.
    if (this.#now() < this.#atMs) this.set(this.#atMs)
    else this.#ring()
  }
}
