// Decides for how long waiting work may run in one iteration of the event loop. Work that has fallen behind
// gets more time if the application's turns are long. A fixed time would leave it an ever smaller share.

import type { Millis } from '../../core/index.ts'

/** The time beside short turns. */
export const SLICE_MS = 50
/** Beside long ones it is this multiple of a turn, up to a limit at which pings still get their answers. */
const PER_TURN = 4
const SLICE_MS_MAX = 500

/** The time of all slices of this thread. If one counted another as a turn, they would lengthen each other. */
let spentMs: Millis = 0

export class Slice {
  #startMs: Millis = 0
  #lastTurnMs = Number.POSITIVE_INFINITY
  /** The end of the last slice, if it has left work undone. */
  #cut: { readonly atMs: Millis; readonly spentMs: Millis } | undefined

  /** Returns its duration: an equal share, or all extra time that the others have left. */
  begin(nowMs: Millis, sharers: number): Millis {
    const cut = this.#cut
    this.#startMs = nowMs
    this.#cut = undefined
    if (cut === undefined) return SLICE_MS / sharers
    const othersMs = spentMs - cut.spentMs
    const turnMs = nowMs - cut.atMs - othersMs
    // One long turn among short ones, as for a garbage collection, must not cause a longer block still.
    const allMs = Math.min(PER_TURN * Math.min(turnMs, this.#lastTurnMs), SLICE_MS_MAX)
    this.#lastTurnMs = turnMs
    return Math.max(Math.max(SLICE_MS, allMs) / sharers, allMs - othersMs)
  }

  end(nowMs: Millis, isBehind: boolean): void {
    spentMs += nowMs - this.#startMs
    this.#startMs = nowMs
    if (isBehind) this.#cut = { atMs: nowMs, spentMs }
  }
}
