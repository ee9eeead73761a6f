// Opens and closes questions to other members, and sends hearsay's own messages. A question ends with
// its last answer or its time limit, and then answers the command that asked it.
//
// A question is open until then, or until too many newer ones displace it. Invariant: its command gets
// one outcome. The last answer and the timer may both come, and the second of them finds no question.

import type { Outcome } from '../../contract/io.ts'
import { encodeMessage } from '../../wire/messages.ts'
import { encodeOwnMessage, type OwnMessage } from '../../wire/own-messages.ts'
import type { Member } from '../swim/member.ts'
import type { Question } from '../tables/open-queries.ts'
import { signedFor } from './message-sender.ts'
import { notify, type Port } from './parts.ts'
export function sendOwn(parts: Port, to: Member, message: OwnMessage): void {
  sendBytes(parts, to, encodeOwnMessage(message))
}

/** Sends one of hearsay's own messages to a member, with our name if the member can read that. */
export function sendBytes(parts: Port, to: Member, message: Uint8Array): void {
  const payload = signedFor(to, message, parts.members.self)
  parts.outbox.send(to.address, encodeMessage({ kind: 'user', payload }), { bare: true })
}

export function announcing(parts: Port): readonly Member[] {
  return [...parts.members.rows].filter(
    (row) => row.hearsay && !row.isGone && row !== parts.members.self,
  )
}

/** Opens a question that `closeQuestion` ends. Returns its number on the wire. */
export function openQuestion(parts: Port, question: Question, timeoutMs: number): number {
  const { id, crowdedOut } = parts.questions.open(question)
  if (crowdedOut !== undefined) report(parts, crowdedOut)
  parts.timers.set(`question:${id}`, parts.now + timeoutMs, { kind: 'question', id })
  return id
}

/**
 * Ends a question because all members have answered or its time is over, and reports the answers.
 */
export function closeQuestion(parts: Port, number: number): void {
  parts.timers.clear(`question:${number}`)
  const question = parts.questions.close(number)
  if (question !== undefined) report(parts, question)
}

function report(parts: Port, question: Question): void {
  const silent = [...question.waiting]
  notify(parts, { kind: 'done', id: question.id, outcome: outcomeOf(question, silent) })
}

function outcomeOf(question: Question, silent: readonly string[]): Outcome {
  switch (question.kind) {
    case 'views':
      return { kind: 'views', answers: question.answers, silent }
    case 'event':
      return { kind: 'coverage', answers: question.answers, missing: question.missing, silent }
    case 'case':
      return { kind: 'case', evidence: question.evidence, silent }
    case 'keys':
      return { kind: 'keys', key: question.key, answers: question.answers, silent }
  }
}

/** The number of a question that only compares checksums and needs no report. */
export const COMPARING = 0

/** Whether this node waits for the checksum of a member. */
export function isComparingWith({ timers }: Port, { name }: Member): boolean {
  return timers.has(`compare:${name}`)
}
