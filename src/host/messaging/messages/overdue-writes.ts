// Follows the writes for which messages have stopped waiting (earlier-writes.ts).
//
// Listeners may have cached old values meanwhile. A gap at that moment would make them read the same ones again,
// so it comes when the writes do. Writes that have ended with their process never come, and need no gap.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis, StateReads, WriteMark } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'

const FEEDS_MAX = 1024
const LOOK_MS = 1000
/** A feed is followed for so long after the last message that has named it. */
const FOLLOWED_MS = 600_000

export interface OverdueWritesParts {
  readonly clock: Clock
  readonly reads: StateReads
  readonly onArrived: () => void
}

interface Overdue {
  /** The mark whose wait has ended. */
  readonly awaited: WriteMark
  /** This node has no room for the writes, or their stamps are in the future. */
  readonly isRefused: boolean
  /** The highest mark that a message has brought since. */
  latest: WriteMark
  untilMs: Millis
}

export class OverdueWrites {
  readonly #parts: OverdueWritesParts
  readonly #byFeed = new BoundedMap<string, Overdue>(FEEDS_MAX)
  readonly #deadline: Deadline

  constructor(parts: OverdueWritesParts) {
    this.#parts = parts
    this.#deadline = new Deadline(parts.clock, () => this.#look())
  }

  add(mark: WriteMark, isRefused: boolean): void {
    const nowMs = this.#parts.clock.now()
    const latest = later(mark, this.#byFeed.get(feedOf(mark))?.latest)
    this.#byFeed.set(feedOf(mark), {
      awaited: mark,
      isRefused,
      latest,
      untilMs: nowMs + FOLLOWED_MS,
    })
    this.#deadline.by(nowMs + LOOK_MS)
  }

  /** Notes a missing mark if an earlier one of its feed is still overdue. Its wait would take the whole limit too. */
  extend(mark: WriteMark): boolean {
    const { clock, reads } = this.#parts
    const overdue = this.#byFeed.get(feedOf(mark))
    if (overdue === undefined || reads.holds(overdue.awaited)) return false
    overdue.latest = later(mark, overdue.latest)
    overdue.untilMs = clock.now() + FOLLOWED_MS
    return true
  }

  /** Whether a message has gone on without this missing mark, although this node would take its writes. */
  isLate(mark: WriteMark): boolean {
    const { clock, reads } = this.#parts
    const overdue = this.#byFeed.get(feedOf(mark))
    if (overdue === undefined || overdue.isRefused || reads.lacksRoom?.() === true) return false
    overdue.untilMs = clock.now() + FOLLOWED_MS
    return true
  }

  close(): void {
    this.#deadline.stop()
  }

  #look(): void {
    const { clock, onArrived, reads } = this.#parts
    let hasArrived = false
    for (const [feed, { latest, untilMs }] of this.#byFeed) {
      const isHere = reads.holds(latest)
      hasArrived ||= isHere
      if (isHere || untilMs <= clock.now()) this.#byFeed.delete(feed)
    }
    if (this.#byFeed.size > 0) this.#deadline.by(clock.now() + LOOK_MS)
    if (hasArrived) onArrived()
  }
}

const later = (one: WriteMark, other = one) => (other.version > one.version ? other : one)

export const feedOf = ({ name, channel, generation }: WriteMark) =>
  `${channel} ${generation} ${name}`
