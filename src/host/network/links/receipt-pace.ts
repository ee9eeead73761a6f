// Decides how long the receipt of messages may wait. A sender that awaits each message needs it at once. One
// that goes on sending does not, and fewer receipts leave more processor time for the messages. Which of
// them it is shows when a receipt is held back for a moment now and then.

import type { Millis } from '../../../core/index.ts'

/** After this time it is decided whether a receipt waits longer. */
const STEP_MS = 5
/** Receipts are at most this far apart while messages arrive. */
const APART_MS = 40
/** After so many such decisions in a row the sender counts as steady, and they come less often. */
const STEADY_STEPS = 20
const STEADY_STEP_MS = 20
/** Messages that are confirmed at once before the next trial. They double with each failed one. */
const PROMPT_MIN = 64
const PROMPT_MAX = 4096

export class ReceiptPace {
  #promptLeft = PROMPT_MIN
  #prompt = PROMPT_MIN
  #lastMs: Millis = 0
  #steps = 0

  get #stepMs(): Millis {
    return this.#steps < STEADY_STEPS ? STEP_MS : STEADY_STEP_MS
  }

  /** A message has arrived: how long its receipt may wait. */
  arrived(nowMs: Millis): Millis {
    this.#lastMs = nowMs
    if (this.#promptLeft === 0) return this.#stepMs
    this.#promptLeft--
    return 0
  }

  /** A receipt was held back until now: how much longer it may wait. The last one was sent at `toldMs`. */
  due(nowMs: Millis, toldMs: Millis): Millis {
    // A sender that was silent for half a step waits for the receipt.
    if (nowMs - this.#lastMs < this.#stepMs / 2) {
      this.#steps++
      this.#prompt = PROMPT_MIN
      return Math.max(0, Math.min(this.#stepMs, toldMs + APART_MS - nowMs))
    }
    this.#steps = 0
    this.#promptLeft = this.#prompt
    this.#prompt = Math.min(2 * this.#prompt, PROMPT_MAX)
    return 0
  }
}
