// The events that are still held, oldest first, up to a number and an amount of memory.

import type { EventOrigin } from '../../wire/event-origin.ts'
import type { HeldEvent } from './event-feed.ts'

/** An event with its origin, by which its feed is found. */
export interface Holding {
  readonly event: HeldEvent
  /** Set later if Serf's push/pull brought the event without it. */
  origin: EventOrigin | undefined
}

export class HeldEvents {
  readonly #countMax: number
  readonly #bytesMax: number
  #holdings: Holding[] = []
  #from = 0
  #bytes = 0

  constructor(countMax: number, bytesMax: number) {
    this.#countMax = countMax
    this.#bytesMax = bytesMax
  }

  /** Adds an event, and returns those that were dropped for it. */
  add(holding: Holding): readonly Holding[] {
    this.#holdings.push(holding)
    this.#bytes += sizeOf(holding)
    const dropped: Holding[] = []
    while (this.#isOver()) {
      const oldest = this.#holdings[this.#from++] as Holding
      this.#bytes -= sizeOf(oldest)
      dropped.push(oldest)
    }
    if (2 * this.#from > this.#holdings.length) {
      this.#holdings = this.#holdings.slice(this.#from)
      this.#from = 0
    }
    return dropped
  }

  /** Removes and returns the events that pass a test. */
  takeAll(isTaken: (holding: Holding) => boolean): readonly Holding[] {
    const held = this.#holdings.slice(this.#from)
    const taken = held.filter(isTaken)
    this.#holdings = held.filter((holding) => !isTaken(holding))
    this.#from = 0
    for (const holding of taken) this.#bytes -= sizeOf(holding)
    return taken
  }

  #isOver(): boolean {
    const count = this.#holdings.length - this.#from
    return count > this.#countMax || (this.#bytes > this.#bytesMax && count > 1)
  }
}

function sizeOf({ event }: Holding): number {
  return event.payload.length + event.bytes.length
}
