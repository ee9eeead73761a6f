// A fake of `host/base/clock.ts` that a test moves by hand. The test also runs the turns of the event
// loop, so that it can decide what arrives before a timer.

import type { Millis } from '../core/index.ts'
import type { Alarm, Clock } from '../host/index.ts'

/**
 * A clock for tests of a transport or a host of your own. It advances only when the test moves it.
 * @example
 * const clock = new ManualClock()
 */
export class ManualClock implements Clock {
  #now: Millis
  #offsetMs = 0
  readonly #alarms: ManualAlarm[] = []
  #soon: (() => void)[] = []

  constructor(startMs: Millis = 1_000_000) {
    this.#now = startMs
  }

  /**
   * The time of the clock in milliseconds.
   * @example
   * const startMs = clock.now()
   * clock.run(500)
   * console.log(clock.now() - startMs) // 500
   */
  now(): Millis {
    return this.#now
  }

  /**
   * The wall clock minus `now`.
   * @example
   * console.log(clock.wallOffset()) // 0
   */
  wallOffset(): Millis {
    return this.#offsetMs
  }

  /**
   * The seed for random numbers: always 1, so that each run is the same.
   * @example
   * console.log(clock.seed()) // 1
   */
  seed(): number {
    return 1
  }

  /**
   * Makes a timer. `set` gives it the time at which it calls the function, `clear` stops it.
   * @example
   * const alarm = clock.alarm(() => console.log('ring'))
   * alarm.set(clock.now() + 1000)
   * clock.run(1000)
   */
  alarm(ring: () => void): Alarm {
    const alarm = new ManualAlarm(ring)
    this.#alarms.push(alarm)
    return alarm
  }

  /**
   * Calls the function in the next turn of the event loop.
   * @example
   * clock.soon(() => console.log('next turn'))
   * clock.turn()
   */
  soon(run: () => void): void {
    this.#soon.push(run)
  }

  /**
   * Moves the wall clock. Timers are not affected.
   * @example
   * clock.moveWall(-3000)
   * console.log(clock.wallOffset()) // -3000
   */
  moveWall(byMs: Millis): void {
    this.#offsetMs += byMs
  }

  /**
   * Jumps to a later time, as if the process had been suspended. All timers that are due run then.
   * @example
   * const alarm = clock.alarm(() => console.log('late'))
   * alarm.set(clock.now() + 1000)
   * clock.jump(60_000)
   */
  jump(byMs: Millis): void {
    this.#now += byMs
    for (const alarm of this.#alarms) alarm.ringIfDue(this.#now)
  }

  /**
   * Lets time pass. Each timer runs at its time, with all turns of the event loop that follow.
   * @example
   * clock.run(1000)
   */
  run(byMs: Millis): void {
    const endMs = this.#now + byMs
    this.settle()
    for (let at = this.#nextRing(); at <= endMs; at = this.#nextRing()) {
      this.jump(Math.max(0, at - this.#now))
      this.settle()
    }
    this.#now = endMs
  }

  /**
   * Runs one turn of the event loop, and returns the number of functions that it called.
   * @example
   * console.log(clock.turn()) // 0
   */
  turn(): number {
    const runs = this.#soon
    this.#soon = []
    for (const run of runs) run()
    return runs.length
  }

  /**
   * Runs turns of the event loop until no function waits. Throws after 10 000 turns.
   * @example
   * clock.soon(() => clock.soon(() => console.log('second turn')))
   * clock.settle()
   */
  settle(): void {
    for (let turns = 0; turns < 10_000; turns++) if (this.turn() === 0) return
    throw new Error(
      'callbacks are still waiting after 10,000 turns of the event loop: check whether they schedule each other',
    )
  }

  #nextRing(): Millis {
    return Math.min(Number.POSITIVE_INFINITY, ...this.#alarms.map((alarm) => alarm.atMs))
  }
}

class ManualAlarm implements Alarm {
  atMs = Number.POSITIVE_INFINITY
  readonly #ring: () => void

  constructor(ring: () => void) {
    this.#ring = ring
  }

  set(atMs: Millis): void {
    this.atMs = atMs
  }

  clear(): void {
    this.atMs = Number.POSITIVE_INFINITY
  }

  ringIfDue(now: Millis): void {
    if (this.atMs > now) return
    this.clear()
    this.#ring()
  }
}
