// Carries requests about keys to voters, in order. Those of one moment share a message, and those to this node
// need none. A message that takes no key gets no answer, since no caller reads one.
//
// A batch leaves in a microtask, so that a release is written before its caller can block the process. Rate
// limits (adapters/limits/batches.ts) wait for the end of the event loop iteration, and need no order.

import type { Millis } from '../../../../core/index.ts'
import type { Settle } from '../../../base/async/waiting.ts'
import { listOf } from '../../../base/fields.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { ASK_MS } from '../../hand-over/times.ts'
import {
  type ClaimReply,
  type ClaimRequest,
  readReply,
  readRequest,
  writeReply,
  writeRequest,
} from './claim-messages.ts'

/** Its payload is a list of requests. Applications see none of them. */
const REQUEST = 'hearsay:once'
const REQUESTS_MAX = 100
const NO_REPLY: ClaimReply = { size: 0, claims: [] }

type Answer = (request: ClaimRequest, from: string) => Promise<ClaimReply>

interface Batch {
  readonly timeoutMs: Millis
  /** A new voter delays votes with a quorum. Other requests must not wait for those. */
  readonly kind: 'renewal' | 'quorum' | 'other'
  readonly entries: (Settle<ClaimReply> & { readonly request: ClaimRequest })[]
}

export class ClaimBatches {
  readonly #host: TableHost
  readonly #answer: Answer
  readonly #batchByMember = new Map<string, Batch>()

  constructor(host: TableHost, answer: Answer) {
    const { clock, onRequest } = host
    this.#host = host
    this.#answer = answer
    onRequest(REQUEST, async ({ from, text }) => {
      const list = listOf(JSON.parse(text), REQUESTS_MAX)
      const readMs = clock.now()
      const requests = list.map((one) => readRequest(one, readMs))
      const replies = await Promise.all(requests.map((request) => answer(request, from)))
      const nowMs = clock.now()
      const written = replies.map((reply, at) => writeReply(reply, nowMs, requests[at]))
      return JSON.stringify(written)
    })
  }

  send(member: string, request: ClaimRequest, timeoutMs = ASK_MS): Promise<ClaimReply> {
    if (member === this.#host.selfName) return this.#answer(request, member)
    const [claim] = request.put
    const kind = claim && request.hasWon ? 'renewal' : claim?.hasQuorum ? 'quorum' : 'other'
    let batch = this.#batchByMember.get(member)
    const fits = batch?.timeoutMs === timeoutMs && batch.kind === kind
    if (batch === undefined || !fits || batch.entries.length === REQUESTS_MAX) {
      if (batch !== undefined) void this.#request(member, batch)
      if (this.#batchByMember.size === 0) void Promise.resolve().then(() => this.#flushAll())
      batch = { timeoutMs, kind, entries: [] }
      this.#batchByMember.set(member, batch)
    }
    const { entries } = batch
    return new Promise((resolve, reject) => entries.push({ request, resolve, reject }))
  }

  #flushAll(): void {
    for (const [member, batch] of this.#batchByMember) void this.#request(member, batch)
    this.#batchByMember.clear()
  }

  async #request(member: string, { entries, timeoutMs }: Batch): Promise<void> {
    const { clock } = this.#host
    const sentMs = clock.now()
    const written = entries.map(({ request }) => writeRequest(request, sentMs))
    const payload = JSON.stringify(written)
    if (entries.every(({ request }) => isNotice(request))) {
      this.#host.tell(member, REQUEST, payload)
      for (const { resolve } of entries) resolve(NO_REPLY)
      return
    }
    try {
      const { text } = await this.#host.request(member, REQUEST, payload, { timeoutMs })
      const replies = listOf(JSON.parse(text), REQUESTS_MAX)
      const nowMs = clock.now()
      for (const [at, { request, resolve }] of entries.entries())
        resolve(readReply(replies[at], nowMs, request))
    } catch (error) {
      for (const { reject } of entries) reject(error)
    }
  }
}

function isNotice({ awaits, free, orphan, put }: ClaimRequest): boolean {
  return put.length === 0 && (free ?? awaits ?? orphan) !== undefined
}
