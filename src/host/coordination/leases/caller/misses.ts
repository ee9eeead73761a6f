// The errors of calls that did not get their key. `reason` tells a key that was taken from members that
// did not decide; in both cases the job or section has not run.

import { HearsayError } from '../../../../core/index.ts'
import { isTimeout } from '../../../base/async/waiting.ts'
import { namedError } from '../../../base/named-error.ts'
import { whyFull } from '../../../network/links/limits.ts'
import type { Faults } from '../../../reports/faults/faults.ts'
import type { Claim } from '../protocol/claims.ts'
import type { Shortfall } from './ballot.ts'
import { type Call, titleOf } from './call.ts'

/** The outcome of an attempt that has not won. */
export type Miss =
  /** `claim` is that of the rival, or undefined if other calls wait for a free key. For a job that uses no line, the rival has begun. */
  | { readonly kind: 'lost'; readonly claim: Claim | undefined }
  | ({ readonly kind: 'too-few' } & NoQuorum)
  | { readonly kind: 'undecided' }
  /** It has won, but lacks writes of an earlier holder. */
  | { readonly kind: 'behind' }

export interface NoQuorum extends Shortfall {
  /** The finding of the council, with the next step. */
  readonly why: string | undefined
}

/** Why a call still waits. */
export interface DelayCause {
  readonly reason: 'busy' | 'silent'
  readonly text: string
}

export const AWAITED = busy('other calls waited for the key')
export const BEHIND = busy('an earlier call of this process asked for the key')
export const CROWDED: DelayCause = {
  reason: 'silent',
  text: 'earlier calls still waited for their votes; make fewer calls at once',
}
export const UNANSWERED: DelayCause = {
  reason: 'silent',
  text: 'the members have not answered; check their load and the network',
}
export const UNWRITTEN: DelayCause = {
  reason: 'silent',
  text: 'the writes of an earlier holder have not arrived; check its load and the network',
}
const UNDECIDED: DelayCause = {
  reason: 'silent',
  text: 'the members did not decide in time who runs it; try again, and check their load',
}

function busy(why: string): DelayCause {
  return { reason: 'busy', text: `${why}; try again later, or raise timeoutMs` }
}

export function heldBy(holder: string): DelayCause {
  return busy(`${holder || 'another member'} had the key`)
}

export function noQuorumText({ reached, needed, why }: NoQuorum): string {
  if (why !== undefined) return why
  return reached < needed
    ? `too few members answered (${reached} of ${needed}); start members that accept connections, or check the network`
    : 'enough members live, but too few of the voters answered; check their load, and TCP between the members'
}

export function delayOf(miss: Miss): DelayCause {
  if (miss.kind === 'too-few') return { reason: 'silent', text: noQuorumText(miss) }
  if (miss.kind === 'behind') return UNWRITTEN
  return miss.kind === 'lost' ? heldBy(miss.claim?.holder ?? '') : UNDECIDED
}

export function errorOf(call: Call, miss: Miss): HearsayError {
  const code = miss.kind === 'too-few' ? 'HEARSAY_NO_QUORUM' : 'HEARSAY_TIMEOUT'
  const { reason, text } = delayOf(miss)
  return new HearsayError(code, `${titleOf(call)}: ${text}`, { reason })
}

export function noRoom(call: Call): HearsayError {
  const text = `${titleOf(call)}: the members remember too many keys; use a shorter ttlMs`
  return new HearsayError('HEARSAY_NO_ROOM', text)
}

/** Also counts the fault. `isAtLimit`: a fixed limit is reached, and not that of the heap. */
export function queueFull(
  call: Call,
  faults: Faults,
  calls: string,
  isAtLimit: boolean,
): HearsayError {
  faults.count('queue', 'calls for locks and jobs')
  const text = `${titleOf(call)}: ${calls}, ${whyFull(isAtLimit)}; await earlier ones before you call again`
  return new HearsayError('HEARSAY_QUEUE_FULL', text)
}

/** The failure of the storage for a job key, with what has become of the job. */
export function storageError(call: Call, error: Error, outcome: string): Error {
  if (!(error instanceof HearsayError)) return error
  const { cause, code, message, reason } = error
  const text = `${titleOf(call)}: ${outcome}; its key cannot be stored: ${message}`
  return new HearsayError(code, text, { cause, ...(reason && { reason }) })
}

/** The error of a try, or of a call whose time has ended. */
export function timedOut(call: Call, { reason, text }: DelayCause, withinMs = 0): HearsayError {
  const when = withinMs === 0 ? ' at once' : `, at least not within ${Math.round(withinMs)} ms`
  const message = `${titleOf(call)}: could not begin${when}, because ${text}`
  return new HearsayError('HEARSAY_TIMEOUT', message, { reason })
}

/** Names the call in an error of the whole node, such as its leave. The reason of the caller's signal stays as it is. */
export function withTitle(error: unknown, call: Pick<Call, 'kind' | 'name' | 'signal'>): unknown {
  return namedError(error, call.kind, call.name, call)
}

/** Adds the reason to the error of a time limit. The reason of the caller's signal stays as it is. */
export function withReason(error: unknown, { signal }: Call, { reason }: DelayCause): unknown {
  const lacksReason = error instanceof HearsayError && error.reason === undefined
  if (!lacksReason || !isTimeout(error) || error === signal?.reason) return error
  return new HearsayError(error.code, error.message, { reason })
}
