// Holds the messages and events for the application that arrive while `createNode` still waits. Other members
// see this node by then, but its application has had no chance to register a listener.

import type { Alarm, Clock } from '../../base/clock.ts'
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
  /** Undefined once nothing is held any more. */
  #held: (() => void)[] | undefined
  #limit: Alarm | undefined

  /** `started` resolves when the application gets its node; undefined if it has it at once. */
  constructor(clock: Clock, started: Promise<void> | undefined) {
    this.#clock = clock
    this.#held = started && []
    void started?.then(() => clock.soon(this.#end))
  }

  /** Delivers now, or later in the order of the calls. */
  pass(deliver: () => void): void {
    if (this.#held === undefined) return deliver()
    if (this.#held.push(deliver) > 1) return
    this.#limit = this.#clock.alarm(this.#end)
    this.#limit.set(this.#clock.now() + HOLD_MS)
  }

  /** The wait of a message on a link, and of those behind it; undefined if it may be delivered. */
  waitBefore(bytes: Uint8Array): Promise<void> | undefined {
    if (this.#held === undefined) return undefined
    const envelope = decodeEnvelope(withoutHeaders(bytes))
    if (envelope === undefined || !HELD_KINDS.includes(envelope.kind)) return undefined
    return isInternal(envelope.name) ? undefined : new Promise((resolve) => this.pass(resolve))
  }

  readonly #end = (): void => {
    const held = this.#held ?? []
    this.#held = undefined
    this.#limit?.clear()
    for (const deliver of held) deliver()
  }
}
