// Decides when a link writes, so that messages and receipts share few frames.

import type { Alarm, Clock } from '../../base/clock.ts'
import type { Connection } from './connection.ts'
import { ReceiptPace } from './receipt-pace.ts'
import type { SharedFrames, Writer } from './shared-frames.ts'

export interface FlusherParts extends Omit<Writer, 'isPlanned'> {
  readonly clock: Clock
  readonly shared: SharedFrames
}

/** A receipt that nobody awaits only frees memory at the sender, and shows it that the connection works. */
const UNAWAITED_MS = 200

export class Flusher {
  readonly #parts: FlusherParts & Writer
  readonly #alarm: Alarm
  readonly #pace = new ReceiptPace()
  #receiptAtMs = Number.POSITIVE_INFINITY

  constructor(parts: FlusherParts) {
    this.#parts = { isPlanned: false, ...parts }
    this.#alarm = parts.clock.alarm(() => this.#sendReceipt())
  }

  /** Writes once the present code has sent all its messages. */
  plan(): void {
    this.#parts.shared.plan(this.#parts)
  }

  /**
   * Confirms received messages after the listeners were called, so that the receipt travels with their
   * answers, or a little later.
   */
  planReceipt(connection: Connection): void {
    // One event loop iteration may read megabytes, and the sender would stand still meanwhile.
    if (connection.owesMuch) return this.plan()
    // The frame with the answer will carry it.
    if (this.#parts.isPlanned && connection.isAwaited) return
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
