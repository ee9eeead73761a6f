// Asks members how they see the cluster and when they received an event, and answers such
// questions. Only members that announce hearsay are asked, since others could not read the
// question. Answers are limited in rate.

import type { EventId, Outcome, Status, ViewAnswer, ViewDifference } from '../../contract/io.ts'
import { learnTime } from '../../events/event-clock.ts'
import { encodeMessage } from '../../wire/messages.ts'
import {
  decodeOwnMessage,
  encodeOwnMessage,
  encodeViewReply,
  type OwnMessage,
  type ViewReply,
  type ViewRow,
} from '../../wire/own-messages.ts'
import { reconcileWith } from '../members/table-digests.ts'
import { signedFor } from '../port/message-sender.ts'
import { drop, notify, type Parts } from '../port/parts.ts'
import { countByStatus } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import type { Question } from '../tables/open-queries.ts'

const STATES = ['alive', 'suspect', 'dead', 'left'] as const

function sendOwn(parts: Parts, to: Member, message: OwnMessage): void {
  sendBytes(parts, to, encodeOwnMessage(message))
}

/** Sends one of hearsay's own messages to a member, with our name if the member can read that. */
export function sendBytes(parts: Parts, to: Member, message: Uint8Array): void {
  const payload = signedFor(to, message, parts.members.self)
  parts.outbox.send(to.address, encodeMessage({ kind: 'user', payload }), { bare: true })
}

// ---- asking ---------------------------------------------------------------------------

/** Asks every member that announces hearsay for its view. */
export function askViews(parts: Parts, id: number, timeoutMs: number): void {
  const asked = announcing(parts)
  const waiting = new Set(asked.map((member) => member.name))
  const number = openQuestion(parts, { kind: 'views', id, waiting, answers: [] }, timeoutMs)
  const checksum = parts.viewChecksum.value
  for (const member of asked) sendOwn(parts, member, { kind: 'viewRequest', id: number, checksum })
  if (asked.length === 0) closeQuestion(parts, number)
}

