// Finds the slow members that load balancing should skip. Requests of one name go round robin to the members with a
// handler. A slow member loses its turn, except for an occasional request, the trial, that shows whether it has recovered.
//
// A quick answer may be an error or come from a cache, so it does not prove that another member is unwell.
// The weaker the evidence against a member, the more members must be much quicker before it is skipped:
//
//   it hangs          half of its last 16 requests timed out, or it is silent unusually long   one member
//   it has degraded   three of them timed out, or its answers take much longer than before     one member
//   it reads late     even its receipts, which confirm that a request arrived, are late        half of all
//   it is just slow   its answers take over 250 ms, as they always did                         most
//
// Example, without network delay: A and B have answered in 20 ms, and then A's last five answers take 600 ms.
// "Much quicker" is then below (600 - 40) / 4 = 140 ms. A has degraded, since it takes over 250 ms and its usual
// time is below 140 ms. So B alone is enough, and A gets only one trial every 4 × 600 = 2400 ms. If A had always
// taken 600 ms, it would keep its turn, because one of two members is not most.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import { NEVER } from '../../base/deadline.ts'
import { Samples } from './samples.ts'

interface Row {
  readonly receipts: Waits
  readonly answers: Waits
  /** The times of more answers, so that rare long requests are among them. */
  readonly history: Samples
  /** 1 for a request whose time ran out, and 0 for an answer. */
  readonly timeouts: Samples
  /** 1 for a pause in the requests that followed an excusable delay, and 0 for another. */
  readonly pauses: Samples
  excusedUntilMs: Millis
  askedMs: Millis
  /** The shortest round trip of the link, which other traffic measures too. */
  linkMs: Millis
  /** The mean of `history` in good times. It rises slowly, and only while the member keeps its turn. */
  usualMs: Millis
  isPassedOver: boolean
}

const MEMBERS_MAX = 1024
/** A delay counts if all but one of so many requests had it, or if so many in a row are still open. */
const RECENT = 5
const OWED_MIN = 2
/** The numbers of values in a row's `history` and `timeouts`. */
const HISTORY = 50
const OUTCOMES = 16
const DEGRADED_TIMEOUTS = 3
/** One answer raises a member's usual time by at most this factor. */
const USUAL_RISE = 1.01
/** A handler that takes longer does not answer at once, however long the others take. */
const AT_ONCE_MS_MAX = 10
/** Much longer is this multiple of a time, plus the margin. */
const SLOW_FACTOR = 4
const MARGIN_MS = 40
/** Quicker answers are never slow. A cold cache needs requests to become warm. */
const SLOW_MS_MIN = 250
/** A slow member gets one request after this multiple of its shortest delay, to show whether it has recovered. */
const TRIAL_FACTOR = 4
const TRIAL_MS_MIN = 1000
const TRIAL_MS_MAX = 5000
/** So long a time without a request is a pause. */
const PAUSE_MS = 30_000
const SPARE_MS = 5000

export class AnswerTimes {
  readonly #rowByMember = new BoundedMap<string, Row>(MEMBERS_MAX)
  /** The member that ended the last search. If most members hang, it saves a search for each. */
  #quick = ''

  /**
   * Whether to skip a member. Also records the verdict, so that `ended` does not take a skipped member's times as usual.
   * `all` have the handler, with this member. `wayMs` is the time that its distance explains.
   */
  isSlow(
    member: string,
    all: ReadonlySet<string>,
    wayMs: Millis,
    nowMs: Millis,
    deadlineMs = NEVER,
  ): boolean {
    const row = this.#rowByMember.get(member)
    if (row === undefined) return false
    const isExcused = nowMs < row.excusedUntilMs && canWait(row, deadlineMs - nowMs, nowMs)
    row.isPassedOver = !isExcused && this.#losesTurn(row, all, wayMs, nowMs)
    return row.isPassedOver
  }

  /** Notes a request. `delivered` and `ended` must follow, in any order. */
  asked(member: string, nowMs: Millis, linkMs = NEVER, deadlineMs = NEVER): void {
    const row = this.#rowByMember.get(member) ?? this.#addRow(member)
    row.linkMs = linkMs
    if (nowMs - row.askedMs >= PAUSE_MS) endPause(row, deadlineMs - nowMs, nowMs)
    row.receipts.began(nowMs)
    row.answers.began(nowMs)
    row.askedMs = nowMs
  }

  /** `tookMs` is the time until the receipt. It is undefined if the member did not take the request. */
  delivered(member: string, tookMs: Millis | undefined): void {
    this.#rowByMember.get(member)?.receipts.ended(tookMs)
  }

  /** `tookMs` is Infinity if the time ran out, and undefined after other errors. */
  ended(member: string, tookMs: Millis | undefined): void {
    const row = this.#rowByMember.get(member)
    if (row === undefined) return
    row.answers.ended(tookMs)
    if (tookMs === undefined) return
    row.timeouts.add(Number.isFinite(tookMs) ? 0 : 1)
    if (!Number.isFinite(tookMs)) return
    row.history.add(tookMs)
    const usualMsMax = Math.max(1, row.usualMs) * (row.isPassedOver ? 1 : USUAL_RISE)
    if (row.answers.recent.isFull) row.usualMs = Math.min(row.history.mean, usualMsMax)
  }

