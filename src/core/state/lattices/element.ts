// One element of an add-wins set (an observed-remove set). An add has a number of its writer. A
// remove cancels the adds that the removing member has seen, so an add at the same time stays. The
// row of a writer has the number of its last add (`up`), and that of its last cancelled add
// (`down`).

import { byGeneration } from './actors.ts'
import type { Actor, Lattice, SlotContext, SlotOp } from './lattice.ts'
import {
  encodeTable,
  isAdd,
  mergeTables,
  rowIn,
  type Table,
  tableLattice,
  tableOf,
  totalsOf,
} from './tables.ts'

/** Up to this size, a slot repeats all rows that its writer has seen. More might not fit in the end. */
const REPEATED_BYTES_MAX = 16_384

export const element: Lattice = {
  ...tableLattice,
  kind: 'element',
  isTombstone: (bytes) => !isPresent(bytes),
  read: (bytes) => (isPresent(bytes) ? { kind: 'element' } : undefined),
}

function isPresent(bytes: Uint8Array): boolean {
  return totalsOf(bytes).adds > 0
}

/** What a slot says about cancelled adds; undefined if nothing. */
export function cancelledIn(bytes: Uint8Array): Uint8Array | undefined {
  const cancelled = tableOf(bytes).filter(({ down }) => down > 0)
  if (cancelled.length === 0) return undefined
  return encodeTable(cancelled.map((row) => ({ ...row, up: row.down })))
}

/**
 * The substitute for our own slot if it was forgotten because another one covers it. The next
 * slot must contain as much, since other members may have forgotten what it covered.
 */
export function formerOwn(actor: Actor, joined: Uint8Array, slots: Iterable<Uint8Array>) {
  const hasOurRow = (bytes: Uint8Array) => rowIn(bytes, actor).up > 0
  if (!hasOurRow(joined)) return undefined
  if (joined.length <= REPEATED_BYTES_MAX) return joined
  return [...slots].filter(hasOurRow).reduce(element.merge)
}

/** Returns this node's new slot; undefined if nothing changes. */
export function applyToElement(
  op: Extract<SlotOp, { lattice: 'element' }>,
  { joined, own, actor, dot }: SlotContext,
): Uint8Array | undefined {
  if (op.kind === 'remove') {
    if (joined === undefined || !isPresent(joined)) return undefined
    return encodeTable(mergeTables(tableOf(own), cancel(toRepeat(tableOf(joined), joined.length))))
  }
  const { up, down } = rowIn(joined, actor)
  // Adding a present element needs a new number, too: a remove that has not seen it must not win.
  const added = { up: Math.max(dot, up + 1, down + 1), down, ...actor }
  return encodeTable(mergeTables(tableOf(own), [added]))
}

/** All adds, and the newest of the cancelled ones: other members may not know yet that they are cancelled. */
function toRepeat(seen: Table, sizeBytes: number): Table {
  if (sizeBytes <= REPEATED_BYTES_MAX) return seen
  const count = Math.ceil((seen.length * REPEATED_BYTES_MAX) / sizeBytes)
  const newest = new Set(seen.toSorted(byGeneration).slice(-count))
  return seen.filter((row) => isAdd(row) || newest.has(row))
}

/** These rows with their adds cancelled. */
export function cancel(table: Table): Table {
  return table.map((row) => ({ ...row, down: Math.max(row.up, row.down) }))
}
