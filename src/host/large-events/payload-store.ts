// Keeps the payloads of large events for members that have not fetched them, up to an age and a size.
// The oldest go first.

import type { Millis } from '../../core/index.ts'
import type { Alarm, Clock } from '../clock.ts'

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
  next: Entry | undefined
}

export class PayloadStore {
  readonly #clock: Clock
  readonly #bytesMax: number
  readonly #alarm: Alarm
  readonly #entryById = new Map<string, Entry>()
  // A list of its own: finding the first key of a Map takes longer with each key deleted before it.
  #oldest: Entry | undefined
  #newest: Entry | undefined
  #bytes = 0

  constructor(clock: Clock, bytesMax: number) {
    this.#clock = clock
    this.#bytesMax = bytesMax
    this.#alarm = clock.alarm(() => this.#expire())
  }

  get(id: string): Uint8Array | undefined {
    const entry = this.#entryById.get(id)
    if (entry !== undefined) entry.usedMs = this.#clock.now()
    return entry?.payload
  }

  /** Drops payloads that are no longer needed until so many bytes fit. Otherwise returns when to try again. */
  makeRoom(sizeBytes: number): Millis | undefined {
    while (this.#oldest !== undefined && this.#bytes + sizeBytes > this.#bytesMax) {
      const { sinceMs, usedMs } = this.#oldest
      const neededUntilMs = Math.min(usedMs + NEEDED_MS, sinceMs + NEEDED_AGE_MS_MAX)
      if (neededUntilMs > this.#clock.now()) return neededUntilMs
      this.#drop(this.#oldest)
    }
    return undefined
  }

  /** Adds a payload with a new id. Drops older ones to make it fit, needed or not. */
  add(id: string, payload: Uint8Array): void {
    const nowMs = this.#clock.now()
    while (this.#oldest !== undefined && this.#bytes + payload.length > this.#bytesMax)
      this.#drop(this.#oldest)
    const entry: Entry = { id, payload, sinceMs: nowMs, usedMs: nowMs, next: undefined }
    if (this.#newest === undefined) this.#alarm.set(nowMs + KEPT_MS)
    else this.#newest.next = entry
    this.#oldest ??= entry
    this.#newest = entry
    this.#entryById.set(id, entry)
    this.#bytes += payload.length
  }

  /** The ids of the payloads that were added at this time or later. */
  idsSince(fromMs: Millis): string[] {
    return [...this.#entryById.values()]
      .filter(({ sinceMs }) => sinceMs >= fromMs)
      .map(({ id }) => id)
  }

  close(): void {
    this.#alarm.clear()
    while (this.#oldest !== undefined) this.#drop(this.#oldest)
  }

  #expire(): void {
    const nowMs = this.#clock.now()
    while (this.#oldest !== undefined && this.#oldest.sinceMs + KEPT_MS <= nowMs)
      this.#drop(this.#oldest)
    if (this.#oldest !== undefined) this.#alarm.set(this.#oldest.sinceMs + KEPT_MS)
  }

  #drop(oldest: Entry): void {
    this.#entryById.delete(oldest.id)
    this.#bytes -= oldest.payload.length
    this.#oldest = oldest.next
    if (oldest.next === undefined) this.#newest = undefined
  }
}
