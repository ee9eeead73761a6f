// Which members lack writes of this node, and how long it takes until all members hold a write. Only
// statistics use it.

import type { Laggard } from '../contract/io.ts'
import { reachOf } from '../state/digest.ts'
import type { Writings } from '../state/stability.ts'
import { partnerNames } from './partners.ts'
import type { StateFacts } from './state-parts.ts'

type Uses = 'own' | 'stats' | 'count'

/** Begins to measure a write, unless another one is being measured. */
export function measureWrite(parts: StateFacts<'own' | 'stats'>): void {
  parts.state.stability.written(() => writingsOf(parts), parts.now)
}

/** Ends the measurement if all members hold the write. */
export function measureStability(parts: StateFacts<Uses>): void {
  const isHeldByAll = (writings: Writings) => membersWithout(parts, writings).next().done === true
  parts.state.stability.check(isHeldByAll, parts.now)
}

/** The members that are not known to hold all writes of this node, and how many each lacks. */
export function laggardsOf(parts: StateFacts<'own' | 'count'>): readonly Laggard[] {
  return [...membersWithout(parts, writingsOf(parts))]
}

function* membersWithout(
  parts: StateFacts<'own' | 'count'>,
  writings: Writings,
): Generator<Laggard> {
  const { state } = parts
  for (const name of [...partnerNames(parts), ...state.counted.removable]) {
    const writes = writings.reduce((sum, { generation, base }, channel) => {
      const own = state.ownFeed(channel)
      // Members do not acknowledge a feed of an earlier generation any more.
      return own?.feed.generation === generation ? sum + Math.max(0, base - own.heldBy(name)) : sum
    }, 0)
    if (writes > 0) yield { name, writes }
  }
}

function writingsOf({ state }: StateFacts<'own'>): Writings {
  return [reachOf(state.owned?.feed), reachOf(state.shared?.feed)]
}
