// Removes a dead or left member: its row, all records of it, and the state that it wrote. An
// operator asks for this, here or through Serf.

import type { Outcome } from '../../contract/io.ts'
import { removeCounted } from '../../replication/counted-members.ts'
import { announceForgotten, trace } from '../members/verdicts.ts'
import type { Parts } from './parts.ts'
import { viewOf } from './views.ts'

/** Outcome `ok`, `alive` if it is not gone, or `unknown`. */
export function remove(parts: Parts, name: string): Outcome {
  const row = parts.members.find(name)
  if (row !== undefined && !row.isGone) return { kind: 'alive' }
  const view = row === undefined ? parts.departed.find(name) : viewOf(row)
  // The state that a member wrote is kept longer than the record of the member.
  if (!removeCounted(parts, name) && view === undefined) return { kind: 'unknown' }
  if (row !== undefined) {
    parts.members.remove(row)
    trace(parts, row, row.status, 'removed', 'forgotten')
  }
  parts.departed.remove(name)
  parts.departed.forgetMoves(name)
  if (view !== undefined) announceForgotten(parts, view)
  return { kind: 'ok' }
}
