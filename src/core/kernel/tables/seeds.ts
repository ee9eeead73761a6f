// The configured seeds, and the delay between tries to join them. The delay doubles from 1 s to 30
// s; tries never end.

import { BACK_OFF_MS_MIN, backOffMs } from '../../base/back-off.ts'
import type { JoinTarget, Millis } from '../../contract/io.ts'
import { Joins } from './join-queue.ts'

/** A seed that closes more connections than this is not busy, but has another key or label. */
const BUSY_TRIES_MAX = 16

export class Seeds {
  /** Joins under way, of seeds and of other addresses. */
  readonly joins = new Joins()
  #targets: readonly JoinTarget[] = []
  #attempts = 0
  #wasTurnedAway = false
  #areConfigured = false
  #wereSought = false
  #nextIndex: number

  /** `firstIndex` differs between members, so that they do not all start with the same seed. */
  constructor(firstIndex: number) {
    this.#nextIndex = firstIndex
  }

  /** Chooses the seed to dial next, by round robin. The list may change between two calls. */
  nextOf<T>(choices: readonly T[]): T | undefined {
    return choices[this.#nextIndex++ % Math.max(1, choices.length)]
  }

  get targets(): readonly JoinTarget[] {
    return this.#targets
  }

  /** Whether seeds are configured, resolved or not. */
  get areConfigured(): boolean {
    return this.#areConfigured
  }

  /** Whether this node has ever tried to join another node, with or without success. */
  get wereSought(): boolean {
    return this.#wereSought
  }

  /** Records that this node tries to join another node. */
  seek(): void {
    this.#wereSought = true
  }

  /** Replaces the addresses of the given seeds, and removes those of `unresolved` seeds. */
  set(targets: readonly JoinTarget[], unresolved: readonly string[] = []): void {
    this.#areConfigured = true
    const replaced = new Set([...unresolved, ...targets.map(({ seed }) => seed)])
    this.#targets = [...this.#targets.filter(({ seed }) => !replaced.has(seed)), ...targets]
  }

  /** Records that a seed has closed the connection without an answer, as a busy one does. */
  turnedAway(): void {
    this.#wasTurnedAway = true
  }

  /**
   * Milliseconds until the next try, doubling from 1 s to 30 s; `chance` is from 0 to 1. Nodes that a
   * busy seed has turned away spread evenly over the time, or they would all return at the same moment.
   */
  nextDelayMs(chance: number): Millis {
    const isBusy = this.#wasTurnedAway && this.#attempts < BUSY_TRIES_MAX
    this.#wasTurnedAway = false
    const delay = backOffMs(this.#attempts)
    this.#attempts = Math.min(this.#attempts + 1, BUSY_TRIES_MAX)
    return isBusy
      ? BACK_OFF_MS_MIN * (0.25 + chance * this.#attempts)
      : delay * (0.9 + 0.2 * chance)
  }

  succeeded(): void {
    this.#attempts = 0
  }
}
