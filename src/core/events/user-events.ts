// Delivers each user event once, holds it for members that have missed it, and passes it on.
//
// An arriving event is new, an echo, or too old to tell. Invariant: the log records it before its
// delivery, so that gossip, the tree and a repair together deliver it once. Our own event gets its
// number only if it was queued: a refused one would look lost to all members.

import { utf8Length } from '../base/text.ts'
import type { Outcome } from '../contract/io.ts'
import { drop, factOf, notify, wallMs } from '../kernel/port/parts.ts'
import { queueUserRumor } from '../kernel/port/rumors.ts'
import { OWN_WAITING_MAX } from '../kernel/tables/own-broadcasts.ts'
import { crc32 } from '../wire/crc32.ts'
import { encodeSerfMessage, type SerfEvent } from '../wire/serf-messages.ts'
import { encodeMarks } from '../wire/write-marks.ts'
import { scheduleDigest } from './event-digests.ts'
import type { EventParts } from './event-parts.ts'
import { eventBytesMax, queueForTree, takesTree } from './event-tree.ts'
import { noteHeld } from './holding-receipts.ts'
import type { HeldEvent } from './log/event-feed.ts'
import { type Arrival, TOPIC_EVENT } from './log/events.ts'
import { doDigestsSuffice, LIMITS_WITH_DIGESTS } from './receivers.ts'
import { releaseInOrder } from './topic-events.ts'

/** Name and payload of an event together, as Serf's user event limit. */
const EVENT_BYTES_MAX = 512
/** The limit for events of other members, which may allow larger ones than this node. */
const EVENT_ACCEPTED_BYTES_MAX = 9216

/** Sends an event of this node to all members, or returns the limit that forbids it. */
export function sendOwnEvent(
  parts: EventParts,
  given: Pick<SerfEvent, 'name' | 'payload' | 'coalesce' | 'asks'>,
): Outcome {
  const { events, config, random, now } = parts
  const origin = events.nextOrigin(config.name, given.name, random, now)
  const written = factOf(parts, 'writeMarks') ?? []
  const marks = written.length > 0 ? encodeMarks(written) : undefined
  const event: SerfEvent = { kind: 'event', ltime: events.nextTime, ...given, origin, marks }
  const bytes = encodeSerfMessage(event)
  const excess = excessOf(parts, event, bytes)
  if (excess !== undefined) return excess
  const isQueued = takesTree(parts, { event, bytes })
    ? queueForTree(parts, { event, bytes })
    : passOn(parts, event, { bytes, own: true })
  if (!isQueued) return { kind: 'full', maxWaiting: OWN_WAITING_MAX }
  events.write(event, { bytes, from: '', atMs: wallMs(parts), heardMs: now })
  deliver(parts, event, '')
  return { kind: 'event', event }
}

function excessOf(
  parts: EventParts,
  { name, payload }: SerfEvent,
  bytes: Uint8Array,
): Outcome | undefined {
  const { packetBytesMax } = parts.config
  const isOfTopics = name === TOPIC_EVENT
  const sizeBytes = utf8Length(name) + payload.length
  if (sizeBytes > EVENT_BYTES_MAX && !isOfTopics)
    return { kind: 'too-large', sizeBytes, maxBytes: EVENT_BYTES_MAX }
  const excess = bytes.length - (isOfTopics ? eventBytesMax(parts) : parts.outbox.payloadBytesMax)
  if (excess <= 0) return undefined
  return { kind: 'too-large', sizeBytes, maxBytes: sizeBytes - excess, packetBytesMax }
}

interface Taken extends Pick<HeldEvent, 'bytes' | 'from'> {
  /** How long ago the sender first received it. */
  readonly ageMs?: number
  readonly isPassedOn?: boolean
}

/** Handles an event that a member has sent us. */
export function takeEvent(
  parts: EventParts,
  event: SerfEvent,
  { bytes, from, ageMs = 0, isPassedOn = true }: Taken,
): void {
  if (event.name.length + event.payload.length > EVENT_ACCEPTED_BYTES_MAX)
    return drop(parts, 'event_size')
  const { now } = parts
  const heard = { bytes, from, atMs: wallMs(parts), heardMs: now - ageMs }
  const arrival = parts.events.receive(event, heard, now)
  if (event.asks) noteAsking(parts, event, arrival)
  if (arrival === 'echo') return parts.outbox.echo(parts.outbox.user, rumorName(event))
  if (arrival !== 'new') return drop(parts, `event_${arrival}`)
  deliver(parts, event, from)
  if (isPassedOn && event.name !== TOPIC_EVENT) passOn(parts, event, { bytes, own: false })
}

/** An event whose author waits needs a receipt. If it is our own, this copy is as good as one. */
function noteAsking(parts: EventParts, { origin }: SerfEvent, arrival: Arrival): void {
  const { broadcasts, feeds, owedReceipts } = parts.events
  const feed = origin && feeds.find(origin)
  if (origin === undefined || feed === undefined) return
  if (feed === broadcasts) noteHeld(parts, [{ from: origin.seq, to: origin.seq }])
  else if (arrival === 'new' && !owedReceipts.has(feed)) owedReceipts.set(feed, false)
}

function deliver(parts: EventParts, event: SerfEvent, from: string): void {
  const { ltime, name, payload, coalesce, origin, marks } = event
  parts.events.batcher.noteDelivery(parts.now)
  if (name === TOPIC_EVENT) {
    const feed = origin && parts.events.feeds.find(origin)
    if (feed?.isOfTopics === true) releaseInOrder(parts, feed)
    return
  }
  parts.counters.add('events_delivered_total')
  const [author, run] = [origin?.author, origin?.generation]
  const id = { ltime, name }
  notify(parts, { kind: 'event', event: id, payload, coalesce, from, author, run, marks })
}

function passOn(
  parts: EventParts,
  event: SerfEvent,
  { bytes, own }: { readonly bytes: Uint8Array; readonly own: boolean },
): boolean {
  const { origin } = event
  // Of other programs, only Serf understands events. Beside plain memberlist, only members that
  // announce hearsay get them.
  const exclusive = parts.config.application === 'memberlist'
  // In a burst, gossip sends many copies of each event, digests hardly more than one.
  const isCrowded =
    origin !== undefined &&
    parts.outbox.user.size >= LIMITS_WITH_DIGESTS.queuedMax &&
    doDigestsSuffice(parts)
  scheduleDigest(parts, { isCrowded })
  if (isCrowded && !own) return true
  // Too large for our packets: members with larger ones bring it to those that lack it.
  if (bytes.length > parts.outbox.payloadBytesMax) return false
  // A leaf passes no event on that digests announce.
  if (parts.members.self.isLeaf && origin !== undefined && !own) return true
  return queueUserRumor(parts, bytes, {
    name: rumorName(event),
    exclusive,
    own,
    hasOtherRoute: origin !== undefined,
    begun: () => parts.events.noteSent(event),
  })
}

function rumorName({ ltime, name, payload, origin }: SerfEvent): string {
  if (origin === undefined) return `event:${ltime}:${name}:${crc32(payload)}`
  return `event:${origin.generation}:${origin.seq}:${origin.author}`
}
