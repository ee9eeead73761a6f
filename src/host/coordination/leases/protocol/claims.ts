// The keys that this member remembers as taken, each with the run that took it. Time and the state
// of members come in as arguments.
//
// A claim is asked, running or done, and tentative until its run has reported its begin. A lock is in use long
// before that. Invariant: a claim that is past `asked` stays until its own run or its time ends, and `acquire`
// refuses other runs meanwhile. Copies also arrive by hand-over, in any order, and a late one looks like a live run.
// So a key can have several claims: answers name the first, and its rivals wait behind it. Released runs are
// remembered for a minute, since a late copy would take the key again. `npm run verify votes` enumerates the orders.

import type { Millis } from '../../../../core/index.ts'
import type { Budget } from '../../../base/budget.ts'
import { ExpiringRows } from '../../hand-over/expiring-rows.ts'
import type { Placed } from '../../hand-over/placement.ts'

/** `asked`: the run still collects votes. `done`: the key stays taken if its holder fails. */
export type Stage = 'asked' | 'running' | 'done'

/** A key that is taken. */
export interface Claim extends Placed {
  readonly key: string
  /** Identifies the run that took it. Begins with the id of its process. */
  readonly run: string
  /** The member that made the call, and its address. */
  readonly holder: string
  readonly address: string
  readonly stage: Stage
  readonly hasQuorum: boolean
  /** The lease lasts while its holder is silent, also without a quorum. */
  readonly isFirm?: boolean | undefined
  /** The key is taken, but the run may still give up before it begins. */
  readonly isTentative?: boolean | undefined
  /** The job has ended with an error. */
  readonly hasFailed?: boolean | undefined
  /** When the run began, by the clock of its holder. It only decides which of two runs aborts. */
  readonly sinceMs: Millis
  readonly untilMs: Millis
}

/** `ended`: the runs of the member are over. After `left` and `silent` they may go on. */
export type HolderFate = 'alive' | 'silent' | 'left' | 'ended'

export interface ClaimsParts {
  readonly budget?: Budget
  readonly fateOf: (member: string) => HolderFate
}

/** Replaces the address when a run has outlasted `leave()`. News of its holder's name concerns a successor then. */
export const DEPARTED = 'departed'
/** The holder in the claim with which a voter refuses a free key, because other calls wait for it. */
export const NO_HOLDER = ''
/** The default lease. A vote that is neither confirmed nor withdrawn lasts as long. */
export const LEASE_MS = 30_000
/** A run renews its claim after this share of the lease time. */
export const RENEW_SHARE = 1 / 3
/** The most keys that a member remembers. */
export const CLAIMS_MAX = 100_000
/**
 * Released runs are remembered, since copies of their leases may still be on the way. A copy that comes
 * later only keeps the key taken until that lease ends.
 */
const RELEASED_MS = 60_000
const RELEASED_MAX = 10_000
/** Of more rivals for one key, the longest ones stay. */
export const RIVALS_MAX = 8
const RANK: Readonly<Record<Stage, number>> = { asked: 0, running: 1, done: 2 }

export class Claims {
  readonly #parts: ClaimsParts
  readonly #claims: ExpiringRows<Claim>
  /** The further claims of a key. The first one may be outdated or about to withdraw. */
  readonly #rivals: ExpiringRows<{ untilMs: Millis; claims: readonly Claim[] }>
  readonly #released = new ExpiringRows(RELEASED_MAX)
  /** No key is taken after this time. */
  lastUntilMs: Millis = 0

  constructor(parts: ClaimsParts) {
    this.#parts = parts
    this.#claims = new ExpiringRows(CLAIMS_MAX, parts.budget)
    this.#rivals = new ExpiringRows(CLAIMS_MAX, parts.budget)
  }

  keys(now: Millis): readonly string[] {
    const hidden = this.#rivals.keys(now).filter((key) => !this.#claims.get(key, now))
    return this.#claims.keys(now).concat(hidden)
  }

