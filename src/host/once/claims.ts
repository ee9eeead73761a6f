// The keys that this member remembers as taken, each with the run that took it. Time and the state
// of members come in as arguments.
//
// A claim is asked, running or done, and tentative until its run has begun. Invariant: `acquire` never
// takes a key from another run that is past `asked`. Copies of a claim also arrive by hand-over, in
// any order. So released runs are remembered for a minute: a late copy would take the key again.

import type { Millis } from '../../core/index.ts'
import type { Budget } from '../base/budget.ts'
import { ExpiringRows } from '../hand-over/expiring-rows.ts'
import type { Placed } from '../hand-over/table.ts'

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
const RIVALS_MAX = 8
const RANK: Readonly<Record<Stage, number>> = { asked: 0, running: 1, done: 2 }

export class Claims {
  readonly #parts: ClaimsParts
  readonly #claims: ExpiringRows<Claim>
  /**
   * Tentative claims, and leases with a quorum, that arrived while another run had their key. That one may be
   * outdated or about to withdraw, so they replace it when it ends.
   */
  readonly #rivals = new ExpiringRows<{ untilMs: Millis; claims: readonly Claim[] }>(CLAIMS_MAX)
  readonly #released = new ExpiringRows(RELEASED_MAX)
  /** No key is taken after this time. */
  lastUntilMs: Millis = 0

  constructor(parts: ClaimsParts) {
    this.#parts = parts
    this.#claims = new ExpiringRows(CLAIMS_MAX, parts.budget)
  }

  keys(now: Millis): readonly string[] {
    return this.#claims.keys(now)
  }

  /** The run that has a key now. */
  get(key: string, now: Millis): Claim | undefined {
    const claim = this.#claims.get(key, now)
    if (claim !== undefined && !this.#hasEnded(claim, now)) return claim
    const [next] = this.#rivalsOf(key, now)
    if (next !== undefined) this.#claims.set(key, next, now)
    return next
  }

  /** Takes a key that no other run has won. Returns the run that has it now; undefined without room. */
  acquire(claim: Claim, now: Millis): Claim | undefined {
    const held = this.get(claim.key, now)
    // Only a vote may fail for lack of heap: forgetting a run that has won would let another one begin.
    if (held === undefined && this.#claims.lacksHeap(now)) return undefined
    const isWon = held !== undefined && held.run !== claim.run && held.stage !== 'asked'
    return isWon ? held : this.merge(claim, now)
  }

  /** The same for a run that has won already. Of two such runs, all members keep the same one. */
  merge(claim: Claim, now: Millis): Claim | undefined {
    // A short `ttlMs` may be over on arrival, or before a late copy of the lease comes.
    if (claim.stage === 'done' && hasBegun(claim) && claim.untilMs < now + RELEASED_MS)
      this.release(claim.key, claim.run, now)
    const held = this.get(claim.key, now)
    const mayOutlast = held?.stage === 'running' && (claim.isTentative || isQuorumLease(claim))
    if (mayOutlast && held.run !== claim.run) this.#noteRival(claim, now)
    if (isFinished(claim)) this.#dropRival(claim.key, claim.run, now)
    if (held !== undefined && (this.#hasEnded(claim, now) || !replaces(claim, held))) return held
    const untilMs =
      held !== undefined && held.run !== claim.run && isQuorumLease(held) ? held.untilMs : 0
    const next = { ...claim, untilMs: Math.max(claim.untilMs, untilMs) }
    if (!this.#claims.set(claim.key, next, now)) return undefined
    this.lastUntilMs = Math.max(this.lastUntilMs, next.untilMs)
    return next
  }

  /** Whether further keys would leave enough room for the votes of this member. */
  hasSpareRoom(now: Millis): boolean {
    return 2 * this.#claims.size < CLAIMS_MAX && !this.#claims.lacksHeap(now)
  }

  /** Withdraws the vote for a run that has not won. */
  withdraw(key: string, run: string, now: Millis): void {
    if (this.#claims.get(key, now)?.run === run) this.#claims.delete(key)
    this.#dropRival(key, run, now)
  }

  /** Frees the key of a run that has ended unfinished. */
  release(key: string, run: string, now: Millis): void {
    if (!isFinished(this.#claims.get(key, now))) this.withdraw(key, run, now)
    this.#released.setEvicting(run, { untilMs: now + RELEASED_MS }, now)
  }

  /** Whether this member knows that a run has ended unfinished. */
  isReleased(run: string, now: Millis): boolean {
    return this.#released.get(run, now) !== undefined
  }

  #rivalsOf(key: string, now: Millis): readonly Claim[] {
    return this.#rivals.get(key, now)?.claims.filter((claim) => !this.#hasEnded(claim, now)) ?? []
  }

  /** Keeps the longest lease of each run. */
  #noteRival(claim: Claim, now: Millis): void {
    const claims = [claim, ...this.#rivalsOf(claim.key, now)]
      .sort((one, other) => other.untilMs - one.untilMs)
      .filter(({ run }, at, all) => all.findIndex((one) => one.run === run) === at)
      .slice(0, RIVALS_MAX)
    this.#rivals.set(claim.key, { claims, untilMs: (claims[0] ?? claim).untilMs }, now)
  }

  #dropRival(key: string, run: string, now: Millis): void {
    const rivals = this.#rivals.get(key, now)
    if (rivals !== undefined) rivals.claims = rivals.claims.filter((claim) => claim.run !== run)
  }

  #hasEnded(claim: Claim, now: Millis): boolean {
    if (claim.untilMs <= now) return true
    if (isFinished(claim)) return false
    if (this.isReleased(claim.run, now)) return true
    if (claim.stage === 'done' || isQuorumLease(claim) || claim.address === DEPARTED) return false
    const fate = this.#parts.fateOf(claim.holder)
    if (claim.stage === 'asked') return fate !== 'alive'
    return fate === 'ended' || (fate === 'silent' && !claim.isFirm)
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

/** Whether a claim replaces another at a voter. */
function replaces(claim: Claim, held: Claim): boolean {
  // A run that may still withdraw only extends its own claim.
  if (claim.isTentative && held.stage !== 'asked')
    return claim.run === held.run && held.isTentative === true && claim.untilMs > held.untilMs
  if (claim.stage !== held.stage) return RANK[claim.stage] > RANK[held.stage]
  // A run that has begun goes before one that may not have.
  if (held.isTentative && (claim.run === held.run || !isQuorumLease(held))) return true
  if (claim.stage === 'done') return false
  if (claim.run === held.run) return claim.untilMs > held.untilMs
  // The first vote stays. Of two runs that have begun, all voters must keep the same one.
  if (claim.stage === 'asked' || held.hasQuorum) return false
  return claim.hasQuorum || isLater(claim, held)
}

/** Whether a running job must abort because a voter has another run. Voters keep each of two leases with a quorum. */
export function mustYield(own: Claim, rival: Claim): boolean {
  if (!hasBegun(rival)) return false
  return own.hasQuorum ? isQuorumLease(rival) && isLater(rival, own) : replaces(rival, own)
}

/** The later of two runs wins, since the earlier one may be left over from a process that has ended. */
export function isLater(claim: Claim, held: Claim): boolean {
  return claim.sinceMs === held.sinceMs ? claim.run > held.run : claim.sinceMs > held.sinceMs
}
