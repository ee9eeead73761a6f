// Asks members when they received an event and from whom, and answers such questions.

import type { EventId } from '../contract/io.ts'
import { drop } from '../kernel/port/parts.ts'
import { announcing, closeQuestion, openQuestion, sendOwn } from '../kernel/port/questions.ts'
import type { Member } from '../kernel/swim/member.ts'
import type { Question } from '../kernel/tables/open-queries.ts'
import type { OwnMessage } from '../wire/own-messages.ts'
import type { EventParts } from './event-parts.ts'
/** Asks every member that announces hearsay for its record of an event. */
export function askEvent(parts: EventParts, id: number, event: EventId, timeoutMs: number): void {
  const asked = announcing(parts)
  const waiting = new Set(asked.map((member) => member.name))
  const question: Question = { kind: 'event', id, event, waiting, answers: [], missing: [] }
  const own = parts.events.receipt(event.ltime, event.name)
  if (own === undefined) question.missing.push(parts.config.name)
  else question.answers.push({ name: parts.config.name, from: own.from, wallMs: own.atMs })
  const number = openQuestion(parts, question, timeoutMs)
  const { ltime, name } = event
  for (const member of asked) {
    sendOwn(parts, member, { kind: 'receiptRequest', id: number, ltime, name })
  }
  if (asked.length === 0) closeQuestion(parts, number)
}

export function answerReceipt(
  parts: EventParts,
  { id, ltime, name }: Extract<OwnMessage, { kind: 'receiptRequest' }>,
  member: Member,
): void {
  if (!parts.budgets.answers.spend(parts.now)) return drop(parts, 'answers')
  const receipt = parts.events.receipt(ltime, name)
  sendOwn(parts, member, {
    kind: 'receiptReply',
    id,
    known: receipt !== undefined,
    from: receipt?.from ?? '',
    wallMs: receipt?.atMs ?? 0,
  })
}

export function takeReceipt(
  parts: EventParts,
  reply: Extract<OwnMessage, { kind: 'receiptReply' }>,
  member: Member,
): void {
  const question = parts.questions.find(reply.id)
  if (question?.kind !== 'event' || !question.waiting.delete(member.name))
    return drop(parts, 'unasked')
  const { known, from, wallMs } = reply
  if (known) question.answers.push({ name: member.name, from, wallMs })
  else question.missing.push(member.name)
  if (question.waiting.size === 0) closeQuestion(parts, reply.id)
}
