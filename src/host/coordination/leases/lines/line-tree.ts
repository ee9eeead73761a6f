// Chooses the member at which this node waits for a key. The members nearest to the key form a tree
// with its first voter as the root, and all others spread over that tree.

import { Rendezvous } from '../../../base/rendezvous.ts'
import { FEW } from '../../hand-over/roster.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { NEAREST } from '../protocol/rule.ts'

const FAN_OUT = 8

/**
 * The parent of this node, and two substitutes. Empty for the root. Each is nearer to the key than this
 * node, so members with different views form no cycle.
 */
export function parentsOf({ roster, selfName }: TableHost, key: string): readonly string[] {
  const innerCount = Math.ceil((roster.names.size + roster.leaves.size) / FEW)
  const ranked = roster.nearest(key, innerCount + NEAREST - 1)
  const rank = ranked.indexOf(selfName)
  // A busy member accepts connections slowly, so those near the root serve only other inner members.
  const lowest = ranked.slice(Math.floor(innerCount / FAN_OUT), innerCount)
  const first =
    rank >= 0
      ? Math.max(0, Math.floor((rank - 1) / FAN_OUT))
      : ranked.indexOf(new Rendezvous(lowest).first(selfName) ?? '')
  return ranked.slice(first, rank >= 0 ? rank : undefined).slice(0, NEAREST)
}
