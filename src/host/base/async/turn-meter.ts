// Measures how much of an event loop iteration the application needs for its own work. slice.ts gives queued deliveries
// time in proportion to that. But an async listener goes on after its delivery. If that work counted as the
// application's own, deliveries would get ever more time, and block the event loop. So they pause for a measurement.
//
//   slice        the part of an iteration in which a queue calls listeners
//   turn         the time between two slices, in which the application runs
//   rest         the pause: queues with a backlog get no slices, so that open listeners can end
//   quiet turn   a turn without open listeners or other slices, which is therefore the application's own
//   quiet limit  how long a rest waits for quiet turns, unless the open listeners are about to end
//
// Example: the application's turns take 30 ms. A slice of 50 ms begins listeners that work for 150 ms after an
// `await`, so the next turn seems to take 180 ms. The queues rest, the listeners end, and three quiet turns take
// 30 ms each. So slice.ts shares 4 × 30 = 120 ms between a slice and its listeners, instead of allowing a slice of
// 500 ms. If one listener stays open, no turn is quiet. The rest then ends at its quiet limit, which is 6 × 180 ms but at
// most 1000 ms, and its last turn counts.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../clock.ts'

const REST_MS_MAX = 3000
/** Some listeners wait for long. So a rest ends after so many turns, unless as many more would see all of them end. */
const QUIET_LIMIT_TURNS = 6
const QUIET_LIMIT_MS_MAX = 1000
/** Beside async listeners. The first may still read the burst, and the longer of the others counts. */
const QUIET_TURNS = 3
/** A measurement ends this long, plus some turns, after the backlog has ended or turns took twice as long. */
const VALID_MS = 3000
const VALID_TURNS = 4

const meterByClock = new WeakMap<Clock, TurnMeter>()

export interface Turn {
  readonly endMs: Millis
  readonly tookMs: Millis
  /** The shorter one of this turn and the one before. */
  readonly usualMs: Millis
  /** Some listeners had not ended when it began. */
  readonly goesOn: boolean
  /** Other slices have made calls in it. */
  readonly isShared: boolean
}

interface Rest {
  /** The slice that measures. */
  readonly leader: object
  readonly sinceMs: Millis
  readonly quietLimitMs: Millis
  readonly turnsNeeded: number
  readonly quietTurnsMs: Millis[]
  /** The open calls before the present turn. */
  calls: number
  /** No delivery can go on in the present turn. */
  isQuiet: boolean
}

class OpenCalls {
  count = 0
  readonly end = () => void this.count--
}

export class TurnMeter {
  #ownTurnMs: Millis = 0
  #isDoubted = false
  #validUntilMs = Number.NEGATIVE_INFINITY
  /** Those since the last rest. A call that has outlasted one must not lengthen the next. */
  #calls = new OpenCalls()
  #rest: Rest | undefined

  static of(clock: Clock): TurnMeter {
    const meter = meterByClock.get(clock) ?? new TurnMeter()
    meterByClock.set(clock, meter)
    return meter
  }

  get hasOpenCalls(): boolean {
    return this.#calls.count > 0
  }

  /** Notes that a listener or handler goes on after its return. Returns the function that notes its end. */
  beginCall(): () => void {
    this.#calls.count++
    return this.#calls.end
  }

  /** The application's own turn, asked after a long one. Undefined if the slice must rest. */
  ownTurnMs(slice: object, turn: Turn): Millis | undefined {
    const { endMs, usualMs } = turn
    const present = { calls: this.#calls.count, isQuiet: !this.hasOpenCalls && !turn.isShared }
    const rest = this.#rest
    if (rest === undefined && endMs <= this.#validUntilMs) {
      this.#isDoubted ||= usualMs > 2 * this.#ownTurnMs
      if (!this.#isDoubted) this.#confirm(endMs)
    } else if (rest === undefined) {
      const turnsNeeded = turn.goesOn ? QUIET_TURNS : 1
      const quietLimitMs = Math.min(QUIET_LIMIT_TURNS * usualMs, QUIET_LIMIT_MS_MAX)
      this.#rest = {
        leader: slice,
        sinceMs: endMs,
        quietLimitMs,
        turnsNeeded,
        quietTurnsMs: [],
        ...present,
      }
    } else if (rest.leader === slice || endMs - rest.sinceMs >= REST_MS_MAX) {
      this.#noteTurn(rest, turn)
      Object.assign(rest, present)
    }
    return this.#rest === undefined ? this.#ownTurnMs : undefined
  }

  /** Takes this turn as the application's own, if the queues rest. */
  endRest(nowMs: Millis, turnMs: Millis): void {
    if (this.#rest === undefined) return
    this.#rest = undefined
    this.#isDoubted = false
    this.#calls = new OpenCalls()
    this.#ownTurnMs = turnMs
    this.#confirm(nowMs)
  }

  #noteTurn(rest: Rest, { endMs, tookMs }: Turn): void {
    const { calls, quietTurnsMs, sinceMs, turnsNeeded } = rest
    if (rest.isQuiet) quietTurnsMs.push(tookMs)
    const { count } = this.#calls
    const endSoon = count < QUIET_LIMIT_TURNS * (calls - count)
    const limitMs = endSoon ? REST_MS_MAX : rest.quietLimitMs
    if (quietTurnsMs.length >= turnsNeeded || endMs - sinceMs >= limitMs)
      this.endRest(endMs, Math.max(tookMs, ...quietTurnsMs.slice(1)))
  }

  #confirm(nowMs: Millis): void {
    this.#validUntilMs = nowMs + VALID_MS + VALID_TURNS * this.#ownTurnMs
  }
}
