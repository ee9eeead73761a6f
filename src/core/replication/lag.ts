// Which members lack writes of this node, and how long it takes until all members hold a write. Only
// statistics use it.

import type { Laggard } from '../io.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { Writings } from '../state/stability.ts'
import { partnerNames } from './partners.ts'
import type { StateParts } from './state-parts.ts'

const NO_WRITING = { generation: 0, base: 0 }

/** Begins to measure a write, unless another one is being measured. */
export function measureWrite(parts: StateParts): void {
  parts.state.stability.written(() => writingsOf(parts), parts.now)
}

/** Ends the measurement if all members hold the write. */
export function measureStability(parts: StateParts): void {
  const isHeldByAll = (writings: Writings) => membersWithout(parts, writings).next().done === true
  parts.state.stability.check(isHeldByAll, parts.now)
}

/** The members that are not known to hold all writes of this node, and how many each lacks. */
export function laggardsOf(parts: StateParts): readonly Laggard[] {
  return [...membersWithout(parts, writingsOf(parts))]
}

function* membersWithout(
  parts: StateParts,
  [own = NO_WRITING, shared = NO_WRITING]: Writings,
): Generator<Laggard> {
  const { state } = parts
  // Members do not acknowledge a feed of an earlier generation any more.
  const baseOf = ({ generation, base }: typeof own, owned: OwnFeed | undefined) =>
    owned?.feed.generation === generation ? base : 0
  const ownBase = baseOf(own, state.owned)
  const sharedBase = baseOf(shared, state.shared)
  const present = partnerNames(parts)
  for (const name of [...present, ...state.counted.missing]) {
    const ownWrites = ownBase - state.acknowledged.of(name, own.generation)
    const sharedWrites = sharedBase - state.sharedAcknowledged.of(name, shared.generation)
    const writes = Math.max(0, ownWrites) + Math.max(0, sharedWrites)
    if (writes > 0) yield { name, writes }
  }
}

function writingsOf({ state }: StateParts): Writings {
  return [state.owned, state.shared].map((owned) => {
    if (owned === undefined) return NO_WRITING
    const { generation, replica } = owned.feed
    return { generation, base: replica.base }
  })
}
