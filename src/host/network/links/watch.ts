// Keeps the links to the ring neighbours connected. When a process ends, its kernel closes these
// connections, and so its neighbours notice a crash without waiting for a probe.

import { BACK_OFF_MS_MAX, backOffMs } from '../../../core/base/back-off.ts'
import { answerWaitMs, followMs } from '../../../core/base/waits.ts'
import type { Millis, Reads } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'

export interface WatchParts {
  readonly clock: Clock
  readonly machine: Pick<Reads, 'patienceMs' | 'size' | 'watched'>
  /** Dials a member unless its link is connected. Returns whether it is. */
  readonly connect: (name: string) => boolean
  /** Called when the other side, or the network, has closed the connection to a member. */
  readonly onLinkLost: (name: string, isWatched: boolean) => void
}

/** Neighbours change all the time while a large cluster starts, so the watch follows later there. */
const FOLLOW_MS_PER_MEMBER = 10
/** The watch also follows when no member has changed for this long. */
const QUIET_MS = 1000

export class Watch {
  readonly #parts: WatchParts
  readonly #alarm: Deadline
  #names: readonly string[] = []
  /** The first and the last change that the watch has not followed yet. */
  #changes: { readonly firstMs: Millis; lastMs: Millis } | undefined
  #retries = 0

  constructor(parts: WatchParts) {
    this.#parts = parts
    this.#alarm = new Deadline(parts.clock, () => this.#update())
  }

  has(name: string): boolean {
    return this.#names.includes(name)
  }

  membersChanged(): void {
    const nowMs = this.#parts.clock.now()
    if (this.#changes !== undefined) this.#changes.lastMs = nowMs
    else {
      this.#changes = { firstMs: nowMs, lastMs: nowMs }
      this.#updateWithin(this.#followsInMs())
    }
  }

  /** Uses the present size, because a node that joins has only two members at its first change. */
  #followsInMs(): Millis {
    if (this.#changes === undefined) return 0
    const { clock, machine } = this.#parts
    const { firstMs, lastMs } = this.#changes
    const lag = { patienceMs: machine.patienceMs() }
    const latestMs = followMs(lag, firstMs + machine.size * FOLLOW_MS_PER_MEMBER)
    return Math.min(latestMs, answerWaitMs(lag, lastMs + QUIET_MS)) - clock.now()
  }

  connectionLost(name: string): void {
    if (this.has(name)) this.#updateWithin(backOffMs(this.#retries))
    this.#parts.onLinkLost(name, this.has(name))
  }

  stop(): void {
    this.#alarm.stop()
  }

  #updateWithin(delayMs: Millis): void {
    this.#alarm.by(this.#parts.clock.now() + delayMs)
  }

  /** Connections to former neighbours close when they are idle, as all others do. */
  #update(): void {
    const { connect, machine } = this.#parts
    const waitMs = this.#followsInMs()
    if (waitMs >= 1) return this.#updateWithin(waitMs)
    this.#changes = undefined
    this.#names = machine.watched()
    if (this.#names.length === 0) return
    const isComplete = this.#names.map(connect).every(Boolean)
    const retryMs = Math.max(backOffMs(this.#retries), machine.size * FOLLOW_MS_PER_MEMBER)
    this.#updateWithin(isComplete ? BACK_OFF_MS_MAX : retryMs)
    this.#retries = isComplete ? 0 : this.#retries + 1
  }
}
