// Decides for how long waiting work may run in one iteration of the event loop. Work that has fallen behind
// gets more time if the application's turns are long. A fixed time would leave it an ever smaller share.

import type { Millis } from '../../../core/index.ts'
import { ofProcess } from '../copies.ts'
import type { Turn, TurnMeter } from './turn-meter.ts'

/** The time beside short turns. */
export const SLICE_MS = 50
/** Beside long ones it is this multiple of a turn, up to a limit at which pings still get their answers. */
const PER_TURN = 4
const SLICE_MS_MAX = 500
/** Slices that rest, or have little to do, take less than this. */
const IDLE_MS = 5
/** Listeners may go on several iterations later, so the estimate of their time falls slowly. */
const FADE = 0.9
/** The application's own turns vary by this factor. */
const JITTER = 1.5

/** The time of all slices of this thread. If one counted another as a turn, they would lengthen each other. */
const thread = ofProcess('time of slices', () => ({ spentMs: 0, readingMs: 0 }))

/** Notes the time that it took to read a burst, which is no turn of the application either. */
export function noteReading(tookMs: Millis): void {
  thread.readingMs += tookMs
}

/** The end of a slice that has left work undone. */
interface Cut {
  readonly atMs: Millis
  readonly spentMs: Millis
  readonly readingMs: Millis
  readonly tookMs: Millis
  /** Some listeners had not ended. */
  readonly goesOn: boolean
}

/** The slices of one iteration, and the longest turn until the next ones. */
interface Work extends Pick<Cut, 'goesOn'> {
  readonly slicesMs: Millis
  turnMs: Millis
}

export class Slice {
  readonly #meter: TurnMeter | undefined
  #startMs: Millis = 0
  #lastTurnMs = Number.POSITIVE_INFINITY
  #cut: Cut | undefined
  /** Kept during a rest. */
  #work: Work | undefined
  #laterPerMs = 0

  /** Without a meter, all time between two slices counts as the application's turn. */
  constructor(meter?: TurnMeter) {
    this.#meter = meter
  }

  /** Returns its duration: an equal share, or all extra time that the others have left. 0 for a rest. */
  begin(nowMs: Millis, sharers: number): Millis {
    const cut = this.#cut
    this.#startMs = nowMs
    this.#cut = undefined
    if (cut === undefined) return SLICE_MS / sharers
    const othersMs = thread.spentMs - cut.spentMs
    const turnMs = nowMs - cut.atMs - othersMs - (thread.readingMs - cut.readingMs)
    // One long turn among short ones, as for a garbage collection, must not cause a longer block still.
    const usualMs = Math.min(turnMs, this.#lastTurnMs)
    this.#lastTurnMs = turnMs
    const isShared = othersMs > IDLE_MS
    const turn = { endMs: nowMs, tookMs: turnMs, usualMs, goesOn: cut.goesOn, isShared }
    const allMs = this.#timeForAll(turn, cut.tookMs + othersMs)
    if (allMs === undefined) return 0
    return Math.max(Math.max(SLICE_MS, allMs) / sharers, allMs - othersMs)
  }

  /** Undefined for a rest. */
  #timeForAll(turn: Turn, slicesMs: Millis): Millis | undefined {
    const { endMs, goesOn, tookMs, usualMs } = turn
    const work = this.#work ?? { slicesMs, goesOn, turnMs: 0 }
    work.turnMs = Math.max(work.turnMs, tookMs)
    this.#work = undefined
    if (this.#meter === undefined || shareOf(usualMs) <= SLICE_MS) {
      this.#meter?.endRest(endMs, usualMs)
      return shareOf(usualMs)
    }
    const ownMs = this.#meter.ownTurnMs(this, turn)
    if (ownMs === undefined) {
      this.#work = work
      return undefined
    }
    // The time for which listeners go on after a slice is part of its share.
    this.#laterPerMs = Math.max(FADE * this.#laterPerMs, laterPerMsOf(work, ownMs))
    return Math.min(shareOf(usualMs), shareOf(ownMs) / (1 + this.#laterPerMs))
  }

  end(nowMs: Millis, isBehind: boolean): void {
    const tookMs = nowMs - this.#startMs
    thread.spentMs += tookMs
    this.#startMs = nowMs
    const goesOn = this.#meter?.hasOpenCalls === true
    if (isBehind) this.#cut = { atMs: nowMs, tookMs, goesOn, ...thread }
    else this.#work = undefined
  }
}

const shareOf = (turnMs: Millis) => Math.min(PER_TURN * turnMs, SLICE_MS_MAX)

/** For how long listeners have gone on, for each millisecond of a slice. */
function laterPerMsOf({ goesOn, slicesMs, turnMs }: Work, ownMs: Millis): number {
  return goesOn && turnMs > JITTER * ownMs ? (turnMs - ownMs) / Math.max(slicesMs, SLICE_MS) : 0
}
