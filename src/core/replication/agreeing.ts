// Finds out up to which moment all members that count hold the same shared keys: tombstones from
// before it can be forgotten. Each comparison with another member contributes to it.
//
// An agreement records how far this node holds each feed. Each other member must then show that it
// holds as much, and afterwards say how far it has written. The agreement is complete once those
// writes are here. It is dropped if a member is awaited, or if the living members have changed.
//
// The second step prevents a race: a member writes a key just before it receives the tombstone. If
// that write arrived after the tombstone was forgotten, the key would return.

import type { AgreementView } from '../contract/io.ts'
import { Agreement } from '../state/agreement.ts'
import { isIn, sixteenthsOf } from '../state/feed-hash.ts'
import { SHARED_CHANNEL } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import type { Reach } from '../wire/acknowledgement.ts'
import type { SyncItem } from '../wire/state-messages.ts'
import type { FeedRecord } from '../wire/state-parts.ts'
import { isComplete } from './counted-members.ts'
import type { StateFacts } from './state-parts.ts'

type Uses = 'held' | 'gc' | 'count'

/** Begins an agreement of the members, or completes and returns the one that is being reached. */
export function agree(parts: StateFacts<Uses>): Agreement | undefined {
  const { state } = parts
  const { counted, slots, agreement } = state
  if (!isComplete(parts) || slots.unsettled.size === 0) state.agreement = undefined
  else if (agreement?.isFor(counted.living) !== true) state.agreement = begin(parts)
  else if (agreement.waitingFor(holdingOf(parts)).length === 0) {
    state.agreedMs = agreement.atMs
    state.agreement = undefined
    return agreement
  }
  return undefined
}

function begin({ state, config, now }: StateFacts<'held' | 'count'>): Agreement {
  const baseByFeed = new Map<string, number>()
  for (const { channel, key, replica } of state.store.feeds) {
    if (channel === SHARED_CHANNEL) baseByFeed.set(key, replica.base)
  }
  const others = [...state.counted.living].filter((name) => name !== config.name)
  return new Agreement(now, baseByFeed, others)
}

/** Whether we hold what a member has written. */
function holdingOf({ state }: StateFacts<'held'>): (name: string, written: Reach) => boolean {
  return (name, { generation, base }) => state.store.seen(name, generation) >= base
}

/** Confirms the parts of a range in which a member's records show everything that it must hold. */
export function noteRecords(
  parts: StateFacts<Uses>,
  name: string,
  { range, records }: Extract<SyncItem, { kind: 'records' }>,
): void {
  const { agreement, store } = parts.state
  if (agreement === undefined) return
  // An unknown feed may have shared keys, unless this node has refused it as the own keys of a stranger.
  const isUnknown = ({ hash, isDeclined }: FeedRecord) =>
    !isDeclined && !store.at(hash) && !store.refusesOwnKeysAt(hash)
  for (const part of range.depth > 0 ? [range] : sixteenthsOf(range)) {
    const shown = records.filter(({ hash }) => isIn(hash, part))
    const recordByFeed = new Map(shown.map((record) => [store.at(record.hash), record]))
    const isHeld = (feed: Feed) => holds(parts, feed, recordByFeed.get(feed))
    if (!shown.some(isUnknown) && store.feedsIn(part).every(isHeld)) agreement.confirm(name, part)
  }
}

/** Whether a member holds a feed as far as the agreement needs. */
function holds(parts: StateFacts<Uses>, feed: Feed, record: FeedRecord | undefined): boolean {
  // An empty feed may have been packed when the agreement began.
  const emptyBase = feed.emptyDay === undefined ? undefined : feed.replica.base
  const base = parts.state.agreement?.baseByFeed.get(feed.key) ?? emptyBase
  if (base === undefined) return true
  if (record === undefined || record.base < base) return false
  if (isPresent(parts, feed)) return true
  // Only others can have the last writes of a member that is gone.
  return record.base === feed.replica.base && record.gapChecksum === feed.replica.gapChecksum
}

/** How far the members have come to agree; undefined while there is nothing to forget. */
export function agreementViewOf(parts: StateFacts<Uses>): AgreementView | undefined {
  const { agreement, counted, slots } = parts.state
  if (slots.unsettled.size === 0) return undefined
  const waitingFor = [...counted.removable, ...(agreement?.waitingFor(holdingOf(parts)) ?? [])]
  return { phase: agreement === undefined ? 1 : 2, waitingFor }
}

/** Whether the present run of a living member writes the feed. */
export function isPresent({ state }: StateFacts<'held' | 'count'>, feed: Feed): boolean {
  return state.counted.living.has(feed.name) && state.store.feedsOf(feed.name).at(-1) === feed
}
