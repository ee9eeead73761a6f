// The usual round trip to each member: the shortest of its recent ones. An average would grow with the
// member's blocks, and hide them.

import type { Millis } from '../../../core/index.ts'
import { NEVER } from '../../base/deadline.ts'

interface Row {
  /** The shortest round trips of the present window, and of it and the one before. */
  windowMs: Millis
  shortestMs: Millis
  windowEndMs: Millis
  samples: number
}

/** A window lasts at least this long, so a path that has become longer shows after two of them. */
const WINDOW_MS = 30_000
/** Fewer samples may all come from blocks, as while a process loads its code. */
const SAMPLES_MIN = 8

export class RoundTrips {
  readonly #rowByName = new Map<string, Row>()
  /** Kept until one of the round trips changes. */
  #medianMs: Millis | undefined

  /** A member with few samples counts as no more distant than the others. */
  usualMs(name: string): Millis {
    const row = this.#rowByName.get(name)
    if (row !== undefined && row.samples >= SAMPLES_MIN) return row.shortestMs
    this.#medianMs ??= this.#median()
    return Math.min(row?.shortestMs ?? NEVER, this.#medianMs)
  }

  /** The member is at most this distant, however few its samples are. Undefined without any. */
  shortestMs(name: string): Millis | undefined {
    return this.#rowByName.get(name)?.shortestMs
  }

  note(name: string, tookMs: Millis, nowMs: Millis): void {
    const row = this.#rowByName.get(name) ?? this.#addRow(name, nowMs)
    const beforeMs = row.shortestMs
    row.windowMs = Math.min(row.windowMs, tookMs)
    row.shortestMs = Math.min(beforeMs, tookMs)
    if (++row.samples % SAMPLES_MIN === 0 && nowMs >= row.windowEndMs) {
      row.shortestMs = row.windowMs
      row.windowMs = NEVER
      row.windowEndMs = nowMs + WINDOW_MS
    }
    if (row.shortestMs !== beforeMs) this.#medianMs = undefined
  }

  /** Keeps the round trip for a further window, because all samples of a slow member may come from blocks. */
  keep(name: string): void {
    const row = this.#rowByName.get(name)
    if (row !== undefined) row.windowMs = row.shortestMs
  }

  forget(name: string): void {
    if (this.#rowByName.delete(name)) this.#medianMs = undefined
  }

  #addRow(name: string, nowMs: Millis): Row {
    const row = { windowMs: NEVER, shortestMs: NEVER, windowEndMs: nowMs + WINDOW_MS, samples: 0 }
    this.#rowByName.set(name, row)
    return row
  }

  #median(): Millis {
    const all = Float64Array.from(this.#rowByName.values(), (row) => row.shortestMs).sort()
    return all[(all.length - 1) >> 1] ?? 0
  }
}
