// The messages between members about taken keys, as JSON. They contain the time that is left, because
// the clocks of members differ.

import type { Millis } from '../../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../../base/fields.ts'
import { hashOf } from '../../../base/rendezvous.ts'
import { type Claim, LEASE_MS, RIVALS_MAX } from './claims.ts'
import { PANEL_SIZE, type Panel } from './rule.ts'

export type KeyOfRun = Pick<Claim, 'key' | 'run'>

/** Takes keys or extends their time, after freeing one. */
export interface ClaimRequest {
  readonly free?: KeyOfRun | undefined
  /** A run that has ended with its holder, for a voter that does not know that member (unknown-holders.ts). */
  readonly orphan?: KeyOfRun | undefined
  readonly put: readonly Claim[]
  /** The run has won its key before: it renews, finishes or releases it. */
  readonly hasWon: boolean
  /** The run gets no vote while others wait for the key. */
  readonly yields?: boolean | undefined
  /** The hash of the caller's panel, `NO_PANEL`, or absent: see `followsPanels`. */
  readonly view?: number | undefined
  readonly awaits?: KeyWait | undefined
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

/** For each key the run that has it now; null where there was no room. */
export interface ClaimReply {
  /** The number of members in the cluster, as the answering member counts. */
  readonly size: number
  /** Taken keys may still be on their way to the member. */
  readonly isNew?: boolean | undefined
  readonly claims: readonly (Claim | null)[]
  /** The member's panels; none if it has only that of the caller. */
  readonly panels?: readonly Panel[] | undefined
  readonly processes?: readonly string[] | undefined
}

/** The most keys in one request. */
export const REQUEST_CLAIMS_MAX = 500
export const KEY_LENGTH_MAX = 1024
export const CLAIM_MS_MAX = 31 * 24 * 3_600_000
export const SIZE_MAX = 1_000_000

/** The `view` of a request. A voter that has only the same panel need not name its members. */
export function hashOfPanel(panel: Panel): number {
  return hashOf(panel.join('\n')).high
}

/** The `view` of a run that follows the panels, in a request whose answer it does not read. */
export const NO_PANEL = 0

/**
 * Whether the sender asks the voters of earlier panels itself (rule.ts). Runs with a quorum and trustees
 * do not, so the voter must await and pass on the keys for them.
 */
export function followsPanels({ view }: ClaimRequest): boolean {
  return view !== undefined
}

export function writeRequest(
  { free, orphan, put, hasWon, yields, view, awaits }: ClaimRequest,
  now: Millis,
): object {
  return {
    hasWon,
    yields,
    free,
    orphan,
    view,
    awaits,
    put: put.map((claim) => writeClaim(claim, now)),
  }
}

/** On the wire, the claims are called `slots`. With `request`, true stands for the run that has asked. */
export function writeReply(
  { size, isNew, claims, panels, processes }: ClaimReply,
  now: Millis,
  request?: ClaimRequest,
): object {
  const slots = claims.map(
    (claim, at) => claim && (claim.run === request?.put[at]?.run || writeClaim(claim, now)),
  )
  return { size, isNew, slots, panels, processes }
}

export function writeClaim(claim: Claim, now: Millis): object {
  const { key, run, holder, address, stage, hasQuorum, sinceMs, isFirm, isTentative, hasFailed } =
    claim
  const ttlMs = Math.min(Math.max(0, Math.ceil(claim.untilMs - now)), CLAIM_MS_MAX)
  if (stage === 'done')
    return { key, run, holder, hasQuorum, ttlMs, isTentative, hasFailed, isDone: true }
  const isAsked = flagOf(stage === 'asked')
  return { key, run, holder, hasQuorum, ttlMs, address, sinceMs, isAsked, isFirm, isTentative }
}

/** A row of the hand-over has all claims of a key. */
export function writeRow(first: Claim, all: readonly Claim[], now: Millis): object {
  const rivals = all.filter(({ run }) => run !== first.run).map((claim) => writeClaim(claim, now))
  return rivals.length === 0 ? writeClaim(first, now) : { rivals, ...writeClaim(first, now) }
}

export function readRow(value: unknown, now: Millis): readonly Claim[] {
  const { rivals = [] } = fieldsOf(value)
  return [value, ...listOf(rivals, RIVALS_MAX)].map((claim) => readClaim(claim, now))
}

/** Throws if the value is not a request. */
export function readRequest(value: unknown, now: Millis): ClaimRequest {
  const { free, orphan, put, hasWon, yields, view, awaits } = fieldsOf(value)
  const claims = listOf(put, REQUEST_CLAIMS_MAX).map((claim) => readClaim(claim, now))
  return {
    free: readFree(free),
    orphan: readFree(orphan),
    put: claims,
    hasWon: hasWon === true,
    yields: flagOf(yields),
    view: view === undefined ? undefined : numberOf(view),
    awaits: readAwaits(awaits),
  }
}

function readAwaits(value: unknown): ClaimRequest['awaits'] {
  if (value === undefined) return undefined
  const { key, patienceMs, hasBacklog, isFailing } = fieldsOf(value)
  return {
    key: textOf(key, KEY_LENGTH_MAX),
    patienceMs: numberOf(patienceMs, 0, LEASE_MS),
    hasBacklog: flagOf(hasBacklog),
    isFailing: flagOf(isFailing),
  }
}

function readPanel(value: unknown): Panel {
  return listOf(value, PANEL_SIZE).map((name) => textOf(name))
}

function readFree(value: unknown): ClaimRequest['free'] {
  if (value === undefined) return undefined
  const { key, run } = fieldsOf(value)
  return { key: textOf(key, KEY_LENGTH_MAX), run: textOf(run) }
}

/** Throws if the value is not a reply. */
export function readReply(value: unknown, now: Millis, request?: ClaimRequest): ClaimReply {
  const { size, isNew, slots, panels, processes } = fieldsOf(value)
  return {
    size: numberOf(size, 0, SIZE_MAX),
    isNew: flagOf(isNew),
    processes: processes === undefined ? undefined : readPanel(processes),
    panels: panels === undefined ? undefined : listOf(panels, SIZE_MAX).map(readPanel),
    claims: listOf(slots, REQUEST_CLAIMS_MAX).map((slot, at) => {
      const own = slot === true ? request?.put[at] : undefined
      return slot === null ? null : (own ?? readClaim(slot, now))
    }),
  }
}

export function readClaim(value: unknown, now: Millis): Claim {
  const { key, run, holder, address, isAsked, isDone, hasQuorum, sinceMs, ttlMs } = fieldsOf(value)
  const { isFirm, isTentative, hasFailed } = fieldsOf(value)
  const unfinished = isAsked === true ? 'asked' : 'running'
  return {
    key: textOf(key, KEY_LENGTH_MAX),
    run: textOf(run),
    holder: textOf(holder),
    address: textOf(address ?? ''),
    stage: isDone === true ? 'done' : unfinished,
    hasQuorum: hasQuorum === true,
    isFirm: flagOf(isFirm),
    isTentative: flagOf(isTentative),
    hasFailed: flagOf(hasFailed),
    sinceMs: numberOf(sinceMs ?? 0),
    untilMs: now + numberOf(ttlMs, 0, CLAIM_MS_MAX),
    placed: undefined,
  }
}

/** A flag that is not set takes no room in JSON. */
function flagOf(value: unknown): true | undefined {
  return value === true || undefined
}
