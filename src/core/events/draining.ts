// A leaving node first sends the messages in its backlog, because no other member has them.
//
// The node waits until its events are sent, and then until digests have named the recent ones. Gossip
// may lose every copy of an event, and members can ask for it only while its author is there.
// Invariant: the wait takes at most half of the time limit, so the hand-over and the leave message get
// the rest.

import type { LeaveStep } from '../kernel/port/news.ts'
import { setTimer } from '../kernel/port/parts.ts'
import { scheduleDigest } from './event-digests.ts'
import type { EventParts } from './event-parts.ts'

const LOOK_EVERY_MS = 50
/**
 * Every copy of a recent event may have been lost, or sent to a dead member. Its author therefore sends
 * digests for some gossip intervals, and answers the members that lack it.
 */
const RECENT_MS = 10_000
const DIGEST_TICKS = 1.5

/** Goes on when the backlog is sent and digests have named our recent events, or half of the time is over. */
export function drain(parts: EventParts, { id, timeoutMs, next }: LeaveStep): void {
  const { config, events, members, outbox, now: startMs } = parts
  const needsDigests = !config.strict && startMs - events.writtenMs < RECENT_MS
  if (outbox.backlog.size === 0 && !needsDigests) return next(timeoutMs)
  const digestMs = DIGEST_TICKS * config.gossipIntervalMs
  const earliestMs = needsDigests ? startMs + digestMs : startMs
  const latestMs = startMs + timeoutMs / 2
  const look = (): void => {
    const { now } = parts
    const isDigested = now >= Math.max(earliestMs, events.batcher.sentMs + digestMs)
    const isSent = outbox.backlog.isSent && events.batcher.size === 0 && isDigested
    if (isSent || !members.hasPeers || now >= latestMs) return next(startMs + timeoutMs - now)
    // After a digest, members ask us for the events that they still lack.
    scheduleDigest(parts, { isCrowded: true })
    setTimer(parts, `drain:${id}`, Math.min(now + LOOK_EVERY_MS, latestMs), look)
  }
  look()
}
