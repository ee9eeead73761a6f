// Lists the shared maps, counters, sets and so on. It goes through all of replicated state.

import type { SpaceView } from './io.ts'
import { wallMs } from './parts.ts'
import type { StateFacts } from './replication/state-parts.ts'
import type { SlotRow } from './state/slots.ts'

type Counted = { -readonly [Name in keyof SpaceView]: SpaceView[Name] }

/** The shared maps, counters, sets and so on that have keys which readers see. */
export function spacesOf(parts: StateFacts): readonly SpaceView[] {
  const countedByName = new Map<string, Counted>()
  let last: Counted | undefined
  for (const row of parts.state.slots.rows) {
    if (!isVisible(parts, row)) continue
    const { lattice, map, slotKey, joined } = row
    // Keys of one map often follow each other.
    if (last?.map !== map || last.lattice !== lattice) {
      const name = `${lattice} ${map}`
      last = countedByName.get(name) ?? { lattice, map, keys: 0, sizeBytes: 0 }
      countedByName.set(name, last)
    }
    last.keys++
    last.sizeBytes += slotKey.length + (joined?.length ?? 0)
  }
  return [...countedByName.values()]
}

/** Whether a key is neither deleted, expired nor a hidden lease. */
export function isVisible(parts: StateFacts, { rules, slotKey, joined }: SlotRow): boolean {
  if (joined === undefined || parts.state.leases.isHidden(slotKey)) return false
  return !rules.isTombstone(joined, wallMs(parts))
}
