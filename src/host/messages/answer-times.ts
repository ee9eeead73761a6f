// Judges which members lose their turn for the requests of one name that may go to any member.
//
// A quick answer may be an error or come from a cache, so it does not prove that another member is unwell.
// The weaker the evidence against a member, the more members must be much quicker: one if it hangs, half
// of all if it reads requests late, and most if only its answers are slow.

import { BoundedMap } from '../../core/base/bounded-map.ts'
import type { Millis } from '../../core/index.ts'
import { Samples } from './samples.ts'

/** A request that has ended. */
export interface Outcome {
  /** Infinity if the time ran out. Undefined after other errors. */
  readonly tookMs: Millis | undefined
  readonly limitMs: Millis
}

interface Row {
  readonly receipts: Waits
  readonly answers: Waits
  /** The times of more answers, so that rare long requests are among them. */
  readonly history: Samples
  askedMs: Millis
  /** The limit of the latest request whose time ran out. */
  missedLimitMs: Millis
}

const MEMBERS_MAX = 1024
/** A delay counts if all but one of so many requests had it, or if so many in a row are still open. */
const RECENT = 5
const OWED_MIN = 2
const HISTORY = 50
/** Much longer is this multiple of a time, plus the margin. */
const SLOW_FACTOR = 4
const MARGIN_MS = 40
/** Quicker answers are never slow. A cold cache needs requests to become warm. */
const SLOW_MS_MIN = 250
/** A slow member gets one request after this multiple of its shortest delay, to show whether it has recovered. */
const TRIAL_FACTOR = 4
const TRIAL_MS_MIN = 1000
const TRIAL_MS_MAX = 5000

export class AnswerTimes {
  readonly #rowByMember = new BoundedMap<string, Row>(MEMBERS_MAX)

  /** `all` have the handler, with this member. `wayMs` is the time that its distance explains. */
  isSlow(member: string, all: ReadonlySet<string>, wayMs: Millis, nowMs: Millis): boolean {
    const row = this.#rowByMember.get(member)
    if (row === undefined) return false
    const delayMs = row.answers.delayMs(nowMs) - wayMs
    if (delayMs < MARGIN_MS || isTrialDue(row, nowMs)) return false
    const areQuicker = (needed: number, thanMs: Millis) =>
      this.#answerWithin(all, needed, muchLessThan(thanMs), nowMs)
    if (hangs(row, wayMs, nowMs)) return areQuicker(1, delayMs)
    if (areQuicker(all.size / 2, row.receipts.delayMs(nowMs) - wayMs)) return true
    return delayMs > SLOW_MS_MIN && areQuicker((all.size + 1) / 2, delayMs)
  }

  /** Notes a request. `delivered` and `ended` must follow, in any order. */
  asked(member: string, nowMs: Millis): void {
    const row = this.#rowByMember.get(member) ?? this.#addRow(member)
    row.receipts.began(nowMs)
    row.answers.began(nowMs)
    row.askedMs = nowMs
  }

  /** `tookMs` is the time until the receipt. It is undefined if the member did not take the request. */
  delivered(member: string, tookMs: Millis | undefined): void {
    this.#rowByMember.get(member)?.receipts.ended(tookMs)
  }

  ended(member: string, { tookMs, limitMs }: Outcome): void {
    const row = this.#rowByMember.get(member)
    if (row === undefined) return
    row.answers.ended(tookMs)
    if (tookMs !== undefined) row.history.add(tookMs)
    if (tookMs === Number.POSITIVE_INFINITY) row.missedLimitMs = limitMs
  }

  forget(member: string): void {
    this.#rowByMember.delete(member)
  }

  /** Whether at least `needed` members have given all their recent answers within this time. */
  #answerWithin(all: Iterable<string>, needed: number, withinMs: Millis, nowMs: Millis): boolean {
    if (withinMs <= 0) return false
    let found = 0
    for (const member of all) {
      if (this.#rowByMember.get(member)?.answers.areWithin(withinMs, nowMs)) found++
      if (found >= needed) return true
    }
    return false
  }

  #addRow(member: string): Row {
    const [receipts, answers, history] = [new Waits(), new Waits(), new Samples(HISTORY)]
    const row = { receipts, answers, history, askedMs: 0, missedLimitMs: 0 }
    this.#rowByMember.set(member, row)
    return row
  }
}

const muchLessThan = (ms: Millis) => (ms - MARGIN_MS) / SLOW_FACTOR

/** Its requests time out, or it has been silent for much longer than its own answers take. */
function hangs({ answers, history, missedLimitMs }: Row, wayMs: Millis, nowMs: Millis): boolean {
  const hasMissed = answers.recent.countAbove(Number.MAX_VALUE) > 0
  // A single long request may time out on a healthy member too.
  if (hasMissed) return answers.delayMs(nowMs) > missedLimitMs / 2
  return history.countAbove(muchLessThan(answers.owedMs(nowMs) - wayMs)) === 0
}

function isTrialDue({ answers, askedMs }: Row, nowMs: Millis): boolean {
  const { recent } = answers
  const leastMs = Math.max(answers.owedMs(nowMs), recent.isFull ? recent.quantile(0) : 0)
  return nowMs - askedMs >= Math.min(Math.max(TRIAL_MS_MIN, TRIAL_FACTOR * leastMs), TRIAL_MS_MAX)
}

/** The waits for one kind of reply of one member. */
class Waits {
  readonly recent = new Samples(RECENT)
  #open = 0
  /** The open waits that began after the last reply, and the start of the first one. */
  #owed = 0
  #owesSinceMs: Millis = 0

  began(nowMs: Millis): void {
    this.#open++
    if (this.#owed++ === 0) this.#owesSinceMs = nowMs
  }

  ended(tookMs: Millis | undefined): void {
    if (this.#open === 0) return
    this.#open--
    this.#owed = Number.isFinite(tookMs) ? 0 : Math.min(this.#owed, this.#open)
    if (tookMs !== undefined) this.recent.add(tookMs)
  }

  owedMs(nowMs: Millis): Millis {
    return this.#owed >= OWED_MIN ? nowMs - this.#owesSinceMs : 0
  }

  /** One quick reply proves nothing: its request may have come just before a block ended. */
  delayMs(nowMs: Millis): Millis {
    const mayBeSlow = this.recent.countAbove(MARGIN_MS) >= RECENT - 1
    return Math.max(mayBeSlow ? this.recent.quantile(1 / RECENT) : 0, this.owedMs(nowMs))
  }

  areWithin(ms: Millis, nowMs: Millis): boolean {
    return this.recent.areBelow(ms) && this.owedMs(nowMs) < ms
  }
}
