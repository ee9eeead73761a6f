// Keeps the members that failed and may still run behind a partition, and chooses which of them the
// healer pings next. Entries last up to 30 days, longer than in the member table.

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

interface Lost extends Failed {
  /** When it was pinged last. */
  askedMs: Millis
  triesLeft: number
}

export interface Choice {
  readonly random: Random
  /** The chance that a member is pinged in a round, so that a large cluster shares the work. */
  readonly share: number
  readonly isWanted: (failed: Failed) => boolean
  /** This node is with most members. The other side of a partition then pings as well. */
  readonly isMajority?: boolean
}

/**
 * Rounds in which a member that never sent us anything is pinged. Its address may belong to a host
 * outside this cluster.
 */
const UNSEEN_TRIES = 2
/**
 * If several members that we have seen were lost at about the same time, a partition may hide them all.
 * The tries are then saved, or they would be used up before it heals. One is not enough: it may have
 * invented the other.
 */
const SAME_TIME_MS = 60_000
const TRIES_SAVED_MS = 3_600_000
const DAY_MS = 24 * 3_600_000
const KEPT_MS = 30 * DAY_MS
/** A member that lived for less than this is short-lived. */
const SHORT_LIFE_MS = 3_600_000
const LOST_MAX = 1000
/**
 * The latest failures are always kept, up to this number. The others are kept by how long they
 * lived.
 */
const NEWEST_KEPT = 200
/** The list may exceed its limit by this number before it is cut back. */
const SLACK = 250

/**
 * Members pinged in one round: the latest failures, the longest-lived members, and others in turn.
 */
const NEWEST_ASKED = 4
const LASTING_ASKED = 4
const IN_TURN_ASKED = 16
/** With each hour since its failure a member is pinged less often, down to every fourth round. */
const SLOWER_EVERY_MS = 3_600_000
const ROUNDS_MAX = 4

export class LostMembers {
  /** Table exchanges and streams that the present round may still start. */
  budget = { joins: 0, streams: 0 }
  readonly #lostByName = new Map<string, Lost>()

  get size(): number {
    return this.#lostByName.size
  }

  has(name: string): boolean {
    return this.#lostByName.has(name)
  }

  find(name: string): Failed | undefined {
    return this.#lostByName.get(name)
  }

  /** Remembers a member that has failed. */
  add({ name, address, aliveSinceMs, sinceMs, isUnseen }: Failed): void {
    if (this.#lostByName.get(name)?.sinceMs === sinceMs) return
    // `askedMs` starts in the far past, so that new entries come first.
    const triesLeft = isUnseen === true ? UNSEEN_TRIES : Number.POSITIVE_INFINITY
    const lost = { name, address, aliveSinceMs, sinceMs, askedMs: -KEPT_MS, triesLeft }
    this.#lostByName.set(name, lost)
    if (this.#lostByName.size > LOST_MAX + SLACK) this.#cutBack()
  }

  remove(name: string): void {
    this.#lostByName.delete(name)
  }

  expire(now: Millis): void {
    for (const { name, sinceMs } of this.#lostByName.values()) {
      if (now - sinceMs > KEPT_MS) this.#lostByName.delete(name)
    }
  }

  /** Forgets short-lived members a day after their failure, except the few that lived longest. */
  expireShortLived(now: Millis): void {
    const old = [...this.#lostByName.values()].filter(
      (lost) => now - lost.sinceMs > DAY_MS && livedMs(lost) < SHORT_LIFE_MS,
    )
    for (const { name } of old.sort(lastingFirst).slice(LASTING_ASKED)) this.remove(name)
  }

  /**
   * Chooses the members to ping now; a round comes every `everyMs`. After a short partition, the
   * latest failures are probably alive. After days, the members that lived longest are. All others
   * are pinged in turn.
   */
  choose(now: Millis, everyMs: Millis, choice: Choice): readonly Failed[] {
    const { random, share, isWanted, isMajority } = choice
    const resting = new Set(isMajority ? this.#resting(now, isWanted) : [])
    const due = [...this.#lostByName.values()].filter(
      (lost) =>
        !resting.has(lost) && isDue(lost, now, everyMs) && random.chance(share) && isWanted(lost),
    )
    // Members with the same list must ping in different orders.
    random.shuffle(due)
    const likely = new Set([
      ...due.toSorted(newestFirst).slice(0, NEWEST_ASKED),
      ...due.toSorted(lastingFirst).slice(0, LASTING_ASKED),
    ])
    const inTurn = due
      .filter((lost) => !likely.has(lost))
      .sort((one, other) => one.askedMs - other.askedMs)
      .slice(0, IN_TURN_ASKED)
    const chosen = [...likely, ...inTurn]
    for (const lost of chosen) {
      lost.askedMs = now
      if (hasFewTries(lost) && !this.#mayBePartitioned(lost, now)) lost.triesLeft--
    }
    return chosen
  }

  /**
   * Failures of earlier days, except the longest-lived members and the next one in turn. Otherwise each deployment
   * would add pings for a month.
   */
  #resting(now: Millis, isWanted: Choice['isWanted']): readonly Lost[] {
    const isOld = (lost: Lost) =>
      now - lost.sinceMs > DAY_MS && lost.triesLeft > 0 && isWanted(lost)
    const others = [...this.#lostByName.values()]
      .filter(isOld)
      .sort(lastingFirst)
      .slice(LASTING_ASKED)
    return others.sort((one, other) => one.askedMs - other.askedMs).slice(1)
  }

  #mayBePartitioned({ sinceMs }: Lost, now: Millis): boolean {
    if (now - sinceMs > TRIES_SAVED_MS) return false
    const together = [...this.#lostByName.values()].filter(
      (other) => !hasFewTries(other) && Math.abs(other.sinceMs - sinceMs) <= SAME_TIME_MS,
    )
    return together.length > 1
  }

  #cutBack(): void {
    const older = [...this.#lostByName.values()].sort(newestFirst).slice(NEWEST_KEPT)
    const dropped = older.sort(lastingFirst).slice(LOST_MAX - NEWEST_KEPT)
    for (const { name } of dropped) this.#lostByName.delete(name)
  }
}

function hasFewTries({ triesLeft }: Lost): boolean {
  return triesLeft <= UNSEEN_TRIES
}

function isDue({ askedMs, sinceMs, triesLeft }: Lost, now: Millis, everyMs: Millis): boolean {
  if (triesLeft <= 0) return false
  const rounds = Math.min(ROUNDS_MAX, 1 + Math.floor((now - sinceMs) / SLOWER_EVERY_MS))
  // The time between rounds varies by a tenth. Half a round of tolerance keeps the count right.
  return now - askedMs >= (rounds - 0.5) * everyMs
}

function newestFirst(one: Failed, other: Failed): number {
  return other.sinceMs - one.sinceMs
}

function lastingFirst(one: Failed, other: Failed): number {
  return livedMs(other) - livedMs(one)
}

function livedMs({ aliveSinceMs, sinceMs }: Failed): Millis {
  return sinceMs - aliveSinceMs
}