  /** The run that has a key now. */
  get(key: string, now: Millis): Claim | undefined {
    const claim = this.#claims.get(key, now)
    if (claim !== undefined && !this.hasEnded(claim, now)) return claim
    if (this.#rivals.get(key, now) === undefined) return undefined
    return this.#store(key, this.all(key, now), now)
  }

  /** The claims of a key that have not ended. */
  all(key: string, now: Millis): readonly Claim[] {
    return this.#stored(key, now).filter((claim) => !this.hasEnded(claim, now))
  }

  /** The claims of all keys, also those that have ended with their holder. */
  filter(matches: (claim: Claim) => boolean, now: Millis): readonly Claim[] {
    const rivals = this.#rivals.filter(() => true, now).flatMap(({ claims }) => claims)
    return this.#claims.filter(matches, now).concat(rivals.filter(matches))
  }

  /** Takes a key that no other run has won. Returns the run that has it now; undefined without room. */
  acquire(claim: Claim, now: Millis): Claim | undefined {
    const held = this.get(claim.key, now)
    // Only a vote may fail for lack of heap: forgetting a run that has won would let another one begin.
    if (held === undefined && this.#claims.lacksHeap(now)) return undefined
    const isWon = held !== undefined && held.run !== claim.run && held.stage !== 'asked'
    return isWon ? held : this.merge(claim, now)
  }

  /** The same for a run that has won already. Of two such runs, all members name the same one. */
  merge(claim: Claim, now: Millis): Claim | undefined {
    // A short `ttlMs` may be over on arrival, or before a late copy of the lease comes.
    if (claim.stage === 'done' && hasBegun(claim) && claim.untilMs < now + RELEASED_MS)
      this.release(claim.key, claim.run, now)
    const before = this.all(claim.key, now)
    const claims = before.some(({ run }) => run === claim.run)
      ? before.map((kept) => (kept.run === claim.run ? combine(kept, claim) : kept))
      : [...before, { ...claim }]
    const open = claims.filter((one) => !this.hasEnded(one, now))
    // A holder that counts as failed may refute that, and its claim then counts again.
    return this.#store(claim.key, open.length > 0 ? open : claims, now)
  }

  /** Whether further keys would leave enough room for the votes of this member. */
  hasSpareRoom(now: Millis): boolean {
    return 2 * this.#claims.size < CLAIMS_MAX && !this.#claims.lacksHeap(now)
  }

  /** Removes the claim of a run, unless that has finished. The run may ask again. */
  withdraw(key: string, run: string, now: Millis): void {
    const stays = (claim: Claim) => claim.run !== run || isFinished(claim)
    const claims = this.#stored(key, now)
    if (!claims.every(stays)) this.#store(key, claims.filter(stays), now)
  }

  /** Frees the key of a run that has ended unfinished. */
  release(key: string, run: string, now: Millis): void {
    this.withdraw(key, run, now)
    this.#released.setEvicting(run, { untilMs: now + RELEASED_MS }, now)
  }

  /** Whether this member knows that a run has ended unfinished. */
  isReleased(run: string, now: Millis): boolean {
    return this.#released.get(run, now) !== undefined
  }

  hasEnded(claim: Claim, now: Millis): boolean {
    if (claim.untilMs <= now) return true
    if (isFinished(claim)) return false
    return this.isReleased(claim.run, now) || this.hasEndedWithHolder(claim)
  }

  hasEndedWithHolder(claim: Claim): boolean {
    if (claim.stage === 'done' || isQuorumLease(claim) || claim.address === DEPARTED) return false
    const fate = this.#parts.fateOf(claim.holder)
    if (claim.stage === 'asked') return fate !== 'alive'
    return fate === 'ended' || (fate === 'silent' && !claim.isFirm)
  }

  #stored(key: string, now: Millis): readonly Claim[] {
    const first = this.#claims.get(key, now)
    const rivals = this.#rivals.get(key, now)?.claims ?? []
    return first === undefined ? rivals : [first, ...rivals]
  }

  /** Replaces the claims of a key. Returns the first; undefined without one, or without room. */
  #store(key: string, claims: readonly Claim[], now: Millis): Claim | undefined {
    let [first] = claims
    for (const claim of claims) if (first && goesBefore(claim, first)) first = claim
    if (first === undefined) this.#claims.delete(key)
    else if (!this.#claims.set(key, first, now)) return undefined
    const rivals = claims
      .filter((claim) => claim !== first && claim.stage !== 'asked')
      .sort((one, other) => other.untilMs - one.untilMs)
      .slice(0, RIVALS_MAX)
    const untilMs = rivals[0]?.untilMs
    if (untilMs === undefined) this.#rivals.delete(key)
    else this.#rivals.set(key, { claims: rivals, untilMs }, now)
    this.lastUntilMs = Math.max(this.lastUntilMs, first?.untilMs ?? 0, untilMs ?? 0)
    return first
  }
}

export function hasBegun({ stage, isTentative }: Claim): boolean {
  return stage !== 'asked' && !isTentative
}

export function isFinished(claim: Claim | undefined): boolean {
  return claim?.stage === 'done' && hasBegun(claim)
}

/**
 * Whether a run is over because another process has the name of its holder, at this address. The same address
 * proves that the holder has ended. Another one shows only that it was silent.
 */
export function endsWithSuccessor(claim: Claim, address: string): boolean {
  if (claim.stage !== 'running') return claim.stage === 'asked'
  if (claim.address === DEPARTED) return false
  return claim.address === address || !(claim.hasQuorum || claim.isFirm)
}

/** Such a lease lasts although its holder counts as failed, since the holder may only be slow. */
function isQuorumLease({ hasQuorum, stage }: Claim): boolean {
  return hasQuorum && stage === 'running'
}

/** Merges two claims of one run. Returns `kept` itself if the other adds nothing. */
function combine(kept: Claim, claim: Claim): Claim {
  if (claim.stage !== kept.stage) return RANK[claim.stage] > RANK[kept.stage] ? { ...claim } : kept
  // The end of a finished key is fixed, and each delay of a copy adds to it. So the earliest is the most exact.
  if (isFinished(kept))
    return isFinished(claim) && claim.untilMs < kept.untilMs
      ? { ...kept, untilMs: claim.untilMs }
      : kept
  if (isFinished(claim)) return { ...claim }
  const untilMs = Math.max(kept.untilMs, claim.untilMs)
  const isTentative = kept.isTentative && claim.isTentative
  const address = kept.address === DEPARTED ? DEPARTED : claim.address || kept.address
  if (untilMs === kept.untilMs && isTentative === kept.isTentative && address === kept.address)
    return kept
  return { ...claim, untilMs, isTentative, address, isFirm: kept.isFirm || claim.isFirm }
}

/** Whether a voter names this claim instead of that of another run. */
function goesBefore(claim: Claim, held: Claim): boolean {
  if (claim.isTentative && held.stage !== 'asked') return false
  if (claim.stage !== held.stage) return RANK[claim.stage] > RANK[held.stage]
  // A run that has begun goes before one that may not have.
  if (held.isTentative && !isQuorumLease(held)) return true
  // The first vote stays. Of two runs that have begun, all voters must name the same one.
  if (claim.stage !== 'running' || held.hasQuorum) return false
  return claim.hasQuorum || isLater(claim, held)
}

/** Whether a running job must abort because a voter has another run. Voters keep each of two leases with a quorum. */
export function mustYield(own: Claim, rival: Claim): boolean {
  if (!hasBegun(rival)) return false
  return own.hasQuorum ? isQuorumLease(rival) && isLater(rival, own) : goesBefore(rival, own)
}

/** The later of two runs wins, since the earlier one may be left over from a process that has ended. */
export function isLater(claim: Claim, held: Claim): boolean {
  return claim.sinceMs === held.sinceMs ? claim.run > held.run : claim.sinceMs > held.sinceMs
}
