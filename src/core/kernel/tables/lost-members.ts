// Remembers failed members for up to 30 days, and chooses those that the healer pings in each round.
// A failed member may still run behind a partition, and one answer is enough to join both sides again.
//
// Most failed members are gone for good, so the pings must stay few. Two kinds are the most likely to
// answer: after a short partition the latest failures, and after days the members that lived longest.
// These come first, both for a ping and for room in the table. All others are pinged in rotation.

import type { Address } from '../../base/address.ts'
import type { Random } from '../../base/random.ts'
import type { Millis } from '../../contract/io.ts'

/** A member as it was known when it failed. */
export interface Failed {
  readonly name: string
  readonly address: Address
  readonly aliveSinceMs: Millis
  /** When it failed. */
  readonly sinceMs: Millis
  /** This node never received anything from it; other members reported it. */
  readonly isUnseen?: boolean
}

interface LostMember extends Failed {
  pingedMs: Millis
  /** Unlimited, unless the member is unseen. */
  pingsLeft: number
}

interface HealRound {
  readonly random: Random
  /** The chance that this node pings a member that is due, so that a large cluster shares the work. */
  readonly share: number
  /** False if living members have taken all of its addresses. */
  readonly hasAddress: (failed: Failed) => boolean
  /** This node is with most members. It may then ping less, since the smaller side pings too. */
  readonly isMajority?: boolean
}

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const KEPT_MS = 30 * DAY_MS
/** Above this size, the table shrinks to `KEPT`. The difference saves a sort for each failure. */
const ENTRIES_MAX = 1250
const KEPT = { latest: 200, longestLived: 800 }
/** The most members that one round pings. */
const PINGED = { latest: 4, longestLived: 4, inRotation: 16 }
/** With each hour since its failure, the pings of a member are one more round apart, up to this number. */
const ROUNDS_APART_MAX = 4
/** A forged packet may have invented an unseen member, with the address of a host outside this cluster. */
const UNSEEN_PINGS = 2
/** Members that fail within this time of each other may be behind the same partition. */
const TOGETHER_MS = 60_000

export class LostMembers {
  readonly #lostByName = new Map<string, LostMember>()

  get size(): number {
    return this.#lostByName.size
  }

  has(name: string): boolean {
    return this.#lostByName.has(name)
  }

  find(name: string): Failed | undefined {
    return this.#lostByName.get(name)
  }

  /** Remembers a failure, unless it is known already. */
  add({ name, address, aliveSinceMs, sinceMs, isUnseen = false }: Failed): void {
    if (this.#lostByName.get(name)?.sinceMs === sinceMs) return
    // A time in the far past puts a new entry first in the rotation.
    const pingedMs = -KEPT_MS
    const pingsLeft = isUnseen ? UNSEEN_PINGS : Number.POSITIVE_INFINITY
    const lost = { name, address, aliveSinceMs, sinceMs, isUnseen, pingedMs, pingsLeft }
    this.#lostByName.set(name, lost)
    if (this.size <= ENTRIES_MAX) return
    const earlier = this.#all().sort(latestFirst).slice(KEPT.latest)
    this.#removeAll(exceptLongestLived(earlier, KEPT.longestLived))
  }

  remove(name: string): void {
    this.#lostByName.delete(name)
  }

  expire(now: Millis): void {
    this.#removeAll(this.#all().filter(({ sinceMs }) => now - sinceMs > KEPT_MS))
  }

  /** A day after their failure, forgets members that had lived less than an hour, except the few that lived longest. */
  expireShortLived(now: Millis): void {
    const shortLived = this.#all().filter((lost) => isDayOld(lost, now) && livedMs(lost) < HOUR_MS)
    this.#removeAll(exceptLongestLived(shortLived, PINGED.longestLived))
  }

  /** Chooses the members to ping now, and records their pings. A round comes every `everyMs`. */
  choose(now: Millis, everyMs: Millis, round: HealRound): readonly Failed[] {
    const { random, share, hasAddress, isMajority } = round
    const pingable = this.#all().filter(({ pingsLeft }) => pingsLeft > 0)
    const skipped = new Set(isMajority ? skippedByMajority(pingable, now, round) : [])
    const due = pingable
      .filter((lost) => !skipped.has(lost) && isDue(lost, now, everyMs))
      .filter((lost) => random.chance(share) && hasAddress(lost))
    // Members with the same table must break ties in different ways.
    random.shuffle(due)
    const chosen = limitToRound(due)
    for (const lost of chosen) {
      lost.pingedMs = now
      if (lost.isUnseen && !this.#mayBePartitioned(lost, now)) lost.pingsLeft--
    }
    return chosen
  }

  /**
   * Whether an unseen member failed within the last hour, together with at least two members that this
   * node has seen. Its few pings then do not count, or they would run out before the partition ends.
   * It takes two, because a forger counts as seen, and fails together with the member that it invented.
   */
  #mayBePartitioned({ sinceMs }: LostMember, now: Millis): boolean {
    if (now - sinceMs > HOUR_MS) return false
    const seen = this.#all().filter(({ isUnseen }) => !isUnseen)
    return seen.filter((other) => Math.abs(other.sinceMs - sinceMs) <= TOGETHER_MS).length >= 2
  }

  #all(): LostMember[] {
    return [...this.#lostByName.values()]
  }

  #removeAll(members: readonly LostMember[]): void {
    for (const { name } of members) this.remove(name)
  }
}

/**
 * Of the failures of earlier days, a majority pings only the longest-lived members, and one more in
 * rotation. Otherwise each deployment would add pings for a month. Returns the rest.
 */
function skippedByMajority(members: readonly LostMember[], now: Millis, { hasAddress }: HealRound) {
  const old = members.filter((lost) => isDayOld(lost, now) && hasAddress(lost))
  return exceptLongestLived(old, PINGED.longestLived).sort(longestUnpingedFirst).slice(1)
}

function isDue({ pingedMs, sinceMs }: LostMember, now: Millis, everyMs: Millis): boolean {
  const roundsApart = Math.min(ROUNDS_APART_MAX, 1 + Math.floor((now - sinceMs) / HOUR_MS))
  // The time between rounds varies by a tenth. Half a round of tolerance keeps the count right.
  return now - pingedMs >= (roundsApart - 0.5) * everyMs
}

function limitToRound(due: readonly LostMember[]): readonly LostMember[] {
  const likely = new Set([
    ...due.toSorted(latestFirst).slice(0, PINGED.latest),
    ...due.toSorted(longestLivedFirst).slice(0, PINGED.longestLived),
  ])
  const others = due.filter((lost) => !likely.has(lost)).sort(longestUnpingedFirst)
  return [...likely, ...others.slice(0, PINGED.inRotation)]
}

function exceptLongestLived(members: readonly LostMember[], count: number): LostMember[] {
  return members.toSorted(longestLivedFirst).slice(count)
}

const livedMs = ({ aliveSinceMs, sinceMs }: Failed) => sinceMs - aliveSinceMs
const isDayOld = ({ sinceMs }: Failed, now: Millis) => now - sinceMs > DAY_MS
const latestFirst = (one: Failed, other: Failed) => other.sinceMs - one.sinceMs
const longestLivedFirst = (one: Failed, other: Failed) => livedMs(other) - livedMs(one)
const longestUnpingedFirst = (one: LostMember, other: LostMember) => one.pingedMs - other.pingedMs
