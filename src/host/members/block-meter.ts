// Measures the blocks of this process's event loop. It needs a frequent timer, so it runs only while
// members ask for its result.

import type { Millis } from '../../core/index.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline } from '../base/deadline.ts'

const TICK_MS = 25
/** Two ticks this far apart show a block. */
const BLOCK_MS = 75
/** The meter stops after so many ticks without a question. A time would run out during a long block. */
const TICKS_MAX = 200
/** A new process loads its code for this time. */
const START_MS = 10_000
/** Blocks are a habit if the last minute has so many, over such a span, and of such a total. */
const KEPT_MS = 60_000
const HABIT = { blocks: 3, spanMs: 10_000, totalMs: 2000 }
/** The habit ends after this time without a block. */
const CALM_MS = 30_000

export class BlockMeter {
  readonly #clock: Clock
  readonly #alarm: Deadline
  readonly #startMs: Millis
  #blocks: { readonly endMs: Millis; readonly lengthMs: Millis }[] = []
  #tickMs: Millis = 0
  #ticksLeft = 0

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.now()
    this.#alarm = new Deadline(clock, () => this.#tick())
  }

  /** The median length of the blocks if they are a habit, else 0. Keeps the meter running. */
  read(): Millis {
    const nowMs = this.#clock.now()
    if (this.#ticksLeft === 0) this.#planTick(nowMs)
    this.#ticksLeft = TICKS_MAX
    const blocks = this.#blocks.filter(({ endMs }) => nowMs - endMs < KEPT_MS)
    this.#blocks = blocks
    const [first, last] = [blocks[0], blocks.at(-1)]
    if (!first || !last || blocks.length < HABIT.blocks) return 0
    if (last.endMs - first.endMs < HABIT.spanMs || nowMs - last.endMs >= CALM_MS) return 0
    const lengths = blocks.map(({ lengthMs }) => lengthMs).sort((a, b) => a - b)
    // The longest one does not count, so one pause makes no habit of a few short blocks.
    const totalMs = lengths.slice(0, -1).reduce((sum, ms) => sum + ms, 0)
    return totalMs < HABIT.totalMs ? 0 : Math.round(lengths[lengths.length >> 1] ?? 0)
  }

  stop(): void {
    this.#alarm.stop()
  }

  #tick(): void {
    const endMs = this.#clock.now()
    const lengthMs = endMs - this.#tickMs
    if (lengthMs >= BLOCK_MS && endMs - this.#startMs > START_MS)
      this.#blocks.push({ endMs, lengthMs })
    if (--this.#ticksLeft > 0) this.#planTick(endMs)
  }

  #planTick(nowMs: Millis): void {
    this.#tickMs = nowMs
    this.#alarm.by(nowMs + TICK_MS)
  }
}
