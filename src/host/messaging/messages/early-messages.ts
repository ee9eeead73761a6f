// Holds the messages for the application that arrive while `createNode` still waits. Other members see this
// node by then, but its application has had no chance to register a listener.

import { deferred } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { isInternal } from '../../base/reserved-names.ts'
import { decodeEnvelope, KIND } from './envelope.ts'
import { withoutHeaders } from './headers.ts'

/** Outlasts an ordinary start. A start that hangs must not hold up the queries of all members. */
const HOLD_MS = 3000
const HELD_KINDS: readonly number[] = [
  KIND.raw,
  KIND.channel,
  KIND.prefetched,
  KIND.request,
  KIND.timedRequest,
]

export class EarlyMessages {
  readonly #clock: Clock
  readonly #over = deferred()
  #isOver: boolean
  #isHolding = false

  /** `started` resolves when the application gets its node; undefined if it has it at once. */
  constructor(clock: Clock, started: Promise<void> | undefined) {
    this.#clock = clock
    this.#isOver = started === undefined
    void started?.then(() => clock.soon(this.#end))
  }

  /** The wait of this message and those behind it; undefined if it may be delivered. */
  waitBefore(bytes: Uint8Array): Promise<void> | undefined {
    if (this.#isOver) return undefined
    const envelope = decodeEnvelope(withoutHeaders(bytes))
    if (envelope === undefined || !HELD_KINDS.includes(envelope.kind)) return undefined
    if (isInternal(envelope.name)) return undefined
    if (!this.#isHolding) {
      this.#isHolding = true
      const limit = this.#clock.alarm(this.#end)
      limit.set(this.#clock.now() + HOLD_MS)
      void this.#over.promise.then(() => limit.clear())
    }
    return this.#over.promise
  }

  readonly #end = (): void => {
    this.#isOver = true
    this.#over.resolve()
  }
}
