// The messages between a caller and a seat, as JSON. They contain the time that is left, because the clocks of members
// differ. A message has several requests, and its reply a result for each. The readers throw if a message is wrong.

import type { Millis } from '../../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../../base/fields.ts'
import { LEASE_MS } from '../../base/times.ts'
import { readCount, readJobs, readOptionalTerm } from '../../council/messages.ts'
import type { Term } from '../../council/term.ts'
import { type Claim, hasBegun, type KeyOfRun } from './claims.ts'
import { type Cursors, readNews, readTraces, type TraceNews } from './traces.ts'

export const VOTE_REQUEST = 'hearsay:vote'
export const REQUESTS_MAX = 100
export const KEY_LENGTH_MAX = 1024
export const CLAIM_MS_MAX = 31 * 24 * 3_600_000

/** A tentative claim is a bid for a free key. Any other renews or finishes a run that has won. */
export interface Put {
  readonly put: Claim
  /** The run gets no vote while others wait for the key. */
  readonly yields?: boolean | undefined
}

export type ClaimRequest =
  | Put
  /** Frees a key. Without `hasWon`, the run has only asked for it. */
  | { readonly free: KeyOfRun; readonly hasWon: boolean }
  /** `rival` is the bid to which the sender has lost. That bid may have left the receiver out. */
  | { readonly awaits: KeyWait; readonly rival?: Claim | undefined }
  /** Exchanges the record of a scheduled job. */
  | { readonly job: string }
  /** Asks for the records of all jobs with open runs. */
  | { readonly openRuns: true }

/** The records of scheduled jobs (schedules/job-records.ts), which travel with the requests and replies. */
export interface JobRows {
  /** How many versions of the table of claims have gone to records without a run. */
  readonly idleVersions: number
  /** The records of the jobs that these requests name or finish. */
  sentWith(requests: readonly ClaimRequest[]): readonly object[] | undefined
  /** The records that these requests ask for. A bid asks for that of its job. */
  answerTo(requests: readonly ClaimRequest[]): readonly object[] | undefined
  /** Throws if a row is wrong. */
  merge(rows: readonly unknown[]): void
  /** Closes the run of a finished key, whose end may have come without its record. */
  finish(key: string): void
  /** The records that have changed after one version of the table of claims, and up to another. */
  changes(since: number, upTo: number): readonly object[] | undefined
}

/** The sender waits for this key, and wants a turn if it stays free for this time (deputy.ts). */
export interface KeyWait extends QueueState {
  readonly key: string
  /** The idle limit, under its name on the wire. */
  readonly patienceMs: Millis
}

export interface QueueState {
  /** The sender's calls for the key pile up, and one has timed out lately. */
  readonly hasBacklog?: boolean | undefined
  /** They are too many for their limit, and the first is about to time out. */
  readonly isFailing?: boolean | undefined
}

const WORDS = ['kept', 'awaited', 'low', 'full', 'over'] as const

/**
 * The rival that has the key, or: the claim is `kept`; other calls have `awaited` the key; the token is too `low`;
 * the table is `full`; the run is known to be `over`, or may not begin beside another release.
 */
export type Result = Claim | (typeof WORDS)[number]

export interface Reply {
  /** The id of the member's term, and the term itself if that of the caller is earlier. */
  readonly termId: string
  readonly term: Term | undefined
  /** Its results count as votes in that term. */
  readonly votes: boolean
  /** Others may grant keys without its council. */
  readonly isBarred: boolean
  readonly token: number
  readonly results: readonly Result[]
  /** What earlier holders of these keys have left. */
  readonly news?: readonly TraceNews[] | undefined
  readonly jobs?: readonly unknown[] | undefined
}

/** The keys that these requests ask for. */
export function keysOfBids(requests: readonly ClaimRequest[]): readonly string[] {
  return requests.flatMap((one) => ('put' in one && !hasBegun(one.put) ? one.put.key : []))
}

