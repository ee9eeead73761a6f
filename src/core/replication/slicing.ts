// Applies fetched parts in slices, one in each step, so that pings never wait for a newcomer's ten megabytes.
// Small deltas are applied at once. A large one is checked first, then its entries appear slice by slice, and
// the version of the feed rises at the end. A delta that replaces a feed is applied at once, because it may
// delete keys.

import { drop } from '../parts.ts'
import { compareStamps, type Stamp } from '../state/clock.ts'
import { feedKeyOf } from '../state/feed-id.ts'
import type { Delta } from '../wire/state-parts.ts'
import { applyChecked, applyDelta, checkDelta, checkFeed, NO_RANGE } from './deltas.ts'
import type { FetchedPart, Slicing } from './replication-state.ts'
import type { StateParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

/** Entries that are checked or applied in one step: about 3 ms for shared keys. */
const ENTRIES_A_STEP = 256
/** The cost of a delta without its entries, in entries. */
const DELTA_COST = 2

/** Applies a fetched part: some of it at once, the rest in the next steps. */
export function applyFetched(
  parts: StateParts,
  fetched: Omit<FetchedPart, 'at' | 'slicing'>,
): void {
  parts.state.fetchedParts.push({ ...fetched, at: 0, slicing: undefined })
  continueApplying(parts)
}

/** Applies the next slice, and schedules another step while there is more. */
export function continueApplying(parts: StateParts): void {
  const { fetchedParts } = parts.state
  let left = ENTRIES_A_STEP
  while (left > 0) {
    const [first] = fetchedParts
    if (first === undefined) return
    const delta = first.deltas[first.at]
    if (delta !== undefined) left -= applyNext(parts, first, delta)
    else {
      fetchedParts.shift()
      first.finished()
    }
  }
  if (fetchedParts.length > 0) parts.timers.set('work', parts.now, { kind: 'work' })
}

/** Applies a delta, or the next slice of it. Returns the cost. */
function applyNext(parts: StateParts, part: FetchedPart, delta: Delta): number {
  const { slicing } = part
  if (slicing !== undefined) return applySlice(parts, part, { delta, slicing })
  if (isLarge(parts, delta)) {
    part.slicing = { checked: 0, applied: 0, latest: undefined }
    return DELTA_COST
  }
  finishDelta(parts, part, delta, applyDelta(parts, delta, part))
  return DELTA_COST + delta.entries.length
}

/** Whether a delta is applied in slices. It must be large, and not replace anything. */
function isLarge({ state, config }: StateParts, delta: Delta): boolean {
  const { whole, name, generation, entries } = delta
  if (name === config.name || entries.length <= ENTRIES_A_STEP) return false
  const held = state.store.find(feedKeyOf(delta))
  if (held === undefined) return true
  return held.generation === generation && (!whole || held.replica.base === 0)
}

interface Sliced {
  readonly delta: Delta
  readonly slicing: Slicing
}

function applySlice(parts: StateParts, part: FetchedPart, { delta, slicing }: Sliced): number {
  const { entries } = delta
  const next = slicing.checked < entries.length ? slicing.checked : slicing.applied
  const slice = entries.slice(next, next + ENTRIES_A_STEP)
  if (slicing.checked < entries.length) {
    slicing.checked += slice.length
    const { refusal, latest } = checkDelta(parts, { ...delta, entries: slice }, part.unknownOwners)
    slicing.latest = later(slicing.latest, latest)
    if (refusal !== undefined) {
      drop(parts, refusal)
      finishDelta(parts, part, delta, false)
    }
    return slice.length
  }
  // The feed or its writer may have been forgotten since the check.
  const refusal = checkFeed(parts, delta, part.unknownOwners)
  if (refusal !== undefined) {
    drop(parts, refusal)
    finishDelta(parts, part, delta, false)
    return DELTA_COST
  }
  const { roomFor } = part
  // Without room for all of it, none of it is applied.
  const isFull = slicing.applied === 0 && parts.state.store.lacksRoomFor(delta, roomFor)
  if (!isFull && slice.length > 0) {
    slicing.applied += slice.length
    const slicePart = { ...delta, ...NO_RANGE, entries: slice }
    applyChecked(parts, slicePart, { latest: undefined, roomFor, isPart: true })
    return slice.length
  }
  const { latest } = slicing
  finishDelta(parts, part, delta, applyChecked(parts, delta, { latest, roomFor, isPart: false }))
  return ENTRIES_A_STEP
}

function later(one: Stamp | undefined, other: Stamp | undefined): Stamp | undefined {
  if (one === undefined || other === undefined) return one ?? other
  return compareStamps(one, other) > 0 ? one : other
}

/** Continues after a delta was applied or refused. */
function finishDelta(parts: StateParts, part: FetchedPart, delta: Delta, isNews: boolean): void {
  part.at++
  part.slicing = undefined
  if (!isNews || !part.spreads) return
  parts.state.rumors.announce(feedKeyOf(delta))
  expectTask(parts, 'tell', parts.now)
}
