// Keeps large payloads for members that have not fetched them, up to an age and a size.
// The oldest go first.

import type { Millis } from '../../../core/index.ts'
import { LatestQueue } from '../../base/async/latest-queue.ts'
import type { Alarm, Clock } from '../../base/clock.ts'

/** As long as members ask for events that they missed. */
export const KEPT_MS = 600_000
/** A payload counts as needed for this long after its last use, up to the second age. */
const NEEDED_MS = 5000
const NEEDED_AGE_MS_MAX = 30_000

interface Entry {
  readonly id: string
  readonly payload: Uint8Array
  readonly sinceMs: Millis
  usedMs: Millis
}

export class PayloadStore {
  readonly #clock: Clock
  readonly #bytesMax: number
  readonly #keptMs: Millis
  readonly #alarm: Alarm
  readonly #entries = new LatestQueue<Entry>()
  #bytes = 0

  constructor(clock: Clock, bytesMax: number, keptMs: Millis = KEPT_MS) {
    this.#keptMs = keptMs
    this.#clock = clock
    this.#bytesMax = bytesMax
    this.#alarm = clock.alarm(() => this.#expire())
  }

  get(id: string): Uint8Array | undefined {
    const entry = this.#entries.get(id)
    if (entry !== undefined) entry.usedMs = this.#clock.now()
    return entry?.payload
  }

  /** Drops payloads that are no longer needed until so many bytes fit. Otherwise returns when to try again. */
  makeRoom(sizeBytes: number): Millis | undefined {
    while (this.#entries.oldest !== undefined && this.#bytes + sizeBytes > this.#bytesMax) {
      const { sinceMs, usedMs } = this.#entries.oldest
      const neededUntilMs = Math.min(usedMs + NEEDED_MS, sinceMs + NEEDED_AGE_MS_MAX)
      if (neededUntilMs > this.#clock.now()) return neededUntilMs
      this.#dropOldest()
    }
    return undefined
  }

  /** Adds a payload with a new id. Drops older ones to make it fit, needed or not. */
  add(id: string, payload: Uint8Array): void {
    const nowMs = this.#clock.now()
    while (this.#entries.oldest !== undefined && this.#bytes + payload.length > this.#bytesMax)
      this.#dropOldest()
    if (this.#entries.size === 0) this.#alarm.set(nowMs + this.#keptMs)
    this.#entries.push(id, { id, payload, sinceMs: nowMs, usedMs: nowMs })
    this.#bytes += payload.length
  }

  /** The ids of the payloads that were added at this time or later. */
  idsSince(fromMs: Millis): string[] {
    return [...this.#entries.values()]
      .filter(({ sinceMs }) => sinceMs >= fromMs)
      .map(({ id }) => id)
  }

  close(): void {
    this.#alarm.clear()
    while (this.#entries.oldest !== undefined) this.#dropOldest()
  }

  #expire(): void {
    const nowMs = this.#clock.now()
    while (
      this.#entries.oldest !== undefined &&
      this.#entries.oldest.sinceMs + this.#keptMs <= nowMs
    )
      this.#dropOldest()
    if (this.#entries.oldest !== undefined)
      this.#alarm.set(this.#entries.oldest.sinceMs + this.#keptMs)
  }

  #dropOldest(): void {
    this.#bytes -= this.#entries.shift()?.payload.length ?? 0
  }
}
