// Announces the names of this node's handlers, as a filter in its meta. So they travel with the
// member table, need no connection, and end with the process.

import type { Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { filterOf } from './name-filter.ts'

/** Each announcement is a rumor to all members. After a burst, they keep this distance. */
export const ANNOUNCE_EVERY_MS = 1000
const BURST = 4

export interface OffersParts {
  readonly clock: Clock
  /** Puts the filter into the meta, unless it is there already. */
  readonly announceOffers: (filter: string) => void
}

export class Offers {
  readonly #parts: OffersParts
  readonly #names: () => readonly string[]
  readonly #alarm: Alarm
  #filter = ''
  #nextMs: Millis = Number.NEGATIVE_INFINITY
  #state: 'idle' | 'planned' | 'ended' = 'idle'

  constructor(parts: OffersParts, names: () => readonly string[]) {
    this.#parts = parts
    this.#names = names
    this.#alarm = parts.clock.alarm(() => this.#announce())
  }

  get hasEnded(): boolean {
    return this.#state === 'ended'
  }

  /** The changes of one event loop iteration share an announcement. */
  namesChanged(): void {
    if (this.#state !== 'idle') return
    this.#state = 'planned'
    const { clock } = this.#parts
    if (clock.now() < this.#nextMs) this.#alarm.set(this.#nextMs)
    else clock.soon(() => this.#announce())
  }

  /** Announces the names without a pause. The caller limits the number of these. */
  announceNow(): void {
    if (this.hasEnded) return
    this.#filter = filterOf(this.#names())
    this.#parts.announceOffers(this.#filter)
  }

  /** Shorter tags may have made room for a filter that was cut. */
  metaChanged(announced: () => string | undefined): void {
    if (this.#filter !== '' && announced() !== this.#filter) this.namesChanged()
  }

  /** Withdraws all names at once. */
  leave(): void {
    this.close()
    if (this.#filter !== '') this.#parts.announceOffers('')
  }

  close(): void {
    this.#state = 'ended'
    this.#alarm.clear()
  }

  #announce(): void {
    if (this.hasEnded) return
    const { clock } = this.#parts
    this.#state = 'idle'
    this.#nextMs =
      Math.max(this.#nextMs, clock.now() - BURST * ANNOUNCE_EVERY_MS) + ANNOUNCE_EVERY_MS
    this.announceNow()
  }
}
