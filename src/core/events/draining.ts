// A leaving node first sends the messages in its backlog, because no other member has them.

import type { CommandId, Millis } from '../contract/io.ts'
import { leave } from '../kernel/members/leaving.ts'
import type { Parts } from '../kernel/port/parts.ts'
import type { Draining } from '../kernel/tables/backlog.ts'
import { scheduleDigest } from './event-digests.ts'

const LOOK_EVERY_MS = 50
/**
 * Every copy of a recent event may have been lost, or sent to a dead member. Its author therefore sends
 * digests for some gossip intervals, and answers the members that lack it.
 */
const RECENT_MS = 10_000
const DIGEST_TICKS = 1.5

/** Leaves when the backlog is sent and digests have named our recent events, or half of the time is over. */
export function drainAndLeave(parts: Parts, timeoutMs: Millis, id: CommandId): void {
  const { config, events, outbox, now } = parts
  const needsDigests = !config.strict && now - events.writtenMs < RECENT_MS
  if (outbox.backlog.size === 0 && !needsDigests) return leave(parts, timeoutMs, id)
  const leaveFromMs = needsDigests ? now + DIGEST_TICKS * config.gossipIntervalMs : now
  continueDraining(parts, {
    id,
    untilMs: now + timeoutMs,
    leaveFromMs,
    leaveByMs: now + timeoutMs / 2,
  })
}

/** Checks the backlog again. */
export function continueDraining(parts: Parts, draining: Draining): void {
  const { config, events, outbox, members, timers, now } = parts
  const { id, untilMs, leaveFromMs, leaveByMs } = draining
  const digestedMs = events.batcher.sentMs + DIGEST_TICKS * config.gossipIntervalMs
  const isSent =
    outbox.backlog.isSent && events.batcher.size === 0 && now >= Math.max(leaveFromMs, digestedMs)
  if (isSent || !members.hasPeers || now >= leaveByMs) return leave(parts, untilMs - now, id)
  // After a digest, members ask us for the events that they still lack.
  scheduleDigest(parts, { isCrowded: true })
  timers.set(`drain:${id}`, Math.min(now + LOOK_EVERY_MS, leaveByMs), { kind: 'drain', draining })
}