/** Asks every member that announces hearsay for its record of an event. */
export function askEvent(parts: Parts, id: number, event: EventId, timeoutMs: number): void {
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

function announcing(parts: Parts): readonly Member[] {
  return [...parts.members.rows].filter(
    (row) => row.hearsay && !row.isGone && row !== parts.members.self,
  )
}

/** Opens a question that `closeQuestion` ends. Returns its number on the wire. */
export function openQuestion(parts: Parts, question: Question, timeoutMs: number): number {
  const { id, crowdedOut } = parts.questions.open(question)
  if (crowdedOut !== undefined) report(parts, crowdedOut)
  parts.timers.set(`question:${id}`, parts.now + timeoutMs, { kind: 'question', id })
  return id
}

/**
 * Ends a question because all members have answered or its time is over, and reports the answers.
 */
export function closeQuestion(parts: Parts, number: number): void {
  parts.timers.clear(`question:${number}`)
  const question = parts.questions.close(number)
  if (question !== undefined) report(parts, question)
}

function report(parts: Parts, question: Question): void {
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

// ---- answering ------------------------------------------------------------------------

/** Handles one of hearsay's own messages from `member`; false if the payload is another message. */
export function receiveOwn(parts: Parts, payload: Uint8Array, member: Member | undefined): boolean {
  const message = decodeOwnMessage(payload)
  if (typeof message === 'string') return false
  if (member === undefined || member.isGone) {
    drop(parts, 'stranger')
    return true
  }
  respond(parts, message, member)
  return true
}

function respond(parts: Parts, message: OwnMessage, member: Member): void {
  switch (message.kind) {
    case 'viewRequest':
      if (!parts.budgets.answers.spend(parts.now)) return drop(parts, 'answers')
      return sendBytes(parts, member, encodeViewReply(ourView(parts, message), VIEW_BYTES_MAX))
    case 'receiptRequest':
      if (!parts.budgets.answers.spend(parts.now)) return drop(parts, 'answers')
      return answerReceipt(parts, message, member)
    case 'viewReply':
      return takeView(parts, message, member)
    case 'receiptReply':
      return takeReceipt(parts, message, member)
  }
}

/** The number of a question that only compares checksums and needs no report. */
const COMPARING = 0

/** Sends a member our view checksum. A stream is opened only if its own differs. */
export function compareWith(parts: Parts, member: Member): void {
  const checksum = parts.viewChecksum.value
  sendOwn(parts, member, { kind: 'viewRequest', id: COMPARING, checksum })
  const at = parts.now + parts.config.probeTimeoutMs
  parts.timers.set(`compare:${member.name}`, at, { kind: 'compare', name: member.name })
}

/** Compares over a stream, because packets to or from this member may be lost. */
export function compareTimedOut(parts: Parts, name: string): void {
  const member = parts.members.find(name)
  if (member?.status === 'alive') syncSoon(parts, member)
}

function compare(parts: Parts, { checksum }: ViewReply, member: Member): void {
  parts.timers.clear(`compare:${member.name}`)
  if (parts.membership.leaving || checksum === parts.viewChecksum.value) return
  syncSoon(parts, member)
}

/** Opens a stream if the budget allows it; otherwise schedules another comparison. */
export function syncSoon(parts: Parts, member: Member): void {
  const { budgets, timers, now } = parts
  if (budgets.earlyPushPull.spend(now)) return reconcileWith(parts, member)
  timers.set('early-push-pull', budgets.earlyPushPull.nextAt(now), { kind: 'early-push-pull' })
}

/** Rows are sent only if the views differ and a user asked, as many as fit into one packet. */
const VIEW_BYTES_MAX = 1100

function ourView(parts: Parts, ask: Extract<OwnMessage, { kind: 'viewRequest' }>): ViewReply {
  const checksum = parts.viewChecksum.value
  const rows: ViewRow[] = []
  if (ask.id !== COMPARING && checksum !== ask.checksum) {
    for (const { name, status, incarnation } of parts.members.rows) {
      rows.push({ name, status: STATES.indexOf(status), incarnation })
    }
  }
  const eventLtime = parts.events.clock.time
  const counts = countByStatus(parts.members)
  return { kind: 'viewReply', id: ask.id, checksum, eventLtime, ...counts, rows }
}

function takeView(parts: Parts, reply: ViewReply, member: Member): void {
  const saidTime = learnTime(parts, reply.eventLtime)
  if (reply.id === COMPARING) {
    const isCompared = parts.timers.has(`compare:${member.name}`)
    return saidTime && !isCompared ? undefined : compare(parts, reply, member)
  }
  const question = parts.questions.find(reply.id)
  if (question?.kind !== 'views' || !question.waiting.delete(member.name))
    return drop(parts, 'unasked')
  question.answers.push(viewAnswer(parts, reply, member))
  if (question.waiting.size === 0) closeQuestion(parts, reply.id)
}

function viewAnswer(parts: Parts, reply: ViewReply, member: Member): ViewAnswer {
  const { checksum, alive, suspect, dead: failed, left } = reply
  return {
    name: member.name,
    checksum,
    alive,
    suspect,
    failed,
    left,
    differs: differences(parts, reply),
  }
}

/**
 * Rows that show a different cluster: members missing on one side, or alive there and gone here.
 */
function differences(parts: Parts, reply: ViewReply): readonly ViewDifference[] {
  const found: ViewDifference[] = []
  for (const row of reply.rows) {
    const ours = parts.members.find(row.name)
    const theirs: Status | 'unknown' = STATES[row.status] ?? 'unknown'
    const same = ours !== undefined && isLiving(ours.status) === isLiving(theirs)
    if (same && ours.incarnation === row.incarnation) continue
    if (ours === undefined && !isLiving(theirs)) continue
    found.push({ name: row.name, ours: ours?.status ?? 'unknown', theirs })
  }
  const complete = reply.rows.length === reply.alive + reply.suspect + reply.dead + reply.left
  if (!complete || reply.rows.length === 0) return found
  const named = new Set(reply.rows.map((row) => row.name))
  for (const row of parts.members.rows) {
    if (!row.isGone && !named.has(row.name))
      found.push({ name: row.name, ours: row.status, theirs: 'unknown' })
  }
  return found
}

function isLiving(status: Status | 'unknown'): boolean {
  return status === 'alive' || status === 'suspect'
}

function answerReceipt(
  parts: Parts,
  { id, ltime, name }: Extract<OwnMessage, { kind: 'receiptRequest' }>,
  member: Member,
): void {
  const receipt = parts.events.receipt(ltime, name)
  sendOwn(parts, member, {
    kind: 'receiptReply',
    id,
    known: receipt !== undefined,
    from: receipt?.from ?? '',
    wallMs: receipt?.atMs ?? 0,
  })
}

function takeReceipt(
  parts: Parts,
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
