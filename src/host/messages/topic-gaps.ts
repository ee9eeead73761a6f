// Decides when a subscriber may have missed messages. An outage is reported when it is noticed, and
// again at its end, since only data that is loaded after the end is up to date.

import type { Clock } from '../clock.ts'
import type { SessionEnd } from '../links/session.ts'
import type { TopicPeer } from './topic-peer.ts'

export interface TopicGapsParts {
  readonly clock: Clock
  readonly onGap: (topics: readonly string[]) => void
}

export class TopicGaps {
  /** The topics whose `subscribe` has resolved. Only these were promised any messages. */
  readonly promised = new Set<string>()
  readonly #parts: TopicGapsParts
  /** Members whose last session broke, until the next one works. */
  readonly #interrupted = new Set<string>()
  readonly #due = new Set<string>()

  constructor(parts: TopicGapsParts) {
    this.#parts = parts
  }

  /** Reports a gap in these topics. The gaps of one turn become one event. */
  report(topics: Iterable<string> = this.promised): void {
    const isPlanned = this.#due.size > 0
    for (const topic of topics) if (this.promised.has(topic)) this.#due.add(topic)
    if (isPlanned || this.#due.size === 0) return
    this.#parts.clock.soon(() => {
      const due = [...this.#due]
      this.#due.clear()
      this.#parts.onGap(due)
    })
  }

  sessionEnded({ name, reason }: SessionEnd, peer: TopicPeer): void {
    // A short script may leave before the lists are exchanged. It waits for them if it has published.
    const isOrderly =
      peer.hasFinished || (reason === 'left' && (!peer.isKnown || peer.isEarlierRelease))
    if (isOrderly || reason === 'closed' || this.#interrupted.has(name)) return
    this.#interrupted.add(name)
    this.report()
  }

  connected(name: string): void {
    if (this.#interrupted.delete(name)) this.report()
  }

  /** The member table no longer has this name. */
  forget(name: string): void {
    this.#interrupted.delete(name)
  }
}
