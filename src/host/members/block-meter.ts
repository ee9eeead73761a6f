// Measures the blocks of this process's event loop. It runs only while members ask for its result, and its timer
// is frequent only after a block.

import type { Millis } from '../../core/index.ts'
import type { Clock } from '../base/clock.ts'
import { Deadline, NEVER } from '../base/deadline.ts'

const TICK_MS = 25
/** After this time without a block, ticks only take samples. Their period must not divide that of a usual habit. */
const SAMPLES = { afterMs: 10_000, tickMs: 230 }
/** A block is at least this long. */
const BLOCK_MS = 75
/** The meter stops after ticks of this total without a question. A deadline would pass during a long block. */
const RUN_MS = 5000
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
  #dueMs: Millis = 0
  #leftMs: Millis = 0

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.now()
    this.#alarm = new Deadline(clock, () => this.#tick())
  }

  /** The median length of the blocks if they are a habit, else 0. Keeps the meter running. */
  read(): Millis {
    const nowMs = this.#clock.now()
    const isStopped = this.#dueMs === 0
    this.#leftMs = RUN_MS
    if (isStopped) this.#planTick(nowMs)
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
    const lengthMs = endMs - this.#dueMs + TICK_MS
    if (lengthMs >= BLOCK_MS && endMs - this.#startMs > START_MS)
      this.#blocks.push({ endMs, lengthMs })
    if (this.#leftMs > 0) this.#planTick(endMs)
    else this.#dueMs = 0
  }

  #planTick(nowMs: Millis): void {
    const isCalm = nowMs - (this.#blocks.at(-1)?.endMs ?? -NEVER) >= SAMPLES.afterMs
    const tickMs = isCalm ? SAMPLES.tickMs : TICK_MS
    this.#leftMs -= tickMs
    this.#dueMs = nowMs + tickMs
    this.#alarm.by(this.#dueMs)
  }
}
