// Which statement about a member wins over the row in our table (SWIM §4.2).
//
// Only a member itself raises its incarnation, and it does so to refute an accusation. At the same
// incarnation, the worse news therefore wins. So a late alive message cannot undo a failure, and a
// late accusation cannot undo a refutation.

import type { Member, MemberStatus } from './member.ts'
import type { AliveUpdate } from './statements.ts'

/** A leave is a dead message of a member about itself. */
type Statement = 'alive' | 'suspect' | 'dead'

/** By how much the incarnation of a statement must at least exceed that of the row. */
const SAME = 0
const HIGHER = 1
const NEVER = Number.POSITIVE_INFINITY

/** The lowest incarnation with which a statement (down) wins over a status (across). */
// biome-ignore format: the columns of a matrix
const PRECEDENCE: Record<Statement, Record<MemberStatus, number>> = {
  alive:   { alive: HIGHER, suspect: HIGHER, dead: HIGHER, left: HIGHER },
  suspect: { alive: SAME,   suspect: SAME,   dead: NEVER,  left: NEVER  },
  dead:    { alive: SAME,   suspect: SAME,   dead: NEVER,  left: NEVER  },
}

/** Whether a statement counts. membership.ts says what follows, and lists the exceptions. */
export function wins(statement: Statement, incarnation: number, row: Member): boolean {
  return incarnation - row.incarnation >= PRECEDENCE[statement][row.status]
}

/** Whether a statement is about another process than the row. A quick restart may change nothing else. */
export function isOtherRun(row: Member, { runId }: AliveUpdate): boolean {
  return row.runId !== undefined && runId !== undefined && row.runId !== runId
}
