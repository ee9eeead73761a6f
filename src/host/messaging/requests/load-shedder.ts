// Load shedding for one handler: refuses requests that can no longer end in time. Under overload the oldest request
// would otherwise always begin just before its deadline, so that no answer reaches its caller.
// A run is one call of the handler, and a miss is a run that ends after its deadline.
//
// Requests queue in two places: before the handler, for the event loop, and inside it, as for a pool
// of connections. Invariant: nothing is refused until runs have missed their deadlines because of such
// a queue. So a burst that fits is answered whole, and a handler that is evenly slow always runs.
//
// Example for `QueueBefore`: a handler computes for 100 ms, and the limit is 1000 ms. In a lasting queue, a request reaches
// it with 50 ms left, and ends too late. From then on, a queued request needs 1.15 × 100 + 10 = 125 ms. One with
// 80 ms left is refused, which takes no time, so the next with 130 ms left ends in time. After 1000 ms without a
// miss or refusal, all requests run again.
//
// Example for `QueueInside`: a handler awaits a query of 100 ms on a pool of 10 connections, which serves 100 requests a
// second. If 200 arrive each second, the pool's queue grows, and runs miss the limit of 1000 ms. They end in order, and
// their time grows with the number of open runs, which tells a queue from a slow query. After about 30 misses in a row,
// only about 0.8 × 100 = 80 runs may be open at once. These end in time, and further requests are refused.

import type { Millis } from '../../../core/index.ts'
import { Samples } from './samples.ts'

/** The situation in which a request reaches its handler. */
export interface Arrival {
  readonly atMs: Millis
  readonly timeoutMs: Millis
  /** The time for the run: the limit, less the wait so far and the way through the network. */
  readonly leftMs: Millis
  readonly waitedMs: Millis
  /** The runs of this handler at work, with this one. */
  readonly runs: number
  /** The runs of this handler that have ended so far. */
  readonly ends: number
}

/** The number of recent runs from which the next one is predicted. */
const SAMPLES = 16
/** A request has queued if it has waited for this share of its limit. */
const QUEUED_SHARE = 0.1
/** Predictions are this much too long, since runs and answers vary. */
const CAUTION = 1.15
const SPARE_MS = 10
/** The queue for the event loop stands if it takes longer to empty. */
const STANDS_MS = 40
/** An overload is over after this time without a miss or refusal. Standing queues and quick runs count as long. */
const CALM_MS = 1000
/** A block causes no refusals while this share of the runs is quick. */
const MANY_SHARE = 0.25
/** Such a run takes less than this time, and less than this share of the time that it has left. */
const SHORT_MS = 100
const SHORT_SHARE = 0.05
/** A queue inside the handler counts after so many misses in a row, plus this share of its length. */
const MISSES_MIN = 4
const MISSES_SHARE = 0.25
/** That queue may take this share of a request's time. The rest is for jitter. */
const FILL_SHARE = 0.8
/** Beside half as many others, a run in that queue takes between these shares of the time. */
const HALF_SHARE_MIN = 0.3
const HALF_SHARE_MAX = 0.8
/** A run in that queue ends in its turn, give or take this share of the runs. */
const DISORDER_SHARE = 0.15
/** A run has bypassed that queue if it overtook this share of the runs. */
const BYPASS_SHARE = 0.75
/** With this share of its length, that queue must be quicker than at its onset. */
const FEW_SHARE = 0.7
/** The estimated rate of that queue rises at this share of the speed at which it falls. */
const RISE_SHARE = 0.2
/** A run that took less than this share of its time, and of the time that others missed, has met no full queue. */
const QUICK_SHARE = 0.25

export class LoadShedder {
  readonly #before = new QueueBefore()
  readonly #inside = new QueueInside()
  #lastEndMs: Millis = 0

  refuses(arrival: Arrival): boolean {
    this.#before.arrived(arrival)
    // Only runs can correct a prediction, so an old one must not keep them all from starting.
    const isStalled = arrival.atMs - this.#lastEndMs > arrival.timeoutMs
    return this.#inside.refuses(arrival, isStalled) || (!isStalled && this.#before.refuses(arrival))
  }

  /** `ends` counts the runs that have ended, with this one. */
  ended(arrival: Arrival, nowMs: Millis, ends: number): void {
    this.#before.ended(arrival, nowMs - arrival.atMs, nowMs - this.#lastEndMs)
    this.#lastEndMs = nowMs
    this.#inside.ended(arrival, nowMs - arrival.atMs, arrival.runs - (ends - arrival.ends))
  }
}

