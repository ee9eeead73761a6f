// Events as a service of the kernel: their commands, messages and reactions to members.

import { end } from '../kernel/port/dialling.ts'
import { writer } from '../kernel/port/message-sender.ts'
import { done, type Service } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { withoutAuthor } from '../wire/authors.ts'
import { isEventMessage, isSignedRepair } from '../wire/event-messages.ts'
import { decodeOwnMessage } from '../wire/own-messages.ts'
import { decodeSerfMessage, SERF_TAG } from '../wire/serf-messages.ts'
import { awaitReceipt, canBeConfirmed, endWithoutReceipt } from './confirming.ts'
import { drain } from './draining.ts'
import { learnTime, memberJoined } from './event-clock.ts'
import { noteReunion, scheduleDigest } from './event-digests.ts'
import type { EventParts } from './event-parts.ts'
import { answerReceipt, askEvent, takeReceipt } from './event-receipts.ts'
import { receiveEvents } from './event-repairs.ts'
import { sendOwedReceipts } from './holding-receipts.ts'
import { backlogLimits } from './receivers.ts'
import { sendOwnEvent, takeEvent } from './user-events.ts'
export const eventService = {
  commands: {
    broadcast(parts, { name, payload, coalesce, acks }, id) {
      const asks = (acks !== undefined && canBeConfirmed(parts)) || undefined
      if (acks?.isInTurn) parts.events.batcher.isAwaited = true
      const outcome = sendOwnEvent(parts, { name, payload, coalesce, asks })
      if (acks === undefined || outcome.kind !== 'event') return done(parts, id, outcome)
      awaitReceipt(parts, id, outcome.event, acks)
    },
    'ask-event'(parts, { event, timeoutMs }, id) {
      askEvent(parts, id, event, timeoutMs)
    },
  },
  facts: { backlogLimits, lamportTime: ({ events }) => events.clock.time },

  observe(parts, news) {
    if (news.kind === 'step-ended') {
      sendOwedReceipts(parts)
      return endWithoutReceipt(parts)
    }
    // Serf's push/pull repeats events of any age, and without their origin.
    if (news.kind === 'tick' && parts.config.application !== 'serf') parts.events.expire(parts.now)
    if (news.kind === 'member-met') memberJoined(parts, news)
    if (news.kind !== 'packets-lost') return
    // Events travel by UDP, so digests must name them until that member receives packets again.
    noteReunion(parts, parts.now)
    scheduleDigest(parts)
  },

  receive(parts, payload, from) {
    if (payload[0] === SERF_TAG.event) return receiveRumor(parts, payload, from)
    if (!isEventMessage(payload))
      return from?.isGone === false && receiveQuery(parts, payload, from)
    receiveEvents(parts, payload, from)
    return true
  },

  serve(parts, { stream }, payload) {
    if (!isSignedRepair(payload)) return false
    end(parts, stream)
    receiveEvents(parts, withoutAuthor(payload), writer(parts.members, payload))
    return true
  },

  leave: (parts, step) => (step.phase === 'drain' ? drain(parts, step) : step.next(step.timeoutMs)),
} satisfies Service<EventParts>

function receiveRumor(parts: EventParts, bytes: Uint8Array, from: Member | undefined): boolean {
  const message = decodeSerfMessage(bytes)
  if (typeof message === 'string' || message.kind !== 'event') return false
  takeEvent(parts, message, { bytes, from: from?.name ?? '' })
  return true
}

function receiveQuery(parts: EventParts, payload: Uint8Array, from: Member): boolean {
  const message = decodeOwnMessage(payload)
  if (typeof message === 'string' || message.kind === 'viewRequest') return false
  if (message.kind === 'viewReply') return learnTime(parts, message, from)
  if (message.kind === 'receiptRequest') answerReceipt(parts, message, from)
  else takeReceipt(parts, message, from)
  return true
}
