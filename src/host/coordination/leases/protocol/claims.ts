// The keys that this member remembers as taken, each with the run that took it. Time and the ends of processes
// come in as arguments. `npm run verify votes` enumerates this table together with the change of a term.
//
// A claim is tentative, then running, and at last released or done. A lock is in use while its claim is still tentative.
// Invariant: a claim stays until its own run or its time ends, and meanwhile no other run gets a vote for the key.
// A copy from another seat may be that of a loser, and looks like a live run. So a key can have several claims.
// A run that has won proves that all with lower tokens have lost or ended, and their claims go.
// Released runs are remembered for a minute, since a late copy would take the key again.

import type { Millis } from '../../../../core/index.ts'
import type { Budget } from '../../../base/budget.ts'
import { ExpiringRows } from '../../../base/expiring-rows.ts'
import type { Trace } from './traces.ts'

/** `tentative`: the run may still give up. `done`: the key stays taken whatever happens to its holder. */
export type Stage = 'tentative' | 'running' | 'done'

/** A key that is taken. */
export interface Claim {
  readonly key: string
  /** Identifies the run that took it. Begins with the id of its process. */
  readonly run: string
  /** The member that made the call, and its address. */
  readonly holder: string
  readonly address: string
  readonly stage: Stage
  /** Its fencing token. */
  readonly token: number
  /** The job has ended with an error. */
  readonly hasFailed: boolean
  readonly untilMs: Millis
  /** Only in messages: what the next holder must see. */
  readonly traces?: readonly Trace[] | undefined
}

export type KeyOfRun = Pick<Claim, 'key' | 'run' | 'token' | 'traces'>

interface Kept extends Claim {
  /** The version of the table at which the claim last changed. */
  readonly version: number
  /** The term in which this member last voted for it; empty for a copy. */
  readonly votedIn: string
}

export interface ClaimsParts {
  readonly budget?: Budget
  /** Whether the process of a run is known to have exited. */
  readonly hasExited: (holder: string, run: string) => boolean
  /** No lease of this process lasts beyond this time. */
  readonly latestMs?: (holder: string, run: string) => Millis
}

/** Replaces the address when a run has outlasted `leave()`. News of its holder's name concerns a successor then. */
export const DEPARTED = 'departed'
/** The most keys in a cluster. */
export const CLAIMS_MAX = 300_000
/** Only a vote may fail for lack of room, since a lost copy would let another run begin. */
const ROWS_MAX = 2 * CLAIMS_MAX
/** A copy that comes later than this only keeps the key taken until its holder has been asked. */
const RELEASED_MS = 60_000
const RELEASED_MAX = 10_000

export class Claims {
  /** Grows with each change that a copy must carry. */
  version = 0
  /** Called when a key is finished, and when that is taken back. */
  onFinished: ((claim: Claim) => void) | undefined
  readonly #parts: ClaimsParts
  readonly #done: ExpiringRows<Kept>
  readonly #open: ExpiringRows<{ untilMs: Millis; claims: readonly Kept[] }>
  readonly #released = new ExpiringRows(RELEASED_MAX)

  constructor(parts: ClaimsParts) {
    this.#parts = parts
    this.#done = new ExpiringRows(ROWS_MAX, parts.budget)
    this.#open = new ExpiringRows(ROWS_MAX, parts.budget)
  }

  /** The run that has a key now. One that has begun goes before one that may not have. */
  get(key: string, now: Millis): Claim | undefined {
    const done = this.#done.get(key, now)
    if (done !== undefined) return done
    const open = this.#openOf(key, now)
    return open.find(hasBegun) ?? open[0]
  }

  /** The claims of all runs that have not ended. */
  open(now: Millis): readonly Claim[] {
    return this.#open.keys(now).flatMap((key) => this.#openOf(key, now))
  }

  finished(now: Millis): readonly Claim[] {
    return this.#done.filter(() => true, now)
  }

  /** The open claims that this member has only as copies, so that their holders may not know of it. */
  copies(now: Millis): readonly Claim[] {
    return (this.open(now) as readonly Kept[]).filter(({ votedIn }) => votedIn === '')
  }

