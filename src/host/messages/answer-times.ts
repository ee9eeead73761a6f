// Measures how quickly each member answers the requests of one name that may go to any member. A handler can be
// slow on a member that is not late, as when its database hangs. It is slow only in comparison with the
// same handler on other members, so equal members keep equal shares however long their work takes.

import { BoundedMap } from '../../core/base/bounded-map.ts'
import type { Millis } from '../../core/index.ts'
import { Samples } from './samples.ts'

interface Row {
  readonly durations: Samples
  open: number
  askedMs: Millis
  /** Since then, it has had open requests and answered none. */
  owesSinceMs: Millis
}

const MEMBERS_MAX = 1024
/** A member is slow if all but one of so many answers were slow, or if it owes so many and sends none. */
const ANSWERS = 5
const OWED_MIN = 2
/** Slow is this multiple of another member's time, plus the margin. */
const SLOW_FACTOR = 4
const MARGIN_MS = 40
/** A slow member gets one request after this multiple of its shortest delay, to show whether it has recovered. */
const TRIAL_FACTOR = 4
const TRIAL_MS_MIN = 1000
const TRIAL_MS_MAX = 5000

export class AnswerTimes {
  readonly #rowByMember = new BoundedMap<string, Row>(MEMBERS_MAX)
  /** The two members that answered last. Each member is compared with them. */
  #last: Row | undefined
  #beforeLast: Row | undefined

  /** `wayMs` is the time that the member's distance explains. */
  isSlow(member: string, wayMs: Millis, nowMs: Millis): boolean {
    const row = this.#rowByMember.get(member)
    if (row === undefined) return false
    const delayMs = delayOf(row, nowMs) - wayMs
    if (delayMs < MARGIN_MS) return false
    const leastMs = Math.max(
      owedMs(row, nowMs),
      row.durations.isFull ? row.durations.quantile(0) : 0,
    )
    const trialMs = Math.min(Math.max(TRIAL_MS_MIN, TRIAL_FACTOR * leastMs), TRIAL_MS_MAX)
    if (nowMs - row.askedMs >= trialMs) return false
    return [this.#last, this.#beforeLast].some((other) => {
      if (other === undefined) return false
      const otherMs = Math.max(other.durations.quantile(0.8), delayOf(other, nowMs))
      return delayMs > SLOW_FACTOR * otherMs + MARGIN_MS
    })
  }

  /** Notes a request. `ended` must follow. */
  asked(member: string, nowMs: Millis): void {
    const row = this.#rowByMember.get(member) ?? this.#addRow(member)
    if (row.open++ === 0) row.owesSinceMs = nowMs
    row.askedMs = nowMs
  }

  /** `tookMs` is Infinity if the time ran out. It is undefined after other errors, since quick failures must attract no requests. */
  ended(member: string, tookMs: Millis | undefined, nowMs: Millis): void {
    const row = this.#rowByMember.get(member)
    if (row === undefined || row.open === 0) return
    row.open--
    if (tookMs === undefined) return
    row.durations.add(tookMs)
    if (!Number.isFinite(tookMs)) return
    row.owesSinceMs = nowMs
    if (row === this.#last) return
    this.#beforeLast = this.#last
    this.#last = row
  }

  forget(member: string): void {
    this.#rowByMember.delete(member)
  }

  #addRow(member: string): Row {
    const row = { durations: new Samples(ANSWERS), open: 0, askedMs: 0, owesSinceMs: 0 }
    this.#rowByMember.set(member, row)
    return row
  }
}

/** One quick answer proves nothing: its request may have come just before a block ended. */
function delayOf(row: Row, nowMs: Millis): Millis {
  const mayBeSlow = row.durations.countAbove(MARGIN_MS) >= ANSWERS - 1
  return Math.max(mayBeSlow ? row.durations.quantile(1 / ANSWERS) : 0, owedMs(row, nowMs))
}

function owedMs({ open, owesSinceMs }: Row, nowMs: Millis): Millis {
  return open >= OWED_MIN ? nowMs - owesSinceMs : 0
}
