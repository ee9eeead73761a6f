// Remembers which of Serf's queries we have seen (its `serf.go`), so that each is passed on and
// answered once. Stores them by Lamport time and id, in as many slots as Serf has.

import { LamportClock } from '../events/log/lamport.ts'

const SLOTS = 512n
/** The most queries of one Lamport time. */
const QUERIES_PER_SLOT_MAX = 256

/** The verdict about a query. Only a `new` one is passed on and answered. */
export type QueryArrival = 'new' | 'echo' | 'old' | 'full'

export class QueryLog {
  readonly clock = new LamportClock()
  readonly #slotByIndex = new Map<bigint, { readonly ltime: bigint; readonly ids: Set<number> }>()

  receive({ ltime, id }: { readonly ltime: bigint; readonly id: number }): QueryArrival {
    this.clock.witness(ltime)
    const { time } = this.clock
    if (time > SLOTS && ltime < time - SLOTS) return 'old'
    let slot = this.#slotByIndex.get(ltime % SLOTS)
    if (slot?.ltime !== ltime) {
      slot = { ltime, ids: new Set() }
      this.#slotByIndex.set(ltime % SLOTS, slot)
    }
    if (slot.ids.has(id)) return 'echo'
    if (slot.ids.size >= QUERIES_PER_SLOT_MAX) return 'full'
    slot.ids.add(id)
    return 'new'
  }
}
