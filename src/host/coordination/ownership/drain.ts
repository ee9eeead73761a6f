// Decides which requests may begin while a shard waits for its running handlers to end.
//
// A running handler may await a request that waits at this shard, or never end. So closed phases alternate with open
// ones, in which this node serves its own requests, and later all.

import { backOffMs } from '../../../core/base/back-off.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'

/** The phases double between these times. */
const PHASE_MS_MIN = 250
const PHASE_MS_MAX = 4000
/** From this length on, an open phase admits all requests. That is after 5.5 s, and so after a default leave. */
const OPEN_TO_ALL_MS = 2000

export type OpenTo = 'none' | 'own' | 'all'

export class Drain {
  readonly #clock: Clock
  readonly #alarm: Alarm
  #phase = 0
  #openTo: OpenTo = 'none'

  /** The first phase is closed. `onPhase` is called at the beginning of each later one. */
  constructor(clock: Clock, onPhase: (openTo: OpenTo) => void) {
    this.#clock = clock
    this.#alarm = clock.alarm(() => {
      this.#begin(this.#phase + 1)
      onPhase(this.#openTo)
    })
    this.#begin(0)
  }

  admits(call: KeyedCall): boolean {
    return this.#openTo === 'all' || (this.#openTo === 'own' && call.isOwn)
  }

  stop(): void {
    this.#alarm.clear()
  }

  #begin(phase: number): void {
    const phaseMs = backOffMs(Math.floor(phase / 2), PHASE_MS_MIN, PHASE_MS_MAX)
    const open = phaseMs >= OPEN_TO_ALL_MS ? 'all' : 'own'
    this.#phase = phase
    this.#openTo = phase % 2 === 0 ? 'none' : open
    this.#alarm.set(this.#clock.now() + phaseMs)
  }
}
