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
    const delayMs = this.#pace.arrived(nowMs)
    if (nowMs + delayMs >= this.#receiptAtMs) return
    this.#receiptAtMs = nowMs + delayMs
    if (delayMs > 0) return this.#alarm.set(this.#receiptAtMs)
    this.#alarm.clear()
    this.#parts.clock.soon(() => {
      this.#receiptAtMs = Number.POSITIVE_INFINITY
      this.#parts.flush()
    })
  }

  stop(): void {
    this.#alarm.clear()
  }

  #sendReceipt(): void {
    const { clock, flush, connection } = this.#parts
    this.#receiptAtMs = Number.POSITIVE_INFINITY
    const nowMs = clock.now()
    const waitMs = this.#pace.due(nowMs, connection()?.toldMs ?? nowMs)
    if (waitMs === 0) return flush()
    this.#receiptAtMs = nowMs + waitMs
    this.#alarm.set(this.#receiptAtMs)
  }
}