/**
 * A request that has queued for the event loop needs as much time as most recent runs took.
 * That queue stands while each request was already waiting when the one before it arrived.
 */
class QueueBefore {
  readonly #durations = new Samples(SAMPLES)
  /** Positive while many runs are quick. It fades with time, since the last few ends after a block are all slow. */
  #quickness = 0
  #firstQueuedMs: Millis = 0
  #lastQueuedMs: Millis = 0
  #stoodMs = Number.NEGATIVE_INFINITY
  /** The time of the latest refusal, or of the latest miss that only the queue has caused. */
  #troubleMs = Number.NEGATIVE_INFINITY

  arrived(arrival: Arrival): void {
    if (!hasQueued(arrival)) return
    const { atMs, waitedMs } = arrival
    if (atMs - waitedMs + SPARE_MS > this.#lastQueuedMs) this.#firstQueuedMs = atMs
    this.#lastQueuedMs = atMs
    if (atMs - this.#firstQueuedMs > STANDS_MS) this.#stoodMs = atMs
  }

  refuses(arrival: Arrival): boolean {
    const { atMs, leftMs, timeoutMs } = arrival
    if (atMs - this.#troubleMs >= CALM_MS || !hasQueued(arrival)) return false
    const needsMs = this.#durations.quantile(0.8)
    // If runs outlast the whole limit, the wait is not the cause.
    if (needsMs > timeoutMs || leftMs >= CAUTION * needsMs + SPARE_MS) return false
    if (this.#hasRoom(atMs)) return false
    this.#troubleMs = atMs
    return true
  }

  ended(arrival: Arrival, tookMs: Millis, sinceLastEndMs: Millis): void {
    this.#durations.add(tookMs)
    this.#quickness *= Math.exp(-sinceLastEndMs / CALM_MS)
    this.#quickness +=
      Number(tookMs < Math.min(SHORT_MS, SHORT_SHARE * arrival.leftMs)) - MANY_SHARE
    if (hasQueued(arrival) && tookMs > arrival.leftMs && tookMs < arrival.timeoutMs)
      this.#troubleMs = arrival.atMs + tookMs
  }

  /**
   * After a mere block the queue empties at once, and a refusal would help no other request. It also
   * empties at once if runs compute after an `await`, but then the event loop delays even quick runs.
   */
  #hasRoom(atMs: Millis): boolean {
    return atMs - this.#stoodMs >= CALM_MS && this.#quickness > 0
  }
}

const hasQueued = ({ waitedMs, timeoutMs }: Arrival) => waitedMs > QUEUED_SHARE * timeoutMs

/** A queue inside the handler that has made runs miss. */
interface InnerQueue {
  /** The run that showed it. */
  readonly onset: Arrival
  readonly onsetTookMs: Millis
  runsPerMs: number
  /** The time of the latest miss or refusal. */
  troubleMs: Millis
  /** A slow run among so few raises a doubt: either the queue has slowed, or there is none. */
  fewRuns: number
  /** The handler drains, so that a run with none ahead can decide. */
  isInDoubt: boolean
}

/**
 * In such a queue, the time of a run is in proportion to the runs at work when it began (Little's law).
 * Every miss is tested for that, so a queue that jitter hides at first is found as it grows.
 */
class QueueInside {
  /** The recent time of a run, by `levelOf` its `runs`. */
  readonly #tookMsByLevel: Millis[] = []
  /** The start of the latest run that overtook most others. */
  #bypassMs = Number.NEGATIVE_INFINITY
  /** The end of the latest run, if it missed its deadline. */
  #lastMissMs = Number.NEGATIVE_INFINITY
  #misses = 0
  /** The misses that a queue explains, less the answers between them. */
  #queuedMisses = 0
  /** Becomes the queue after enough misses in a row. */
  #suspected: InnerQueue | undefined
  #queue: InnerQueue | undefined

  refuses({ atMs, runs, leftMs }: Arrival, isStalled: boolean): boolean {
    if (this.#queue?.isInDoubt ? isStalled : runs === 1) this.#forget()
    const queue = this.#queue
    if (queue === undefined || isStalled) return false
    if (runs === 1) {
      queue.isInDoubt = false
      queue.fewRuns /= 2
      return false
    }
    // A request with ample time for the slow runs ends in time if there is no queue.
    const isDoubted = queue.isInDoubt && FILL_SHARE * leftMs < queue.onsetTookMs
    if (!isDoubted && runs <= FILL_SHARE * queue.runsPerMs * leftMs) return false
    queue.troubleMs = atMs
    return true
  }

  ended(arrival: Arrival, tookMs: Millis, overtaken: number): void {
    const { atMs, runs, leftMs } = arrival
    const level = levelOf(runs)
    this.#tookMsByLevel[level] = ((this.#tookMsByLevel[level] ?? tookMs) + tookMs) / 2
    if (tookMs <= leftMs && overtaken > BYPASS_SHARE * runs) {
      // The next request may need no queue either, as with a cache.
      this.#bypassMs = Math.max(this.#bypassMs, atMs)
      this.#forget()
    } else if (this.#queue === undefined) this.#detect(arrival, tookMs, overtaken)
    else this.#adjust(this.#queue, arrival, tookMs)
    this.#lastMissMs = tookMs > leftMs ? atMs + tookMs : Number.NEGATIVE_INFINITY
  }

  #detect(arrival: Arrival, tookMs: Millis, overtaken: number): void {
    const { atMs, runs, leftMs } = arrival
    if (tookMs <= leftMs || atMs <= this.#bypassMs) {
      this.#misses = 0
      this.#queuedMisses = Math.max(0, this.#queuedMisses - 1)
      // Jitter lets single runs through a full queue. Only a shorter queue ends the suspicion.
      if (runs < FILL_SHARE * (this.#suspected?.onset.runs ?? 0)) this.#forget()
      return
    }
    this.#misses++
    const isInTurn = Math.abs(overtaken) <= DISORDER_SHARE * runs
    if (isInTurn && this.#growsWithRuns(runs, tookMs) && ++this.#queuedMisses >= MISSES_MIN)
      this.#suspected ??= innerQueueOf(arrival, tookMs)
    if (this.#suspected === undefined) return
    if (this.#misses >= MISSES_MIN + MISSES_SHARE * this.#suspected.onset.runs)
      this.#queue = { ...this.#suspected, troubleMs: atMs + tookMs }
  }

  /** In a queue, both shares are near a half. A slow handler shows 1, and a stall nearly 0. */
  #growsWithRuns(runs: number, tookMs: Millis): boolean {
    const halfMs = this.#tookMsByLevel[levelOf(runs / 2)] ?? tookMs
    const quarterMs = this.#tookMsByLevel[levelOf(runs / 4)] ?? halfMs
    return (
      halfMs > HALF_SHARE_MIN * tookMs &&
      halfMs < HALF_SHARE_MAX * tookMs &&
      quarterMs < HALF_SHARE_MAX * halfMs
    )
  }

  #adjust(queue: InnerQueue, { atMs, runs, leftMs }: Arrival, tookMs: Millis): void {
    const { onset, onsetTookMs } = queue
    const hasMissed = tookMs > leftMs
    if (hasMissed) queue.troubleMs = atMs + tookMs
    if (atMs + tookMs - queue.troubleMs > onset.timeoutMs) return this.#forget()
    if (runs === 1 && tookMs > onsetTookMs / 2) return this.#forget()
    // Late runs that stop at their signal delay nobody, however many they are.
    const wasBehindMisses = runs >= onset.runs && atMs < this.#lastMissMs
    const isQuick = tookMs < QUICK_SHARE * Math.min(leftMs, onset.leftMs)
    if (wasBehindMisses && isQuick) return this.#forget()
    if (runs <= queue.fewRuns && tookMs > onsetTookMs) queue.isInDoubt = true
    // Stopped runs and quick spells make the queue seem fast. So the rate rises slowly, and never on a miss.
    const error = runs / Math.max(1, tookMs) - queue.runsPerMs
    const step = error / Math.max(runs, FILL_SHARE * queue.runsPerMs * leftMs)
    if (step < 0) queue.runsPerMs += step
    else if (!hasMissed) queue.runsPerMs += RISE_SHARE * step
  }

  #forget(): void {
    this.#suspected = undefined
    this.#queue = undefined
    this.#queuedMisses = 0
    this.#misses = 0
  }
}

function innerQueueOf(onset: Arrival, onsetTookMs: Millis): InnerQueue {
  const runsPerMs = onset.runs / onsetTookMs
  const fewRuns = FEW_SHARE * onset.runs
  return { onset, onsetTookMs, runsPerMs, fewRuns, troubleMs: onset.atMs, isInDoubt: false }
}

/** Four levels for each doubling, so a million runs need 80. */
const levelOf = (runs: number) => Math.round(4 * Math.log2(Math.ceil(runs)))
