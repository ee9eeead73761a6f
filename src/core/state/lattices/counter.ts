// A PN counter: each writer has two sums of its own, of what it added and of what it subtracted. A
// restarted member is a new writer. A sum goes up to 2⁵³−1; an operation beyond that is rejected.

import { assert } from '../../base/assert.ts'
import type { Lattice, SlotContext, SlotOp } from './lattice.ts'
import { encodeTable, mergeTables, rowIn, tableLattice, tableOf, totalsOf } from './tables.ts'

export const counter: Lattice = {
  ...tableLattice,
  kind: 'counter',
  isTombstone: () => false,
  read: (bytes) => ({ kind: 'counter', value: sumOf(bytes) }),
}

function sumOf(bytes: Uint8Array): number {
  const { up, down } = totalsOf(bytes)
  if (Number.isSafeInteger(up) && Number.isSafeInteger(down)) return up - down
  // Adds without rounding in between. Only a result beyond 2⁵³ is rounded.
  return Number(tableOf(bytes).reduce((sum, row) => sum + BigInt(row.up) - BigInt(row.down), 0n))
}

/** Returns this node's new slot; undefined if nothing changes. */
export function applyToCounter(
  { by }: Extract<SlotOp, { lattice: 'counter' }>,
  { joined, own, actor }: SlotContext,
): Uint8Array | undefined {
  assert(Number.isSafeInteger(by), 'a counter counts whole numbers')
  if (by === 0) return undefined
  // This writer's sums may be in another slot only, if its own slot was forgotten.
  const { up, down } = rowIn(joined, actor)
  const { name, generation } = actor
  const row = { name, generation, up: up + Math.max(0, by), down: down + Math.max(0, -by) }
  return encodeTable(mergeTables(tableOf(own), [row]))
}
