// Carries requests about keys to seats, in order, and passes the terms and tokens of their replies to the council.
// Requests of one moment share a message, and those to this node need none. A message that takes no key gets no reply.
//
// A batch leaves in a microtask, so that a release is written before its caller can block the process. Rate
// limits (counts/batches.ts) wait for the end of the event loop iteration, and need no order.

import { silenceMs } from '../../../../core/base/waits.ts'
import type { Millis } from '../../../../core/index.ts'
import type { Message } from '../../../api/messages-api.ts'
import { inMicrotask, RESOLVED } from '../../../base/async/waiting.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Council } from '../../council/council.ts'
import {
  type ClaimRequest,
  type JobRows,
  keysOfBids,
  REQUESTS_MAX,
  type Reply,
  type Result,
  readReply,
  VOTE_REQUEST,
  writeRequests,
} from './claim-messages.ts'
import type { Traces } from './traces.ts'

export interface Counter {
  /** The usual time for its answers. */
  readonly askMs: Millis
  /** Receives the answer of a member, never during `send`; undefined if it gives none. */
  count(member: string, reply: Reply | undefined, result: Result | undefined): void
}

interface Batch {
  readonly requests: ClaimRequest[]
  readonly counters: (Counter | undefined)[]
}

/** The voter of this node. */
export interface OwnVoter {
  readonly jobs: JobRows
  answer(requests: readonly ClaimRequest[], from: string): Reply
}

export class VoterClient {
  readonly #host: CoordinationHost
  readonly #council: Council
  readonly #traces: Traces
  readonly #voter: OwnVoter
  #batchByMember = new Map<string, Batch>()
  #flushed = RESOLVED

  constructor(host: CoordinationHost, council: Council, traces: Traces, voter: OwnVoter) {
    this.#host = host
    this.#council = council
    this.#traces = traces
    this.#voter = voter
  }

  send(member: string, request: ClaimRequest, counter?: Counter): void {
    if (this.#batchByMember.size === 0) this.#flushed = RESOLVED.then(this.#flush)
    const batch = this.#batchByMember.getOrInsertComputed(member, emptyBatch)
    batch.requests.push(request)
    batch.counters.push(counter)
  }

  /** Resolves when open links have written the requests so far. */
  written(): Promise<void> {
    return this.#flushed
  }

  readonly #flush = (): void => {
    const { selfName } = this.#host
    const batches = this.#batchByMember
    this.#batchByMember = new Map()
    for (const [member, { requests, counters }] of batches) {
      if (member === selfName) continue
      for (let at = 0; at < requests.length; at += REQUESTS_MAX)
        this.#ask(member, {
          requests: requests.slice(at, at + REQUESTS_MAX),
          counters: counters.slice(at, at + REQUESTS_MAX),
        })
    }
    const own = batches.get(selfName)
    if (own !== undefined) count(selfName, own, this.#voter.answer(own.requests, selfName))
    this.#host.writeLinks()
  }

  #ask(member: string, batch: Batch): void {
    const { beginRequest, clock, paths, tell } = this.#host
    const cursors = this.#traces.cursorsFor(member, () => keysOfBids(batch.requests))
    const payload = writeRequests(
      this.#council.term?.id ?? '',
      batch.requests,
      clock.now(),
      cursors,
      this.#voter.jobs.sentWith(batch.requests),
    )
    const askMs = Math.max(...batch.counters.map((counter) => counter?.askMs ?? 0))
    if (askMs === 0) return tell(member, VOTE_REQUEST, payload)
    const settle = paths.settleUnlessDoubted<Message>(member, {
      resolve: ({ text }) => count(member, batch, this.#read(member, text)),
      // A link may be in the middle of ending its session.
      reject: () => inMicrotask(() => count(member, batch, undefined)),
    })
    beginRequest(member, VOTE_REQUEST, payload, silenceMs(paths, askMs), settle)
  }

  #read(member: string, text: string): Reply | undefined {
    let reply: Reply
    try {
      reply = readReply(text, this.#host.clock.now())
      if (reply.jobs !== undefined) this.#voter.jobs.merge(reply.jobs)
    } catch {
      return undefined
    }
    this.#traces.hear(member, reply.news)
    this.#council.hear(reply.term, reply.token)
    if (reply.termId < (this.#council.term?.id ?? '')) this.#council.inform(member)
    return reply
  }
}

const emptyBatch = (): Batch => ({ requests: [], counters: [] })

function count(member: string, { counters }: Batch, reply: Reply | undefined): void {
  for (const [at, counter] of counters.entries()) counter?.count(member, reply, reply?.results[at])
}
