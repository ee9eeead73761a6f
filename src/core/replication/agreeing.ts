// Finds out up to which moment all members that count hold the same shared keys: tombstones from before
// it can be forgotten. Each comparison with another member contributes to it.

import type { SweepView } from '../io.ts'
import { Agreement } from '../state/agreement.ts'
import { feedsIn, isIn, partOf, WHOLE_SPACE } from '../state/digest.ts'
import { feedKeyOf, SHARED_CHANNEL } from '../state/feed-id.ts'
import type { Feed } from '../state/store.ts'
import type { Reach } from '../wire/acknowledgement.ts'
import type { PlaceRange } from '../wire/state-messages.ts'
import type { FeedRecord } from '../wire/state-parts.ts'
import { isComplete } from './counted-members.ts'
import type { StateParts } from './state-parts.ts'

/** Takes the agreement of the members on, or begins the next one. */
export function agree(parts: StateParts): void {
  const { state } = parts
  const { counted, slots, agreement } = state
  if (!isComplete(parts) || slots.unsettled.size === 0) {
    state.agreement = undefined
    return
  }
  if (agreement?.isFor(counted.living) !== true) {
    state.agreement = begin(parts)
  } else if (agreement.waitingFor(holdingOf(parts)).length === 0) {
    state.agreedMs = agreement.atMs
    state.agreement = undefined
  }
}

function begin({ state, config, now }: StateParts): Agreement {
  const baseByFeed = new Map<string, number>()
  for (const { channel, key, replica } of state.store.feeds) {
    if (channel === SHARED_CHANNEL) baseByFeed.set(key, replica.base)
  }
  const others = [...state.counted.living].filter((name) => name !== config.name)
  return new Agreement(now, baseByFeed, others)
}

/** Whether we hold what a member has written. */
function holdingOf({ state }: StateParts): (name: string, written: Reach) => boolean {
  return (name, { generation, base }) => {
    if (generation === 0) return true
    const key = feedKeyOf({ name, generation, channel: SHARED_CHANNEL })
    return (state.store.find(key)?.replica.base ?? 0) >= base
  }
}

/** A member holds exactly what we hold in a range. */
export function noteEqualRange({ state }: StateParts, name: string, range: PlaceRange): void {
  state.agreement?.confirm(name, range)
}

/** A member shows all that it holds of a range. */
export function noteRecords(
  parts: StateParts,
  name: string,
  { range, records }: { readonly range: PlaceRange; readonly records: readonly FeedRecord[] },
): void {
  const { agreement } = parts.state
  if (agreement === undefined) return
  const ranges =
    range.depth > 0 ? [range] : Array.from({ length: 16 }, (_, index) => partOf(WHOLE_SPACE, index))
  for (const part of ranges) {
    const shown = records.filter(({ place }) => isIn(place, part))
    if (holdsAll(parts, agreement, { range: part, records: shown })) agreement.confirm(name, part)
  }
}

function holdsAll(
  parts: StateParts,
  { baseByFeed }: Agreement,
  { range, records }: { readonly range: PlaceRange; readonly records: readonly FeedRecord[] },
): boolean {
  const recordByFeed = new Map<Feed, FeedRecord>()
  for (const record of records) {
    const feed = parts.state.store.at(record.place)
    if (feed !== undefined) recordByFeed.set(feed, record)
    // It holds something that is unknown here.
    else if (!record.isFull) return false
  }
  const { state } = parts
  return feedsIn(state.store, range).every((feed) => {
    const base = baseByFeed.get(feed.key)
    if (base === undefined) return true
    const record = recordByFeed.get(feed)
    if (record === undefined || record.base < base) return false
    if (isPresent(parts, feed)) return true
    // Only others can have the last writes of a member that is gone.
    return record.base === feed.replica.base && record.fringe === feed.replica.fringe
  })
}

/** How far the members have come to agree; undefined while there is nothing to forget. */
export function agreementViewOf(parts: StateParts): SweepView | undefined {
  const { agreement, counted, slots } = parts.state
  if (slots.unsettled.size === 0) return undefined
  const waitingFor = [...counted.missing, ...(agreement?.waitingFor(holdingOf(parts)) ?? [])]
  return { phase: agreement === undefined ? 1 : 2, waitingFor }
}

/** Whether the present run of a living member writes the feed. */
export function isPresent({ state }: StateParts, feed: Feed): boolean {
  return state.counted.living.has(feed.name) && state.store.feedsOf(feed.name).at(-1) === feed
}
