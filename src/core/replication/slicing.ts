// Applies fetched chunks in slices, one in each step, so that pings never wait for a newcomer's ten
// megabytes. Small deltas are applied at once. A large one is checked first, then its entries appear
// slice by slice, and the version of the feed rises at the end. A delta that replaces a feed is
// applied at once, because it may delete keys.
//
// Invariant: the base never covers an entry that is not applied. Comparisons run between two slices,
// and would acknowledge writes that this node lacks.

import { feedKeyOf } from '../state/feed-id.ts'
import { laterOf, type Stamp } from '../state/lattices/clock.ts'
import type { Delta } from '../wire/state-parts.ts'
import {
  type Acceptance,
  applyChecked,
  applyDelta,
  checkDelta,
  checkFeed,
  NO_RANGE,
} from './deltas.ts'
import type { Group } from './replication-state.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'
import { expectTask, expectWork } from './tasks.ts'

type Uses = Exclude<Group, 'waits' | 'ring'>

/** Entries that are checked or applied in one step: about 3 ms for shared keys. */
const ENTRIES_A_STEP = 256
/** The cost of a delta without its entries, in entries. */
const DELTA_COST = 2

interface Chunk extends Acceptance {
  readonly deltas: readonly Delta[]
  /** Its news is announced to other members. */
  readonly spreads: boolean
}

/** Applies a chunk: some of it at once, the rest in the next steps. Then calls `finished`. */
export function applyChunk(parts: LocalParts<Uses>, chunk: Chunk, finished: () => void): void {
  parts.state.chunks.push({ slices: slicesOf(parts, chunk), finished })
  continueApplying(parts)
}

/** Applies the next slices, and schedules another step while there are more. */
export function continueApplying(parts: LocalParts<'pull'>): void {
  const { chunks } = parts.state
  for (let left = ENTRIES_A_STEP; left > 0 && chunks[0] !== undefined;) {
    const slice = chunks[0].slices.next()
    if (slice.done === true) chunks.shift()?.finished()
    else left -= slice.value
  }
  if (chunks.length > 0) expectWork(parts)
}

/** Applies the deltas, and pauses with the cost after each slice. */
function* slicesOf(parts: LocalParts<Uses>, chunk: Chunk): Generator<number> {
  for (const delta of chunk.deltas) {
    const isNews = isLarge(parts, delta)
      ? yield* applyLarge(parts, delta, chunk)
      : applyDelta(parts, delta, chunk)
    if (isNews && chunk.spreads) {
      parts.state.rumors.announce(feedKeyOf(delta))
      expectTask(parts, 'spread', parts.now)
    }
    yield DELTA_COST + delta.entries.length
  }
}

/** Whether a delta is applied in slices. It must be large, and not replace anything. */
function isLarge({ state, config }: StateFacts<'held'>, delta: Delta): boolean {
  const { whole, name, generation, entries } = delta
  if (name === config.name || entries.length <= ENTRIES_A_STEP) return false
  const held = state.store.find(feedKeyOf(delta))
  if (held === undefined) return true
  return held.generation === generation && (!whole || held.replica.base === 0)
}

function* applyLarge(
  parts: LocalParts<Uses>,
  delta: Delta,
  chunk: Chunk,
): Generator<number, boolean> {
  const slices = []
  let latest: Stamp | undefined
  for (let at = 0; at < delta.entries.length; at += ENTRIES_A_STEP) {
    const entries = delta.entries.slice(at, at + ENTRIES_A_STEP)
    const checked = checkDelta(parts, { ...delta, entries }, chunk)
    if (checked === undefined) return false
    latest = laterOf(latest, checked.latest)
    slices.push(entries)
    yield entries.length
  }
  // Without room for all of it, none of it is applied.
  for (const entries of parts.state.store.lacksRoomFor(delta, chunk.roomFor) ? [] : slices) {
    // The feed or its writer may have been forgotten since the check.
    if (!checkFeed(parts, delta, chunk)) return false
    applyChecked(parts, { ...delta, ...NO_RANGE, entries }, chunk.roomFor)
    yield entries.length
  }
  return checkFeed(parts, delta, chunk) && applyChecked(parts, delta, chunk.roomFor, { latest })
}