export function writeRequests(
  termId: string,
  requests: readonly ClaimRequest[],
  now: Millis,
  cursors?: Cursors,
  jobs?: readonly object[],
): string {
  const written = requests.map((one) => {
    if ('put' in one) return { put: writeClaim(one.put, now), yields: one.yields }
    return 'rival' in one && one.rival ? { ...one, rival: writeClaim(one.rival, now) } : one
  })
  return JSON.stringify({ termId, requests: written, cursors, jobs })
}

export function readRequests(text: string, now: Millis) {
  const { termId, requests, cursors = {}, jobs } = fieldsOf(JSON.parse(text))
  const read = listOf(requests, REQUESTS_MAX).map((one) => readRequest(one, now))
  return {
    termId: textOf(termId),
    requests: read,
    cursors: fieldsOf(cursors),
    jobs: readJobs(jobs),
  }
}

function readRequest(value: unknown, now: Millis): ClaimRequest {
  const { put, yields, free, hasWon, awaits, rival, job, openRuns } = fieldsOf(value)
  if (put !== undefined) return { put: readClaim(put, now), yields: yields === true }
  if (job !== undefined) return { job: textOf(job, KEY_LENGTH_MAX) }
  if (openRuns === true) return { openRuns }
  const { key, run, token, traces, patienceMs, hasBacklog, isFailing } = fieldsOf(free ?? awaits)
  if (free !== undefined) {
    const ended = { key: textOf(key, KEY_LENGTH_MAX), run: textOf(run), token: readCount(token) }
    return { free: { traces: readTraces(traces), ...ended }, hasWon: hasWon === true }
  }
  return {
    awaits: {
      key: textOf(key, KEY_LENGTH_MAX),
      patienceMs: numberOf(patienceMs, 0, LEASE_MS),
      hasBacklog: hasBacklog === true,
      isFailing: isFailing === true,
    },
    rival: rival === undefined ? undefined : readClaim(rival, now),
  }
}

export function writeReply(reply: Reply, now: Millis): string {
  const results = reply.results.map((one) => (typeof one === 'string' ? one : writeClaim(one, now)))
  return JSON.stringify({ ...reply, results })
}

export function readReply(text: string, now: Millis): Reply {
  const { termId, term, votes, isBarred, token, results, news, jobs } = fieldsOf(JSON.parse(text))
  const readResult = (one: unknown) => WORDS.find((word) => word === one) ?? readClaim(one, now)
  return {
    termId: textOf(termId),
    term: readOptionalTerm(term),
    votes: votes === true,
    isBarred: isBarred === true,
    token: readCount(token),
    results: listOf(results, REQUESTS_MAX).map(readResult),
    news: readNews(news),
    jobs: readJobs(jobs),
  }
}

export function writeClaim(claim: Claim, now: Millis): object {
  const { key, run, holder, address, stage, token, hasFailed, traces } = claim
  const ttlMs = Math.min(Math.max(0, Math.ceil(claim.untilMs - now)), CLAIM_MS_MAX)
  const isDone = stage === 'done' || undefined
  return {
    key,
    run,
    holder,
    token,
    ttlMs,
    traces,
    address: isDone ? undefined : address,
    isDone,
    hasFailed: (isDone && hasFailed) || undefined,
    isTentative: stage === 'tentative' || undefined,
  }
}

export function readClaim(value: unknown, now: Millis): Claim {
  const { key, run, holder, address, isDone, isTentative, hasFailed, token, ttlMs, traces } =
    fieldsOf(value)
  const unfinished = isTentative === true ? 'tentative' : 'running'
  return {
    key: textOf(key, KEY_LENGTH_MAX),
    run: textOf(run),
    holder: textOf(holder),
    address: textOf(address ?? ''),
    stage: isDone === true ? 'done' : unfinished,
    token: readCount(token ?? 0),
    hasFailed: hasFailed === true,
    untilMs: now + numberOf(ttlMs, 0, CLAIM_MS_MAX),
    traces: readTraces(traces),
  }
}
