// A PN counter: each writer has two sums of its own, of what it added and of what it subtracted. A
// restarted member is a new writer. A sum goes up to 2⁵³−1; an operation beyond that is rejected.
//
// A deletion balances each row that it has seen, so that both sums are equal, and adds a marker row. An addition at the
// same time still counts.

import { assert } from '../../base/assert.ts'
import type { Actor, Lattice, SlotContext, SlotOp } from './lattice.ts'
import {
  encodeTable,
  mergeTables,
  type Row,
  rowIn,
  tableLattice,
  tableOf,
  totalsOf,
} from './tables.ts'

/** No member can have this name, and it sorts before theirs. */
export const DELETED: Row = { name: '!deleted', generation: 1, up: 1, down: 1 }
const EXCLAMATION_MARK = 0x21

export const counter: Lattice = {
  ...tableLattice,
  kind: 'counter',
  isTombstone: isDeleted,
  read: (bytes) => (isDeleted(bytes) ? undefined : { kind: 'counter', value: sumOf(bytes) }),
}

export const isBalanced = ({ up, down }: Row): boolean => up === down

export function balanced(row: Row): Row {
  const both = Math.max(row.up, row.down)
  return { ...row, up: both, down: both }
}

function isDeleted(bytes: Uint8Array): boolean {
  // Each write asks this. The first name follows the number of rows and its own length.
  if (bytes[2] !== EXCLAMATION_MARK && bytes[3] !== EXCLAMATION_MARK) return false
  const { up, down } = totalsOf(bytes)
  return up === down && rowIn(bytes, DELETED).up > 0 && tableOf(bytes).every(isBalanced)
}

function sumOf(bytes: Uint8Array): number {
  const { up, down } = totalsOf(bytes)
  if (Number.isSafeInteger(up) && Number.isSafeInteger(down)) return up - down
  // Adds without rounding in between. Only a result beyond 2⁵³ is rounded.
  return Number(tableOf(bytes).reduce((sum, row) => sum + BigInt(row.up) - BigInt(row.down), 0n))
}

/** The higher sum of a writer in a join. */
export function floorIn(joined: Uint8Array, actor: Actor): number {
  return balanced(rowIn(joined, actor)).up
}

/** Returns this node's new slot; undefined if nothing changes. */
export function applyToCounter(
  op: Extract<SlotOp, { lattice: 'counter' }>,
  { joined, own, actor, floor = 0 }: SlotContext,
): Uint8Array | undefined {
  if (op.kind === 'delete') {
    if (joined === undefined || isDeleted(joined)) return undefined
    return encodeTable(mergeTables(tableOf(joined).map(balanced), [DELETED]))
  }
  const { by } = op
  assert(Number.isSafeInteger(by), 'a counter counts whole numbers')
  if (by === 0) return undefined
  // This writer's sums may be in another slot only, if its own slot was forgotten.
  const known = rowIn(joined, actor)
  const [up, down] = [Math.max(known.up, floor), Math.max(known.down, floor)]
  const { name, generation } = actor
  const row = { name, generation, up: up + Math.max(0, by), down: down + Math.max(0, -by) }
  return encodeTable(mergeTables(tableOf(own), [row]))
}
