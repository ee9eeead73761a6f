// Frees the rows of ended process runs in a counter, which would otherwise fill the store after enough deployments.
//
// One compaction moves their sums into a single row and balances them, so that a late copy adds nothing. A later one leaves
// the balanced rows out. Invariant: neither step changes the value. That needs a single member to fold, while none is missing.
// A run that returns after its row has gone, and has counted on, is counted twice for what it had added before.

import { compareActors } from './lattices/actors.ts'
import { balanced, DELETED, isBalanced } from './lattices/counter.ts'
import type { Actor } from './lattices/index.ts'
import { isCovered, mergeTables, type Row, rowOf, type Table } from './lattices/tables.ts'

/** The writer of the folded sums. No member can have this name. */
const SUM: Actor = { name: '!sum', generation: 1 }

const isOfRun = (row: Row) => [SUM, DELETED].every((other) => compareActors(row, other) !== 0)

export interface Folding {
  /** The merged slots of ended runs, and of earlier compactions. */
  readonly merged: Table
  readonly joined: Table
  readonly hasEnded: (writer: Actor) => boolean
  /** Whether all members have forgotten the slots that this balanced row cancels. */
  readonly isSettled: (row: Row) => boolean
}

/** The rows that replace `merged`. */
export function fold({ merged, joined, hasEnded, isSettled }: Folding): Table {
  const before = rowOf(joined, SUM)
  // Both sums rise in any case, so that an earlier result never covers this one.
  const sum = { ...SUM, up: before.up + 1, down: before.down + 1 }
  const rows = merged.flatMap((own) => {
    if (!isOfRun(own) || !hasEnded(own)) return [own]
    const row = rowOf(joined, own)
    sum.up += Math.max(0, row.up - row.down)
    sum.down += Math.max(0, row.down - row.up)
    return isBalanced(row) && isSettled(row) ? [] : [balanced(row)]
  })
  return Number.isSafeInteger(sum.up + sum.down) ? mergeTables(rows, [sum]) : merged
}

/** Whether a folded result makes an earlier result needless. `isCancelling` says whether a balanced row still hides sums. */
export function isFoldedInto(
  earlier: Table,
  result: Table,
  isCancelling: (row: Row) => boolean,
): boolean {
  const isNeedless = (row: Row) =>
    isCovered(row, rowOf(result, row)) || (isOfRun(row) && isBalanced(row) && !isCancelling(row))
  return rowOf(result, SUM).up > rowOf(earlier, SUM).up && earlier.every(isNeedless)
}
