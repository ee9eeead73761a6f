// The pings that wait for an ack, by sequence number. Numbers are random, so that only a node that
// received the ping can answer it. Without the rule `checksAcks`, they count from 1.

import type { Address } from '../../base/address.ts'
import type { Random } from '../../base/random.ts'
import type { CrashCheck } from './crash-check.ts'
import type { Member } from './member.ts'
import type { NameCheck } from './name-check.ts'
import type { StreamOutcome, Sweep } from './probe.ts'
import type { AliveUpdate } from './statements.ts'

export type Waiting =
  /** The ping of the present probe round. */
  | { readonly kind: 'probe' }
  /** A ping that we sent for `asker`, which uses the number `askerSeqNo`. */
  | {
      readonly kind: 'relay'
      readonly asker: Address
      readonly askerSeqNo: number
      readonly nack: boolean
      readonly target: Address
      readonly askedMs: number
    }
  /** A ping that the application asked for. */
  | { readonly kind: 'command'; readonly id: number; readonly sentMs: number }
  /** A ping to an address where a failed member may be, by packet or stream. */
  | {
      readonly kind: 'lost'
      readonly name: string
      readonly to: Address
      readonly by: 'packet' | 'stream'
    }
  | CrashCheck
  | Sweep
  /** A ping to another node that has our name. */
  | { readonly kind: 'own-name-conflict' }
  | Claim

/** A ping whose answer decides about a claim to a name. */
export type Claim = NameCheck | ReturnCheck

/** The pings to a forgotten member, after an alive message that may be outdated. */
export interface ReturnCheck {
  readonly kind: 'claim'
  readonly to: Address
  update: AliveUpdate
  pings: number
}

/** The most pings that may wait at a time, besides those for proven crash reports. */
const WAITING_MAX = 1024
/**
 * The most of them that may be about claims, so that a flood of claims cannot stop our own probes.
 */
const CLAIMS_MAX = 256
/**
 * The most crash checks that may open connections. A check that begins with a proven report only
 * pings, so each member can have one.
 */
const UNPROVEN_CHECKS_MAX = 512
/** Where numbers count up, pings that decide about a name use numbers from here on. */
const HALF = 2 ** 31

export class PendingPings {
  readonly #waitingBySeqNo = new Map<number, Waiting>()
  /** By kind and name: each name has at most one claim of each kind under check. */
  readonly #seqNoByClaim = new Map<string, number>()
  readonly #crashCheckByName = new Map<string, CrashCheck>()
  readonly #unprovenChecks = new Set<CrashCheck>()
  readonly #random: Random | undefined
  #seqNo = 0

  /** Without `random` numbers count up from 1. */
  constructor(random: Random | undefined) {
    this.#random = random
  }

  get size(): number {
    return this.#waitingBySeqNo.size
  }

  /** The number for a new ping; undefined if too many are in flight. */
  expect(waiting: Exclude<Waiting, Claim>): number | undefined {
    return this.#isFull ? undefined : this.#add(waiting)
  }

