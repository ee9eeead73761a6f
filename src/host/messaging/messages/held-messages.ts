// The queue of messages to one member that may not enter its link yet. They count against the link's limits.
//
// A message can pass two such queues in a row. The one for the member's subscription list empties at once,
// and drops unwanted topics (topics/awaiting-list.ts). Only then may the member fetch a payload, and that
// queue empties one message at a time (backlogs.ts). Calls that have no member yet wait elsewhere, and
// can time out there: in join-gate.ts and unrouted-requests.ts.

import type { QueueSize } from '../../network/links/limits.ts'
import { type Parcel, sizeOf } from '../../network/links/parcel.ts'

export class HeldMessages<Held extends { readonly message: Parcel }> {
  readonly #size: QueueSize
  readonly #held = new Set<Held>()

  constructor(size: QueueSize) {
    this.#size = size
  }

  /** The oldest comes first. */
  get all(): ReadonlySet<Held> {
    return this.#held
  }

  /** Returns the error that refuses the message, if there is no room. */
  add(held: Held): Error | undefined {
    const refusal = this.#size.add(sizeOf(held.message), held.message.count)
    if (refusal === undefined) this.#held.add(held)
    return refusal
  }

  remove(held: Held): void {
    if (this.#held.delete(held)) this.#size.remove(sizeOf(held.message), held.message.count)
  }
}
