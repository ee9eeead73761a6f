// The health score of this node itself (Lifeguard §4.1, memberlist `awareness.go`), from 0
// (healthy) up. A higher score stretches the probe interval, so that a slow node accuses others
// later. Also keeps the lag of this node, and the further time that it gives others for that reason.

import type { OwnLag } from '../../base/waits.ts'

/** After this many similar pauses in a row, they count as the usual pace of the process. */
const SUDDEN_PAUSES = 2
/** A late tick is remembered for this time. */
const LAG_MEMORY_MS = 10_000
/** The usual delay follows each tick by this share. A tick adds little, so one pause hardly counts. */
const USUAL_SHARE = 0.25
const USUAL_STEP_MS = 20
/** The host's grid delays each tick by up to 20 ms, so one pause on top of that stays within this. */
const BUSY_LAG_MS = 40
const MEMBERS_PER_LAG = 50
const LAGS_MAX = 20
/** A tick is up to three iterations of the event loop late, so iterations of 100 ms stay well below this. */
const BEHIND_LAG_MS = 500
/** A question waits to be written, then at the other member, and its answer waits here. */
const LAGS_PER_ANSWER = 3
const GRACE_MS_MAX = 30_000

export class Awareness {
  readonly #max: number
  #score = 0
  #usualLagMs = 0
  #pause = { endMs: 0, lengthMs: 0, inRow: 0 }
  #lag = { atMs: 0, lengthMs: 0 }
  #lastInputLagMs = 0
  #behindUntilMs = 0
  #grace = { atMs: 0, lengthMs: 0 }
  #missed: { readonly seqNo: number; isAcked: boolean } | undefined

  /** `multiplierMax` as in `awarenessMaxMultiplier`; the score stays below it. */
  constructor(multiplierMax: number) {
    this.#max = multiplierMax - 1
  }

  /** 0 … multiplierMax − 1. */
  get score(): number {
    return this.#score
  }

  /** Positive worsens, negative improves; the result is clamped. */
  add(delta: number): void {
    this.#score = Math.min(this.#max, Math.max(0, this.#score + delta))
  }

  /** Records a pause that has just ended. It continues a row if it follows soon, and is not much longer. */
  notePause(endMs: number, lengthMs: number): 'sudden' | 'usual' {
    const last = this.#pause
    const ranMs = endMs - lengthMs - last.endMs
    const inRow = Math.max(ranMs, lengthMs) <= 2 * last.lengthMs ? last.inRow + 1 : 1
    this.#pause = { endMs, lengthMs, inRow }
    return inRow > SUDDEN_PAUSES ? 'usual' : 'sudden'
  }

  noteTick(lagMs: number): void {
    this.#usualLagMs += Math.min(USUAL_STEP_MS, (lagMs - this.#usualLagMs) * USUAL_SHARE)
  }

  /** Records how long the input of this node may have waited. A lag counts up to twice the last one, so one block adds little. */
  noteInputLag(nowMs: number, lagMs: number): void {
    const lengthMs = this.#graceFor(Math.min(lagMs, 2 * this.#lastInputLagMs))
    this.#lastInputLagMs = lagMs
    if (lengthMs === 0) return
    this.#behindUntilMs = nowMs + LAG_MEMORY_MS
    if (lengthMs >= this.#grace.lengthMs || nowMs - this.#grace.atMs >= LAG_MEMORY_MS)
      this.#grace = { atMs: nowMs, lengthMs }
  }

  /**
   * The longest silence that this node's own lag explains; 0 unless it is behind. No repair begins for a
   * shorter one. `overdueMs` is the delay of a tick that has not come yet.
   */
  graceMs(nowMs: number, overdueMs = 0): number {
    const recentMs = nowMs < this.#behindUntilMs ? this.#grace.lengthMs : 0
    return Math.max(recentMs, this.#graceFor(overdueMs))
  }

  #graceFor(lagMs: number): number {
    const isBehind = this.isBusy && lagMs >= BEHIND_LAG_MS
    return isBehind ? Math.min(GRACE_MS_MAX, LAGS_PER_ANSWER * lagMs) : 0
  }

  /** The delay that the ticks of this process have as a rule. */
  get usualLagMs(): number {
    return this.#usualLagMs
  }

  get isBusy(): boolean {
    return this.#usualLagMs > BUSY_LAG_MS
  }

  /** Records a probe that has ended without an ack. Returns whether the ack of the last such probe came late. */
  noteMissedAck(seqNo: number): boolean {
    const wasLate = this.#missed?.isAcked === true
    this.#missed = { seqNo, isAcked: false }
    return wasLate
  }

  noteLateAck(seqNo: number): void {
    if (this.#missed?.seqNo === seqNo) this.#missed.isAcked = true
  }

  noteLag(nowMs: number, lengthMs: number): void {
    if (lengthMs >= this.recentLagMs(nowMs)) this.#lag = { atMs: nowMs, lengthMs }
  }

  /** The longest delay of a recent tick. */
  recentLagMs(nowMs: number): number {
    return nowMs - this.#lag.atMs < LAG_MEMORY_MS ? this.#lag.lengthMs : 0
  }

  /** How much later an answer comes if the other member is as late as this node has just been. */
  answerLagMs(nowMs: number): number {
    return LAGS_PER_ANSWER * this.recentLagMs(nowMs)
  }

  /**
   * The further time that a busy node gives each answer. Other members are probably busy too. Every member
   * handles every false suspicion, which makes all of them busier, so a large cluster can afford few.
   */
  patienceMs(nowMs: number, members: number): number {
    return this.recentLagMs(nowMs) * Math.min(LAGS_MAX, Math.floor(members / MEMBERS_PER_LAG))
  }

  /** Both measures, for the formulas in `base/waits.ts`. */
  lag(nowMs: number, members: number): OwnLag {
    return { patienceMs: this.patienceMs(nowMs, members), graceMs: this.graceMs(nowMs) }
  }

  /** Returns `durationMs`, stretched in proportion to the score. */
  scale(durationMs: number): number {
    return durationMs * (this.#score + 1)
  }
}
