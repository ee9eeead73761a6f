// Sends and takes the receipts by which a member tells a waiting author that it holds its events.
// confirming.ts has the waits.

import { done } from '../kernel/port/parts.ts'
import { sendBytes } from '../kernel/port/questions.ts'
import type { Member } from '../kernel/swim/member.ts'
import { encodeReceipt, type SeqRange } from '../wire/event-messages.ts'
import { canRepair } from './event-digests.ts'
import type { EventParts } from './event-parts.ts'
import type { EventFeed } from './log/event-feed.ts'

const RANGES_MAX = 8

/** Completes the broadcasts with these numbers. */
export function noteHeld(parts: EventParts, ranges: readonly SeqRange[]): void {
  for (const { id, event } of parts.events.unconfirmed.takeHeld(ranges, parts.now))
    done(parts, id, { kind: 'event', event })
  if (parts.events.unconfirmed.size === 0) parts.timers.clear('confirm')
}

/** Sends receipts for the events of this step whose authors wait, and are our neighbours. */
export function sendOwedReceipts(parts: EventParts): void {
  const { owedReceipts } = parts.events
  if (owedReceipts.size === 0) return
  for (const [feed, isAsked] of owedReceipts) {
    const author = parts.members.find(feed.author)
    // A leaving member would not outlive the author.
    if (author === undefined || !canRepair(parts, author) || parts.membership.leaving) continue
    if (isAsked || neighboursOf(parts, author).includes(author)) sendReceipt(parts, feed, author)
  }
  owedReceipts.clear()
}

function sendReceipt(parts: EventParts, feed: EventFeed, to: Member): void {
  const { author, generation } = feed
  sendBytes(parts, to, encodeReceipt({ author, generation, held: feed.lastRanges(RANGES_MAX) }))
}

/** The living neighbours on the ring. Workers that only dial out hang beside it, except for `author`. */
export function neighboursOf(parts: EventParts, author?: Member): readonly Member[] {
  const { isLeaf } = parts.members.self
  return parts.members.neighbours(
    (one) => one === author || (one.hearsay && one.status === 'alive' && (isLeaf || !one.isLeaf)),
  )
}
