// Fetches refused feeds again whose stamps were in the future: once the first such stamp is acceptable, and
// whenever our own clock was corrected. It asks the writer, since other members have refused them as well.

import { feedKeyOf } from '../state/feed-id.ts'
import { compareWith } from './anti-entropy.ts'
import { findPartner, isSharing } from './partners.ts'
import type { Group } from './replication-state.ts'
import type { PacketParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

type Uses = Exclude<Group, 'ring'>

/** Fetches the feeds that are due until `untilMs`. */
export function retryEarlyFeeds(parts: PacketParts<Uses>, untilMs = parts.now): void {
  const { earlyFeeds, store } = parts.state
  for (const feed of earlyFeeds.takeAll(untilMs)) {
    store.welcome(feedKeyOf(feed))
    const writer = findPartner(parts, feed.name)
    if (writer !== undefined && isSharing(parts)) compareWith(parts, writer)
  }
  expectTask(parts, 'early-feeds', earlyFeeds.next)
}

/** Fetches all refused feeds, because our clock has changed. */
export function retryAllEarlyFeeds(parts: PacketParts<Uses>): void {
  retryEarlyFeeds(parts, Number.MAX_VALUE)
}