  /** Up to `count` claims that have changed after a version, and the version up to which they are complete. */
  changes(since: number, count: number, now: Millis) {
    const isNew = ({ version }: Kept) => version > since
    const open = (this.open(now) as readonly Kept[]).filter(isNew)
    const all = [...this.#done.first(count, isNew, now), ...open]
    const claims: readonly Kept[] = all
      .sort((one, other) => one.version - other.version)
      .slice(0, count)
    return { claims, version: claims[count - 1]?.version ?? this.version }
  }

  /** Whether a further key would exceed this share of the limit, or the heap. */
  isFull(now: Millis, share = 1): boolean {
    const lacksRoom = () => this.#done.size + this.#open.size >= share * CLAIMS_MAX
    if (lacksRoom() && share === 1) for (const rows of [this.#done, this.#open]) rows.purgeSoon(now)
    return lacksRoom() || this.#done.lacksHeap(now)
  }

  /** The run that keeps this member from voting for a bid. */
  rivalOfBid({ key, run }: Claim, now: Millis): Claim | undefined {
    const others = this.#openOf(key, now).filter((kept) => kept.run !== run)
    return this.#done.get(key, now) ?? others.find(hasBegun) ?? others[0]
  }

  /** The run that keeps this member from confirming a renewal. A later bid may still win, also in an earlier term. */
  rivalOf({ key, run, token }: Claim, now: Millis): Claim | undefined {
    return this.#openOf(key, now).find((kept) => kept.run !== run && kept.token >= token)
  }

  hasVotedFor({ key, run }: KeyOfRun, term: string, now: Millis): boolean {
    return this.#openOf(key, now).some((kept) => kept.run === run && kept.votedIn === term)
  }

  /** Keeps a claim, or merges it with that of the same run. Returns false if the run has ended, or there is no room. */
  keep(claim: Claim, now: Millis, votedIn = ''): boolean {
    if (claim.stage === 'done') return this.#keepDone(claim, now)
    const { key, run } = claim
    if (this.hasEnded(claim, now) || this.#done.get(key, now)?.run === run) return false
    const open = this.#openOf(key, now).filter((kept) => !hasBegun(claim) || !isBefore(kept, claim))
    const before = open.find((kept) => kept.run === run)
    const kept = this.#kept(
      before ? combine(before, claim) : claim,
      votedIn || (before?.votedIn ?? ''),
    )
    return this.#store(
      key,
      before ? open.map((one) => (one === before ? kept : one)) : [...open, kept],
      now,
    )
  }

  #keepDone(claim: Claim, now: Millis): boolean {
    const { key, run, untilMs } = claim
    const before = this.#done.get(key, now)
    // A short `ttlMs` may be over on arrival, or before a late copy of the lease comes.
    if (untilMs < now + RELEASED_MS) this.release(claim, now, true)
    else this.#drop(claim, now, true)
    if (before?.run === run) {
      // The end of a finished key is fixed, and each delay of a copy adds to it. So the earliest is the most exact.
      Object.assign(before, { untilMs: Math.min(before.untilMs, untilMs) })
      if (untilMs <= now) this.onFinished?.(before)
      return true
    }
    if ((before?.untilMs ?? now) >= untilMs) return true
    const kept = this.#kept(claim, '')
    if (!this.#done.set(key, kept, now)) return false
    this.onFinished?.(kept)
    return true
  }

  /** Frees the key of a run that has ended unfinished. */
  release(ended: KeyOfRun, now: Millis, hasWon: boolean): void {
    this.#drop(ended, now, hasWon)
    this.#released.setEvicting(ended.run, { untilMs: now + RELEASED_MS }, now)
  }

  /** Whether this member knows that a run has ended unfinished. */
  isOver({ address, holder, run }: Claim, now: Millis): boolean {
    if (this.#released.get(run, now) !== undefined) return true
    return address !== DEPARTED && this.#parts.hasExited(holder, run)
  }

  /** Whether a late copy is of a run whose release or end has arrived here. */
  hasReported({ key, run }: KeyOfRun, now: Millis): boolean {
    return this.#released.get(run, now) !== undefined || this.#done.get(key, now)?.run === run
  }

  hasEnded(claim: Claim, now: Millis): boolean {
    return claim.untilMs <= now || this.isOver(claim, now)
  }

  #openOf(key: string, now: Millis): readonly Kept[] {
    return this.#open.get(key, now)?.claims.filter((claim) => !this.hasEnded(claim, now)) ?? NONE
  }

  #drop(ended: KeyOfRun, now: Millis, hasWon: boolean): void {
    const claims = this.#open.get(ended.key, now)?.claims
    const stays = (kept: Claim) => kept.run !== ended.run && !(hasWon && isBefore(kept, ended))
    if (claims?.every(stays) === false) this.#store(ended.key, claims.filter(stays), now)
  }

  #store(key: string, claims: readonly Kept[], now: Millis): boolean {
    if (claims.length === 0) this.#open.delete(key)
    else return this.#open.set(key, { claims, untilMs: Math.max(...claims.map(endOf)) }, now)
    return true
  }

  #kept(claim: Claim, votedIn: string): Kept {
    const { key, run, holder, address, stage, token, hasFailed } = claim
    const latestMs = stage === 'done' ? undefined : this.#parts.latestMs?.(holder, run)
    const untilMs = Math.min(claim.untilMs, latestMs ?? claim.untilMs)
    return {
      key,
      run,
      holder,
      address,
      stage,
      token,
      hasFailed,
      untilMs,
      version: ++this.version,
      votedIn,
    }
  }
}

const NONE: readonly never[] = []
const isBefore = (one: KeyOfRun, other: KeyOfRun) => one.token < other.token
const endOf = ({ untilMs }: Claim) => untilMs

export const hasBegun = ({ stage }: Claim): boolean => stage !== 'tentative'

export const isFinished = (claim: Claim | undefined): boolean => claim?.stage === 'done'

/** Merges two open claims of one run. */
function combine(kept: Claim, claim: Claim): Claim {
  return {
    ...claim,
    stage: hasBegun(kept) ? kept.stage : claim.stage,
    address: kept.address === DEPARTED ? DEPARTED : claim.address,
    untilMs: Math.max(kept.untilMs, claim.untilMs),
  }
}
