// Turns losses into `gap` events. The first loss in a topic is reported at once. Further ones are
// reported together when they have stopped, since only data that is loaded after them is up to date.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline, NEVER } from '../../base/deadline.ts'
import type { Opened } from '../channels/channels.ts'

/** An episode ends after this time without a loss. One that goes on is reported again after `REMIND_MS`. */
const QUIET_MS = 2000
const REMIND_MS = 30_000
const LOOK_MS = 500

export interface GapsParts {
  readonly clock: Clock
  readonly onGap: (topics: readonly string[]) => void
}

interface PromisedTopic {
  readonly given: string
  readonly sinceMs: Millis
}

interface Episode {
  reportedMs: Millis
  lossMs: Millis
  isReported: boolean
}

export class Gaps {
  readonly #parts: GapsParts
  /** The topics whose `subscribe` has resolved. Only these were promised any messages. */
  readonly #promised = new Map<string, PromisedTopic>()
  readonly #episodes = new Map<string, Episode>()
  readonly #due = new Set<string>()
  readonly #deadline: Deadline
  #isClosed = false

  constructor(parts: GapsParts) {
    this.#parts = parts
    this.#deadline = new Deadline(parts.clock, () => this.#look())
  }

  promise({ name, given }: Opened): void {
    if (this.#promised.has(name)) return
    this.#promised.set(name, { given, sinceMs: this.#parts.clock.now() })
  }

  /** Whether the topic was promised. */
  withdraw(topic: string): boolean {
    this.#episodes.delete(topic)
    return this.#promised.delete(topic)
  }

  /** The promised topics, by the names that the application gave. */
  names(): readonly string[] {
    return Array.from(this.#promised.values(), ({ given }) => given)
  }

  /** When the oldest of them began; `NEVER` without any. */
  get firstPromisedMs(): Millis {
    return this.#promised.values().next().value?.sinceMs ?? NEVER
  }

  /** Whether a message from this time was promised. */
  covers(topic: string, atMs: Millis = NEVER): boolean {
    const promised = this.#promised.get(topic)
    return promised !== undefined && promised.sinceMs <= atMs
  }

  /** Reports the loss of messages that were published until `untilMs`. */
  report(topics: Iterable<string>, untilMs: Millis = NEVER): void {
    if (this.#isClosed) return
    const nowMs = this.#parts.clock.now()
    for (const topic of topics) {
      if (!this.covers(topic, untilMs) || this.#due.has(topic)) continue
      const episode = this.#episodes.get(topic)
      if (episode === undefined) this.#emit(topic)
      const reportedMs = episode?.reportedMs ?? nowMs
      this.#episodes.set(topic, { reportedMs, lossMs: nowMs, isReported: episode === undefined })
      this.#deadline.by(nowMs + QUIET_MS)
    }
  }

  /** The same for messages whose topics are unknown. */
  reportAll(untilMs: Millis = NEVER): void {
    this.report(this.#promised.keys(), untilMs)
  }

  /** Reports no further losses. */
  close(): void {
    this.#isClosed = true
    this.#deadline.stop()
  }

  #look(): void {
    const nowMs = this.#parts.clock.now()
    for (const [topic, episode] of this.#episodes) {
      const isOver = nowMs >= episode.lossMs + QUIET_MS
      if (isOver) this.#episodes.delete(topic)
      if (episode.isReported || (!isOver && nowMs < episode.reportedMs + REMIND_MS)) continue
      episode.isReported = true
      episode.reportedMs = nowMs
      this.#emit(topic)
    }
    if (this.#episodes.size > 0) this.#deadline.by(nowMs + LOOK_MS)
  }

  /** The gaps of one event loop iteration become one event. */
  #emit(topic: string): void {
    if (this.#due.add(topic).size > 1) return
    this.#parts.clock.soon(() => {
      const topics = [...this.#due].flatMap((name) => this.#promised.get(name)?.given ?? [])
      this.#due.clear()
      if (topics.length > 0) this.#parts.onGap(topics)
    })
  }
}
