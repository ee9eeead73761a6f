// Counts the listeners and loops of a node that are at work, so that `leave()` can wait for them. An async
// listener is at work until its promise settles. A loop is at work from a value until it waits with an empty buffer.

import type { Clock } from '../clock.ts'
import { TurnMeter } from './turn-meter.ts'

const byClock = new WeakMap<Clock, OpenListeners>()

class Group {
  working = 0
  readonly end = () => void this.working--
}

export class OpenListeners {
  readonly meter: TurnMeter
  /** The queues of the calls that have yet to begin. */
  readonly queues: { readonly size: number }[] = []
  /** The calls of `leave()` so far. A listener that makes one may await it, so it is not waited for. */
  leaveCalls = 0
  #earlier = new Group()
  #present = new Group()

  private constructor(clock: Clock) {
    this.meter = TurnMeter.of(clock)
  }

  static of(clock: Clock): OpenListeners {
    const open = byClock.get(clock) ?? new OpenListeners(clock)
    byClock.set(clock, open)
    return open
  }

  get working(): number {
    return this.#earlier.working + this.#present.working
  }

  get queued(): number {
    return this.queues.reduce((sum, { size }) => sum + size, 0)
  }

  /** Returns the function that notes the end. */
  begin(): () => void {
    this.#present.working++
    return this.#present.end
  }

  /** Returns a count of those that are at work now, which falls as they end. A node calls this once. */
  countPresent(): { readonly working: number } {
    this.#earlier = this.#present
    this.#present = new Group()
    return this.#earlier
  }
}
