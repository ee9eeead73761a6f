// The signal of one run of a handler. Most handlers never read it, so it is made when they do.

import { HearsayError, type Millis } from '../../../core/index.ts'
import type { KeyOwnership } from '../../api/ownership-api.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { isError } from '../../base/thrown.ts'

export class RunSignal {
  ownership: KeyOwnership | undefined
  /** Set while the request waits for its key. */
  onAbort: (() => void) | undefined
  readonly #clock: Clock
  #deadlineMs: Millis | undefined
  #controller: AbortController | undefined
  #alarm: Alarm | undefined
  #reason: Error | undefined

  constructor(clock: Clock, deadlineMs: Millis | undefined) {
    this.#clock = clock
    this.#deadlineMs = deadlineMs
  }

  get signal(): AbortSignal {
    if (this.#deadlineMs !== undefined && this.#clock.now() > this.#deadlineMs) this.#expire()
    this.#controller ??= new AbortController()
    if (this.#reason !== undefined) this.#controller.abort(this.#reason)
    if (this.#deadlineMs !== undefined && this.#alarm === undefined) {
      this.#alarm = this.#clock.alarm(() => this.#expire())
      this.#alarm.set(this.#deadlineMs)
    }
    return this.#controller.signal
  }

  get isAborted(): boolean {
    return this.#reason !== undefined
  }

  /** Whether a handler threw this because of the signal. Node's own functions pass the reason as `cause`. */
  hasCaused(error: unknown): boolean {
    return (
      this.#reason !== undefined && isError(error) && [error, error.cause].includes(this.#reason)
    )
  }

  abort(reason: Error): void {
    this.end()
    this.#reason ??= reason
    this.onAbort?.()
    // Listeners of the application must not run while a link changes its session.
    void Promise.resolve().then(() => this.#controller?.abort(this.#reason))
  }

  end(): void {
    this.#deadlineMs = undefined
    this.#alarm?.clear()
  }

  #expire(): void {
    const text = 'the deadline of this request has passed; stop the work, or raise timeoutMs'
    this.abort(new HearsayError('HEARSAY_TIMEOUT', text))
  }
}
