// Passes the events that carry messages of topics on to the host, in their order. They have a feed of
// their own, so a missing one neither delays other events nor counts as a gap in them.

import type { Millis } from '../contract/io.ts'
import { notify } from '../kernel/port/parts.ts'
import type { EventParts } from './event-parts.ts'
import type { EventFeed } from './log/event-feed.ts'

/** Passes on the events of a feed before which none is missing any more. */
export function releaseInOrder(parts: EventParts, feed: EventFeed): void {
  const { events, lostBeforeMs } = feed.release(parts.now)
  if (lostBeforeMs !== undefined) reportLoss(parts, lostBeforeMs)
  const { author } = feed
  for (const { from, payload, marks, heardMs } of events)
    notify(parts, { kind: 'topic-event', author, from, payload, marks, sentMs: heardMs })
}

export function reportLoss(parts: EventParts, beforeMs: Millis): void {
  notify(parts, { kind: 'topic-events-missed', beforeMs })
}
