// Decides when a link writes, so that messages and receipts share few frames.

import type { Alarm, Clock } from '../base/clock.ts'
import type { Connection } from './connection.ts'
import { ReceiptPace } from './receipt-pace.ts'

export interface FlusherParts {
  readonly clock: Clock
  readonly connection: () => Connection | undefined
  /** Writes all that is due. */
  readonly flush: () => void
}

/** A receipt that nobody awaits only frees memory at the sender, and shows it that the connection works. */
const UNAWAITED_MS = 200

export class Flusher {
  readonly #parts: FlusherParts
  readonly #alarm: Alarm
  readonly #pace = new ReceiptPace()
  #receiptAtMs = Number.POSITIVE_INFINITY
  #isPlanned = false

  constructor(parts: FlusherParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.#sendReceipt())
  }

  /** Writes once the present code has sent all its messages. */
  plan(): void {
    if (this.#isPlanned) return
    this.#isPlanned = true
    void Promise.resolve().then(() => {
      this.#isPlanned = false
      this.#parts.flush()
    })
  }

  /**
   * Confirms received messages after the listeners were called, so that the receipt travels with their
   * answers, or a little later.
   */
  planReceipt(connection: Connection): void {
    // One turn of the event loop may read megabytes, and the sender would stand still meanwhile.
    if (connection.owesMuch) return this.plan()
    const nowMs = connection.heardMs
    const delayMs = connection.isAwaited ? this.#pace.arrived(nowMs) : UNAWAITED_MS
    if (nowMs + delayMs >= this.#receiptAtMs) return
    this.#receiptAtMs = nowMs + delayMs
    if (delayMs > 0) return this.#alarm.set(this.#receiptAtMs)
    this.#alarm.clear()
    this.#parts.clock.soon(() => {
      this.#receiptAtMs = Number.POSITIVE_INFINITY
      this.#parts.flush()
    })
  }

  /** Confirms messages that have waited for their delivery. */
  delivered(connection: Connection): void {
    if (connection.isAwaited) this.plan()
    else this.planReceipt(connection)
  }

  stop(): void {
    this.#alarm.clear()
  }

  #sendReceipt(): void {
    const { clock, flush } = this.#parts
    const connection = this.#parts.connection()
    this.#receiptAtMs = Number.POSITIVE_INFINITY
    const nowMs = clock.now()
    const toldMs = connection?.toldMs ?? nowMs
    // Another frame may have carried a receipt meanwhile.
    const waitMs =
      connection?.isAwaited === false
        ? toldMs + UNAWAITED_MS - nowMs
        : this.#pace.due(nowMs, toldMs)
    if (waitMs <= 0) return flush()
    this.#receiptAtMs = nowMs + waitMs
    this.#alarm.set(this.#receiptAtMs)
  }
}
