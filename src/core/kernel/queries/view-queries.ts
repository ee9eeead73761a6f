// Asks members how they see the cluster, and answers such questions. Only members that announce
// hearsay are asked, since others could not read the question. Answers are limited in rate.

import type { Status, ViewAnswer, ViewDifference } from '../../contract/io.ts'
import {
  decodeOwnMessage,
  encodeViewReply,
  type OwnMessage,
  type ViewReply,
  type ViewRow,
} from '../../wire/own-messages.ts'
import { takeComparison } from '../members/table-comparison.ts'
import { drop, factOf, type Parts } from '../port/parts.ts'
import {
  announcing,
  COMPARING,
  closeQuestion,
  openQuestion,
  sendBytes,
  sendOwn,
} from '../port/questions.ts'
import { countByStatus } from '../port/views.ts'
import type { Member } from '../swim/member.ts'

const STATES = ['alive', 'suspect', 'dead', 'left'] as const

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

// ---- answering ------------------------------------------------------------------------

/** Handles one of hearsay's own messages from `member`; false if the payload is another message. */
export function receiveOwn(parts: Parts, payload: Uint8Array, member: Member | undefined): boolean {
  const message = decodeOwnMessage(payload)
  if (typeof message === 'string') return false
  if (member === undefined || member.isGone) drop(parts, 'stranger')
  else if (message.kind === 'viewReply') takeView(parts, message, member)
  else if (message.kind !== 'viewRequest') return false
  else if (!parts.budgets.answers.spend(parts.now)) drop(parts, 'answers')
  else sendBytes(parts, member, encodeViewReply(ourView(parts, message), VIEW_BYTES_MAX))
  return true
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
  const eventLtime = factOf(parts, 'lamportTime') ?? 0n
  const counts = countByStatus(parts.members)
  return { kind: 'viewReply', id: ask.id, checksum, eventLtime, ...counts, rows }
}

function takeView(parts: Parts, reply: ViewReply, member: Member): void {
  if (reply.id === COMPARING) return takeComparison(parts, reply, member)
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
