// Finds out whether datagrams wait for this process. libuv reads at most 32 datagrams of a socket in an iteration
// of the event loop, so a process with iterations of 100 ms reads 320 a second, however little each one costs.
// An iteration with that many datagrams has probably left others in the socket, which may also have overflowed.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import type { Transport } from '../../base/transport.ts'

interface BacklogParts {
  readonly clock: Clock
  readonly transport: Transport
}

const DATAGRAMS_PER_ITERATION = 32
/** Waiting for the end of an iteration costs more than a datagram, so it begins only after so many. */
const WATCH_AFTER = 16
/** A backlog lasts once it is too old for a short burst, and a single pause cannot be the cause. */
const LASTING_MS = 1500
const LASTING_ITERATIONS = 3
/** With shorter iterations the processor is the limit, and no other protocol is quicker. */
const LONG_ITERATION_MS = 10
/** The same holds under a CPU limit, where the datagrams take this long, and this share of an iteration. */
const SLOW_READING = { ms: 50, share: 1 / 8 }

export class Backlog {
  readonly #parts: BacklogParts
  #datagrams = 0
  /** The iterations in a row that have left datagrams waiting, and the end of the first. */
  #iterations = 0
  #sinceMs: Millis = 0
  #readingMs: Millis = 0
  #lastReadMs: Millis = 0

  constructor(parts: BacklogParts) {
    this.#parts = parts
  }

  get exists(): boolean {
    return this.#iterations > 0 || this.#isIterationFull
  }

  /** Whether long iterations keep this process from catching up. */
  get isLasting(): boolean {
    if (this.#iterations < LASTING_ITERATIONS) return false
    const ageMs = this.#parts.clock.now() - this.#sinceMs
    return ageMs >= Math.max(LASTING_MS, this.#iterations * LONG_ITERATION_MS)
  }

  /** The time that this process has spent on datagrams without reaching the last one. */
  get readingMs(): Millis {
    return this.#readingMs
  }

  /** Whether a lasting backlog comes from other work, so that more packets in each iteration would end it. */
  get needsTunnels(): boolean {
    const { ms, share } = SLOW_READING
    const slowMs = Math.max(ms * (this.#iterations - 1), share * (this.#lastReadMs - this.#sinceMs))
    return this.isLasting && this.#readingMs < slowMs
  }

  datagramArrived(): void {
    if (this.#iterations > 0) this.#noteRead(this.#parts.clock.now())
    if (++this.#datagrams === WATCH_AFTER && this.#iterations === 0) this.#awaitEndOfIteration()
  }

  #noteRead(nowMs: Millis): void {
    if (this.#datagrams > 0) this.#readingMs += nowMs - this.#lastReadMs
    this.#lastReadMs = nowMs
  }

  get #isIterationFull(): boolean {
    return (
      this.#datagrams >= DATAGRAMS_PER_ITERATION || this.#parts.transport.holdsPackets?.() === true
    )
  }

  #awaitEndOfIteration(): void {
    const { clock } = this.#parts
    clock.soon(() => {
      this.#iterations = this.#isIterationFull ? this.#iterations + 1 : 0
      this.#datagrams = 0
      if (this.#iterations === 1) this.#sinceMs = clock.now()
      if (this.#iterations > 0) this.#awaitEndOfIteration()
      else this.#readingMs = 0
    })
  }
}
