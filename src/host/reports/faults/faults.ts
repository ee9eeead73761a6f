// Counts the faults of fault-table.ts on this member, and remembers the recent ones for its report.
// An episode of a fault ends after `RECENT_MS` without it, so a finding ends by itself.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { type CountedFault, countedFaults } from './fault-table.ts'

export const RECENT_MS = 600_000
const SAMPLE_MS = 10_000
const SUBJECTS_MAX = 5
const SUBJECT_LENGTH_MAX = 255
const UNREADABLE_MAX = 10
const REASON_LENGTH_MAX = 300

type Counters = Readonly<Record<string, number>>

/** A shared value that a schema or codec has refused. */
export interface UnreadableValue {
  readonly type: 'map' | 'multi' | 'custom'
  readonly map: string
  readonly key: string
  /** It may quote the value, so it belongs in no finding and no metric. */
  readonly reason: string
}

interface Episode {
  count: number
  readonly firstMs: Millis
  lastMs: Millis
  readonly lastMsBySubject: BoundedMap<string, Millis>
}

/** The total of each fault that the core or the transport counts. */
export function sampledTotals(counters: Counters): (readonly [CountedFault, number])[] {
  return Object.entries(countedFaults)
    .filter(([, { isSampled }]) => isSampled)
    .map(([fault, { metrics }]) => [
      fault as CountedFault,
      metrics.reduce((sum, name) => sum + (counters[name] ?? 0), 0),
    ])
}

export class Faults {
  readonly #clock: Clock
  readonly #counters: () => Counters
  readonly #totals = new Map<CountedFault, number>()
  readonly #episodes = new Map<CountedFault, Episode>()
  readonly #unreadable = new BoundedMap<string, readonly [UnreadableValue, Millis]>(UNREADABLE_MAX)
  #sampleAtMs = 0

  constructor(clock: Clock, counters: () => Counters) {
    this.#clock = clock
    this.#counters = counters
  }

  /** `subject` names the topic, map, lock or queue. It must not contain a payload. */
  count(fault: CountedFault, subject?: string, times = 1): void {
    const nowMs = this.#clock.now()
    let episode = this.#episodes.get(fault)
    if (episode === undefined || nowMs - episode.lastMs >= RECENT_MS) {
      const lastMsBySubject = new BoundedMap<string, Millis>(SUBJECTS_MAX)
      episode = { count: 0, firstMs: nowMs, lastMs: nowMs, lastMsBySubject }
      this.#episodes.set(fault, episode)
    }
    episode.count += times
    episode.lastMs = nowMs
    if (subject) episode.lastMsBySubject.setNewest(subject.slice(0, SUBJECT_LENGTH_MAX), nowMs)
    this.#totals.set(fault, (this.#totals.get(fault) ?? 0) + times)
  }

  countUnreadable({ type, map, key, reason }: UnreadableValue): void {
    this.count('unreadable', map)
    const value = { type, map, key, reason: reason.slice(0, REASON_LENGTH_MAX) }
    this.#unreadable.setNewest(JSON.stringify([type, map, key]), [value, this.#clock.now()])
  }

  /** The latest come first. */
  recentUnreadable(): UnreadableValue[] {
    const nowMs = this.#clock.now()
    return [...this.#unreadable]
      .flatMap(([, [value, ms]]) => (nowMs - ms < RECENT_MS ? value : []))
      .reverse()
  }

  /** Dates the rises of the counters. The ticks of the core call it, so it needs no timer. */
  tick(nowMs: Millis): void {
    if (nowMs < this.#sampleAtMs) return
    this.#sampleAtMs = nowMs + SAMPLE_MS
    this.#sample()
  }

  /** Counts since the start. A fault that never happened is missing. */
  totals(): ReadonlyMap<CountedFault, number> {
    this.#sample()
    return this.#totals
  }

  recent() {
    this.#sample()
    const nowMs = this.#clock.now()
    return [...this.#episodes]
      .filter(([, { lastMs }]) => nowMs - lastMs < RECENT_MS)
      .map(([fault, { count, firstMs, lastMs, lastMsBySubject }]) => ({
        fault,
        count,
        firstAgoMs: nowMs - firstMs,
        lastAgoMs: nowMs - lastMs,
        subjects: [...lastMsBySubject].flatMap(([one, ms]) => (nowMs - ms < RECENT_MS ? one : [])),
      }))
  }

  #sample(): void {
    for (const [fault, total] of sampledTotals(this.#counters())) {
      const rise = total - (this.#totals.get(fault) ?? 0)
      if (rise > 0) this.count(fault, undefined, rise)
    }
  }
}
