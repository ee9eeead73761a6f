// Lets callers wait until this member's changes are stored, without making them depend on a disk or a database.
//
// A flush that a caller waits for is urgent, and begins at once. Callers that come meanwhile share the next one.
// Invariant: a caller gets a flush that begins after its call. While one is overdue, or the last one has failed, `prompt`
// does not wait. So a slow store costs a busy member one second, and not one for each call.

import { GROUP_MS, HearsayError, type Millis } from '../../../core/index.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'

const PATIENCE_MS = 1000
const RETRY_MS = 1000
const SETTLED = Promise.resolve()

interface Flush {
  isUrgent: boolean
  overdueMs: Millis
  readonly done: Promise<void>
  readonly settle: (outcome: Promise<void>) => void
  /** Resolves with `done`, or when it is overdue. */
  prompt?: Promise<unknown> | undefined
}

export class Flushes {
  /** Called at the end of a flush that callers have given up. */
  onLate: (() => void) | undefined
  readonly #clock: Clock
  readonly #run: (isUrgent: boolean) => Promise<void> | undefined
  readonly #pause: Deadline
  /** At most one urgent flush, and one that began before it and is not urgent. */
  readonly #running = new Set<Flush>()
  #next: Flush | undefined
  #isPausing = false
  #isFailing = false

  constructor(clock: Clock, run: (isUrgent: boolean) => Promise<void> | undefined) {
    this.#clock = clock
    this.#run = run
    this.#pause = new Deadline(clock, () => {
      this.#isPausing = false
      this.#beginNext()
    })
  }

  get isBusy(): boolean {
    return this.#running.size > 0 || this.#next?.isUrgent === true
  }

  /** Asks for a flush that no caller waits for. */
  plan(): void {
    this.#join(false)
  }

  /** Resolves when all changes so far are stored, and rejects if that fails. */
  done(): Promise<void> {
    return this.#join(true).done
  }

  /** The same, but it resolves after a failure or a second too. Undefined while the storage fails or is behind. */
  prompt(isUrgent = true): Promise<unknown> | undefined {
    const flush = this.#join(isUrgent && !this.#isFailing)
    const nowMs = this.#clock.now()
    if (this.#isFailing || flush.overdueMs <= nowMs) return undefined
    for (const { overdueMs } of this.#running) if (overdueMs <= nowMs) return undefined
    flush.prompt ??= waitAtMost(this.#clock, { timeoutMs: flush.overdueMs - nowMs }, flush.done)
    return flush.prompt
  }

  stop(): void {
    this.#pause.stop()
    this.#next?.settle(Promise.reject(new HearsayError('HEARSAY_CLOSED', 'this node has ended')))
    this.#next = undefined
  }

  #join(isUrgent: boolean): Flush {
    const flush = this.#next ?? this.#makeNext()
    if (!isUrgent || flush.isUrgent) return flush
    flush.isUrgent = true
    flush.overdueMs = Math.min(flush.overdueMs, this.#clock.now() + PATIENCE_MS)
    flush.prompt = undefined
    // The calls of one burst share the flush.
    void SETTLED.then(() => this.#beginNext())
    return flush
  }

  #makeNext(): Flush {
    let settle: Flush['settle'] = () => {}
    const done = new Promise<void>((resolve) => (settle = resolve))
    done.catch(() => {})
    const [nowMs, pauseMs] = [this.#clock.now(), this.#isFailing ? RETRY_MS : GROUP_MS]
    // The writer of a database collects changes once more.
    this.#next = { isUrgent: false, overdueMs: nowMs + 2 * GROUP_MS + PATIENCE_MS, done, settle }
    this.#isPausing = true
    this.#pause.by(nowMs + pauseMs)
    return this.#next
  }

  #beginNext(): void {
    const flush = this.#next
    if (flush === undefined || (this.#isPausing && !flush.isUrgent)) return
    for (const { isUrgent } of this.#running) if (isUrgent || !flush.isUrgent) return
    this.#next = undefined
    this.#running.add(flush)
    const outcome = this.#run(flush.isUrgent) ?? SETTLED
    outcome.then(
      () => this.#end(flush, false),
      () => this.#end(flush, true),
    )
    flush.settle(outcome)
  }

  #end(flush: Flush, hasFailed: boolean): void {
    this.#running.delete(flush)
    this.#isFailing = hasFailed
    if (flush.isUrgent && !hasFailed && this.#clock.now() >= flush.overdueMs) this.onLate?.()
    // The retry also shows when callers may wait again.
    if (hasFailed) this.plan()
    this.#beginNext()
  }
}