  forget(member: string): void {
    this.#rowByMember.delete(member)
  }

  #losesTurn(row: Row, all: ReadonlySet<string>, wayMs: Millis, nowMs: Millis): boolean {
    const delayMs = row.answers.delayMs(nowMs) - wayMs
    if (delayMs < MARGIN_MS || isTrialDue(row, nowMs)) return false
    const isQuicker = (other: Row) => other.answers.areWithin(muchLessThan(delayMs), nowMs)
    if (hangs(row, wayMs, nowMs)) return this.#hasAtLeast(1, all, isQuicker)
    const isHealthy = (other: Row) => isQuicker(other) && !answersAtOnce(other, row)
    if (hasDegraded(row, delayMs) && this.#hasAtLeast(1, all, isHealthy)) return true
    if (readsLate(row, wayMs, nowMs)) return this.#hasAtLeast(all.size / 2, all, isQuicker)
    return delayMs > SLOW_MS_MIN && this.#hasAtLeast((all.size + 1) / 2, all, isQuicker)
  }

  #hasAtLeast(needed: number, all: ReadonlySet<string>, test: (row: Row) => boolean): boolean {
    const isQuick = (member: string) => {
      const row = this.#rowByMember.get(member)
      return row !== undefined && test(row)
    }
    if (needed === 1 && all.has(this.#quick) && isQuick(this.#quick)) return true
    let found = 0
    for (const member of all) {
      if (!isQuick(member) || ++found < needed) continue
      this.#quick = member
      return true
    }
    return false
  }

  #addRow(member: string): Row {
    const row = {
      receipts: new Waits(),
      answers: new Waits(),
      history: new Samples(HISTORY),
      timeouts: new Samples(OUTCOMES),
      pauses: new Samples(RECENT),
      excusedUntilMs: 0,
      askedMs: 0,
      linkMs: Number.POSITIVE_INFINITY,
      usualMs: Number.POSITIVE_INFINITY,
      isPassedOver: false,
    }
    this.#rowByMember.set(member, row)
    return row
  }
}

const muchLessThan = (ms: Millis) => (ms - MARGIN_MS) / SLOW_FACTOR
const roundTripMs = ({ receipts }: Row) => receipts.shortestMs ?? 0

/** Its requests time out, or it has been silent for much longer than its own answers take. */
function hangs({ answers, history, timeouts }: Row, wayMs: Millis, nowMs: Millis): boolean {
  // A few long requests may time out on a healthy member too.
  if (timeouts.countAbove(0) >= OUTCOMES / 2) return true
  return history.countAbove(muchLessThan(answers.owedMs(nowMs) - wayMs)) === 0
}

function hasDegraded({ timeouts, usualMs }: Row, delayMs: Millis): boolean {
  if (timeouts.countAbove(0) >= DEGRADED_TIMEOUTS) return true
  return delayMs > SLOW_MS_MIN && usualMs < muchLessThan(delayMs)
}

/** Whether `other` takes far less time than the work usually takes on `row`, as errors do. */
function answersAtOnce(other: Row, row: Row): boolean {
  const workMs = Math.min((row.usualMs - roundTripMs(row)) / SLOW_FACTOR, AT_ONCE_MS_MAX)
  return other.answers.recent.areBelow(roundTripMs(other) + workMs)
}

function readsLate(row: Row, wayMs: Millis, nowMs: Millis): boolean {
  // By its receipts alone, a member that was busy from the first request on would seem distant.
  const distanceMs = Math.min(row.linkMs, roundTripMs(row))
  return row.receipts.delayMs(nowMs) - Math.max(wayMs, 2 * distanceMs) > MARGIN_MS
}

/**
 * Excuses late reads that came only once, for the batch that ends a pause. One block or lost packet
 * delays a whole batch, and during a pause no trial can show that it has passed.
 */
function endPause(row: Row, leftMs: Millis, nowMs: Millis): void {
  const { answers, pauses, receipts } = row
  const workMs = answers.delayMs(nowMs) - receipts.delayMs(nowMs)
  const isExcusable =
    workMs < SLOW_MS_MIN && readsLate(row, 0, nowMs) && canWait(row, leftMs, nowMs)
  if (isExcusable && pauses.countAbove(0) === 0) row.excusedUntilMs = nowMs + MARGIN_MS
  pauses.add(Number(isExcusable))
}

/** Whether a request would end in time even after a much longer delay. */
function canWait({ answers }: Row, leftMs: Millis, nowMs: Millis): boolean {
  return answers.areWithin(leftMs - SPARE_MS, nowMs)
}

function isTrialDue({ answers, askedMs }: Row, nowMs: Millis): boolean {
  const { recent } = answers
  const leastMs = Math.max(answers.owedMs(nowMs), recent.isFull ? recent.quantile(0) : 0)
  return nowMs - askedMs >= Math.min(Math.max(TRIAL_MS_MIN, TRIAL_FACTOR * leastMs), TRIAL_MS_MAX)
}

/** The waits for one kind of reply of one member. */
class Waits {
  readonly recent = new Samples(RECENT)
  /** That of receipts shows the distance of a member whose round trip is not known yet. */
  shortestMs: Millis | undefined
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
    if (tookMs !== undefined) this.shortestMs = Math.min(this.shortestMs ?? tookMs, tookMs)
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