  get #isFull(): boolean {
    const proven = this.crashChecks - this.#unprovenChecks.size
    return this.size - proven >= WAITING_MAX
  }

  #add(waiting: Waiting): number {
    const seqNo = this.#free() ?? this.#count()
    this.#waitingBySeqNo.set(seqNo, waiting)
    return seqNo
  }

  #count(): number {
    this.#seqNo = (this.#seqNo + 1) >>> 0
    return this.#seqNo
  }

  /** A random number that no ping in flight has; undefined where numbers count up. */
  #free(): number | undefined {
    if (this.#random === undefined) return undefined
    let seqNo = this.#random.bits()
    while (seqNo === 0 || this.#waitingBySeqNo.has(seqNo)) seqNo = this.#random.bits()
    return seqNo
  }

  /**
   * Returns a number for a ping whose answer decides about a name. Where numbers count up, it is
   * taken near `wanted`, so that a late ack for another ping does not match.
   */
  expectUnlike(waiting: Waiting, wanted: number): number | undefined {
    if (this.#isFull) return undefined
    let seqNo = this.#free() ?? HALF + (Math.floor(wanted) % HALF)
    while (this.#waitingBySeqNo.has(seqNo)) seqNo = HALF + ((seqNo + 1) % HALF)
    this.#waitingBySeqNo.set(seqNo, waiting)
    return seqNo
  }

  /**
   * The number for pings about a claim; undefined if this name is under check already, or too many
   * are.
   */
  expectClaim(claim: Claim, nowMs: number): number | undefined {
    const key = claimKey(claim.kind, claim.update.node)
    if (this.#seqNoByClaim.size >= CLAIMS_MAX || this.#seqNoByClaim.has(key)) return undefined
    const seqNo = this.expectUnlike(claim, nowMs)
    if (seqNo !== undefined) this.#seqNoByClaim.set(key, seqNo)
    return seqNo
  }

  /** Numbers a check, which replaces an earlier one of its member. False if there are too many. */
  expectCrash(check: CrashCheck): boolean {
    const earlier = this.#crashCheckByName.get(check.member.name)
    if (earlier !== undefined) this.take(earlier.seqNo)
    if (check.report === undefined) {
      if (this.#isFull || this.#unprovenChecks.size >= UNPROVEN_CHECKS_MAX) return false
      this.#unprovenChecks.add(check)
    }
    check.seqNo = this.#add(check)
    this.#crashCheckByName.set(check.member.name, check)
    return true
  }

  get crashChecks(): number {
    return this.#crashCheckByName.size
  }

  /** The check of a living member's present incarnation, if there is one. */
  crashCheckOf({ name }: Member): CrashCheck | undefined {
    const check = this.#crashCheckByName.get(name)
    return check?.isOutdated === false ? check : undefined
  }

  find(seqNo: number): Waiting | undefined {
    return this.#waitingBySeqNo.get(seqNo)
  }

  /** The present check of the holder of a name, if there is one. */
  checkOf(name: string): NameCheck | undefined {
    const check = this.#findByName('holder', name)
    return check?.kind === 'holder' ? check : undefined
  }

  /** The present check of a forgotten member, if there is one. */
  returnCheckOf(name: string): ReturnCheck | undefined {
    const check = this.#findByName('claim', name)
    return check?.kind === 'claim' ? check : undefined
  }

  #findByName(kind: Claim['kind'], name: string): Waiting | undefined {
    const seqNo = this.#seqNoByClaim.get(claimKey(kind, name))
    return seqNo === undefined ? undefined : this.find(seqNo)
  }

  /** Replaces the record of a waiting ping. */
  replace(seqNo: number, waiting: Exclude<Waiting, Claim>): void {
    if (this.#waitingBySeqNo.has(seqNo)) this.#waitingBySeqNo.set(seqNo, waiting)
  }

  /** Removes and returns a waiting ping; undefined if there is none with this number. */
  take(seqNo: number): Waiting | undefined {
    const waiting = this.#waitingBySeqNo.get(seqNo)
    this.#waitingBySeqNo.delete(seqNo)
    if (waiting?.kind === 'crash') {
      this.#crashCheckByName.delete(waiting.member.name)
      this.#unprovenChecks.delete(waiting)
    }
    if (waiting !== undefined && 'update' in waiting) {
      this.#seqNoByClaim.delete(claimKey(waiting.kind, waiting.update.node))
    }
    return waiting
  }

  /**
   * Records that a ping to `to` could not be sent, so that the silence of that address decides no
   * claim.
   */
  dropChecks(to: Address): void {
    for (const seqNo of [...this.#seqNoByClaim.values()]) {
      const waiting = this.find(seqNo)
      if (waiting === undefined || !('update' in waiting) || !waiting.to.equals(to)) continue
      if (waiting.kind === 'holder') waiting.unsent++
      else this.take(seqNo)
    }
  }

  /** Records the outcome of the ping over a stream in the check of a holder. */
  noteStream(seqNo: number, outcome: StreamOutcome): void {
    const waiting = this.find(seqNo)
    if (waiting?.kind === 'holder') waiting.stream = outcome
  }
}

function claimKey(kind: Claim['kind'], name: string): string {
  return `${kind} ${name}`
}
