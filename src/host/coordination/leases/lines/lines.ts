// The lines in which calls wait for a taken key. A line holds calls of this node, and members that have
// a line of their own. It takes one place in the line of its parent. The root is a seat: when the key
// becomes free there, it passes one turn down the tree, and the call that gets it asks for the key.
//
// A line with waiters has a place at its parent, or gives turns itself. A turn is only a hint,
// and the voters still decide, so a doubled turn is harmless. The root gives the next one if a turn is
// not used. It reads the key whenever a waiter enters, so a release just before that is not missed.
// No request stays open. A line takes a new place when its parent changes, or its connection closes.

import { backOffMs } from '../../../../core/base/back-off.ts'
import { answerWaitMs } from '../../../../core/base/waits.ts'
import type { Millis } from '../../../../core/index.ts'
import type { Alarm } from '../../../base/clock.ts'
import { fieldsOf, textOf } from '../../../base/fields.ts'
import { invariant } from '../../../base/invariant.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { ASK_MS, PAUSE_MS_MAX, PAUSE_MS_MIN, RENEW_SHARE } from '../../base/times.ts'
import type { Council } from '../../council/council.ts'
import { KEY_LENGTH_MAX } from '../protocol/claim-messages.ts'
import { type Claim, isFinished } from '../protocol/claims.ts'
import { parentsOf } from './line-tree.ts'

const ENTER_REQUEST = 'hearsay:once-wait'
const TURN_REQUEST = 'hearsay:once-turn'
/** The time for an unsuspected parent among many members. Under load they would all move up to the voters. */
const ENTER_AMONG_MANY_MS = 15_000
/** The time in which a call should use its turn. */
export const TURN_MS = 1000
/** The most keys for which a member keeps the places of others. So many lines fit in a heap of 256 MiB. */
export const AWAITED_KEYS_MAX = 50_000
/** A turn takes about as long as a vote. The rest is room for chance. */
const VOTES_PER_TURN = 3
/** A place is renewed like a lease, because a call that stops waiting sends nothing. */
const PLACE_MS = 90_000

/** A member, or the function that wakes a call. */
type Waiter = string | (() => void)

interface Line {
  readonly key: string
  /** In the order of arrival. */
  readonly untilMsByWaiter: Map<Waiter, Millis>
  readonly alarm: Alarm
  /** Parents that did not answer since the last renewal. */
  readonly silent: Set<string>
  /** Where this line has its place. */
  parent: string | undefined
  renewMs: Millis
  /** The root gives no further turn before this time. */
  nextTurnMs: Millis
  retries: number
  /** The time that the deputy has named for its own turn. */
  deputyTurnMs: Millis
}

export interface LinesParts {
  readonly host: CoordinationHost
  readonly council: Pick<Council, 'doubt' | 'isSeat' | 'seatsFor' | 'term'>
  readonly claimOf: (key: string) => Claim | undefined
  /** Receives the run for which a root waits. */
  readonly onBlocked: (claim: Claim) => void
}

export class Lines {
  /** How long a turn of this node may take, judged by its last vote. The shortest round trip hides jitter and load. */
  ownTurnMs: Millis = 0
  readonly #host: CoordinationHost
  readonly #council: LinesParts['council']
  readonly #claimOf: (key: string) => Claim | undefined
  readonly #onBlocked: (claim: Claim) => void
  readonly #lineByKey = new Map<string, Line>()
  /** The members that have changed in this iteration of the event loop. */
  readonly #changed = new Set<string>()
  #isClosed = false

  constructor({ host, council, claimOf, onBlocked }: LinesParts) {
    this.#council = council
    this.#onBlocked = onBlocked
    this.#host = host
    this.#claimOf = claimOf
    host.onRequest(ENTER_REQUEST, ({ from, text }) => String(this.#admit(read(text), from)))
    host.onRequest(TURN_REQUEST, async ({ text }) => String(await this.#takeTurn(read(text))))
  }

  /** Calls `wake` when it is worth asking for the key. Returns a function that leaves the line. */
  enter(key: string, wake: () => void): () => void {
    const line = this.#add(key, wake, Number.POSITIVE_INFINITY)
    return () => void line.untilMsByWaiter.delete(wake)
  }

  noteVote(tookMs: Millis): void {
    this.ownTurnMs = Math.min(TURN_MS, Math.round(VOTES_PER_TURN * tookMs))
  }

  /** Gives a turn outside the line. */
  readonly giveTurn = (member: string, key: string, isForAll: boolean): void => {
    if (member === this.#host.selfName) void this.#takeTurn({ key, isForAll })
    else this.#host.tell(member, TURN_REQUEST, JSON.stringify({ key, isForAll }))
  }

  /** Whether a call waits for this key, or has its turn. */
  isAwaited(key: string): boolean {
    const line = this.#lineByKey.get(key)
    if (line === undefined) return false
    return this.#first(line) !== undefined || this.#host.clock.now() < line.nextTurnMs
  }

  /** Follows the keys that this node keeps as a voter. */
  keyChanged(key: string, change: 'taken' | 'ended' | 'withdrawn'): void {
    const line = this.#lineByKey.get(key)
    if (line === undefined || line.parent !== undefined) return
    line.nextTurnMs = 0
    if (change === 'withdrawn') this.#backOff(line)
    else if (change === 'ended') line.retries = 0
    this.#update(line)
  }

  /** The member may be a parent that has lost its lines, a new root, or a holder that is gone. */
  memberChanged(name: string): void {
    if (this.#lineByKey.size === 0) return
    if (this.#changed.size === 0) this.#host.clock.soon(() => this.#followMembers())
    this.#changed.add(name)
  }

  /** The lines get other roots. */
  termChanged(): void {
    for (const line of this.#lineByKey.values()) {
      line.renewMs = 0
      line.nextTurnMs = 0
      if (line.untilMsByWaiter.size > 0) this.#update(line)
    }
  }

  close(): void {
    this.#isClosed = true
    for (const { alarm } of this.#lineByKey.values()) alarm.clear()
    this.#lineByKey.clear()
  }

  // ---- places -----------------------------------------------------------------------------

  /** Returns false without room. The member then waits elsewhere. */
  #admit({ key, turnMs }: ReturnType<typeof read>, member: string): boolean {
    if (this.#lineByKey.size >= AWAITED_KEYS_MAX && !this.#lineByKey.has(key)) return false
    const line = this.#add(key, member, this.#host.clock.now() + PLACE_MS)
    if (member === this.#council.seatsFor(key)[1]) line.deputyTurnMs = turnMs
    return true
  }

  #add(key: string, waiter: Waiter, untilMs: Millis): Line {
    const line: Line = this.#lineByKey.get(key) ?? {
      key,
      untilMsByWaiter: new Map(),
      alarm: this.#host.clock.alarm(() => this.#ring(line)),
      silent: new Set(),
      parent: undefined,
      renewMs: 0,
      nextTurnMs: 0,
      retries: 0,
      deputyTurnMs: 0,
    }
    this.#lineByKey.set(key, line)
    line.untilMsByWaiter.set(waiter, untilMs)
    this.#update(line)
    return line
  }

  /** A member that counts as failed or unreachable keeps its place, since it may not know of that verdict. */
  #first({ untilMsByWaiter }: Line): Waiter | undefined {
    const { paths, roster } = this.#host
    for (const waiter of untilMsByWaiter.keys())
      if (typeof waiter !== 'string' || !(roster.isGone(waiter) || paths.isDoubted(waiter)))
        return waiter
    return undefined
  }

  #ring(line: Line): void {
    const { key, untilMsByWaiter } = line
    const nowMs = this.#host.clock.now()
    for (const [waiter, untilMs] of untilMsByWaiter)
      if (untilMs <= nowMs) untilMsByWaiter.delete(waiter)
    if (untilMsByWaiter.size === 0) this.#lineByKey.delete(key)
    else this.#update(line)
  }

  #followMembers(): void {
    for (const line of this.#lineByKey.values()) {
      for (const name of this.#changed)
        if (line.silent.delete(name) || line.parent === name) line.parent = undefined
      if (line.untilMsByWaiter.size > 0) this.#update(line)
    }
    this.#changed.clear()
  }

  /** Takes a place at a parent, or else serves the line as its root, and sets the alarm. */
  #update(line: Line): void {
    if (this.#isClosed || this.#lineByKey.get(line.key) !== line) return
    const nowMs = this.#host.clock.now()
    // An empty line stays for a moment, so that a call that returns finds the same pause.
    if (this.#first(line) === undefined) return line.alarm.set(nowMs + TURN_MS)
    if (nowMs >= line.renewMs) {
      line.renewMs = nowMs + PLACE_MS * RENEW_SHARE
      line.silent.clear()
      line.parent = undefined
    }
    if (line.parent === undefined) void this.#takePlace(line)
    const nextMs = line.parent === undefined ? this.#serve(line, nowMs) : line.renewMs
    invariant(nextMs > nowMs, 'a line with waiters has a place, or a later time for its next turn')
    line.alarm.set(Math.min(nextMs, line.renewMs))
  }

  async #takePlace(line: Line): Promise<void> {
    const { key, silent } = line
    const { paths, request, roster } = this.#host
    const parents = parentsOf(this.#host, this.#council.seatsFor(key), key)
    // The wait for a suspect could outlast a short lease. Among many only seats move, or load would send all to them.
    const skipsSuspects = roster.isFew || this.#council.isSeat
    for (const name of parents)
      if (paths.isDoubted(name) || (skipsSuspects && roster.view(name)?.status === 'suspect'))
        silent.add(name)
    const parent = parents.find((name) => !silent.has(name))
    if (parent === undefined) return
    invariant(parent !== this.#host.selfName, 'a line waits at another member')
    line.parent = parent
    const isTrusted = !roster.isFew && roster.view(parent)?.status === 'alive'
    const timeoutMs = isTrusted ? answerWaitMs(paths, ENTER_AMONG_MANY_MS) : ASK_MS
    const asking = request(parent, ENTER_REQUEST, { key, turnMs: this.ownTurnMs }, { timeoutMs })
    const answer = await paths.unlessDoubted(parent, asking).catch(() => undefined)
    if (answer?.text === 'true' || line.parent !== parent) return
    silent.add(parent)
    line.parent = undefined
    this.#update(line)
  }

  // ---- turns ------------------------------------------------------------------------------

  /** Gives a turn as the root, if one is due. Returns when to look again. */
  #serve(line: Line, nowMs: Millis): Millis {
    if (nowMs < line.nextTurnMs) return line.nextTurnMs
    // Without a reachable parent or a term, the root may have no seat. It then tries each second.
    if (this.#council.term === undefined) this.#council.doubt()
    const claim = this.#council.isSeat ? this.#claimOf(line.key) : undefined
    if (claim === undefined) {
      line.nextTurnMs = nowMs + this.#turnMs(line)
      void this.#passTurn(line).then((isUsed) => isUsed || this.keyChanged(line.key, 'ended'))
      return line.nextTurnMs
    }
    this.#onBlocked(claim)
    // Calls wait for the end of a short `ttlMs`, and then run the job themselves.
    if (!isFinished(claim) || claim.untilMs < nowMs + TURN_MS) return claim.untilMs
    this.#backOff(line)
    this.#wakeAll(line)
    return nowMs + TURN_MS
  }

  /** The deputy passes over a late member (deputy.ts). The root does so only where no deputy could, since two turns collide. */
  #turnMs(line: Line): Millis {
    const { paths } = this.#host
    const [, deputy] = this.#council.seatsFor(line.key)
    const fullMs = answerWaitMs(paths, TURN_MS)
    if (deputy === undefined || this.#first(line) !== deputy) return fullMs
    return Math.min(fullMs, 2 * paths.lateAfterMs(deputy) + line.deputyTurnMs)
  }

  #backOff(line: Line): void {
    line.nextTurnMs =
      this.#host.clock.now() + backOffMs(line.retries++, PAUSE_MS_MIN / 2, PAUSE_MS_MAX)
  }

  /** A turn uses up the place. Further waiters get a new one, behind those of other members. */
  async #takeTurn({ key, isForAll }: { key: string; isForAll: boolean }): Promise<boolean> {
    const line = this.#lineByKey.get(key)
    if (line === undefined) return false
    const standsIn = this.#host.roster.isFew && typeof this.#first(line) === 'string'
    if (typeof this.#first(line) === 'string')
      this.#host.logger.debug({ key }, 'passes the turn at a key on to a member that waits here')
    line.parent = undefined
    if (isForAll) this.#wakeAll(line)
    const passing = this.#passTurn(line)
    this.#update(line)
    // Among few, a member waits here only if it cannot reach the root, which then misses the end of its run.
    return (await passing) && !standsIn
  }

  /** Resolves with false if no call waits any more. */
  async #passTurn(line: Line): Promise<boolean> {
    for (let waiter = this.#first(line); waiter !== undefined; waiter = this.#first(line))
      if (await this.#wake(line, waiter, false)) return true
    return false
  }

  #wakeAll(line: Line): void {
    for (const waiter of [...line.untilMsByWaiter.keys()]) void this.#wake(line, waiter, true)
  }

  /** A member that does not answer still counts on its place, and its call may have woken. */
  async #wake({ key, untilMsByWaiter }: Line, waiter: Waiter, isForAll: boolean): Promise<boolean> {
    const untilMs = untilMsByWaiter.get(waiter) ?? 0
    untilMsByWaiter.delete(waiter)
    if (typeof waiter !== 'string') {
      waiter()
      return true
    }
    const { clock, request } = this.#host
    try {
      return (await request(waiter, TURN_REQUEST, { key, isForAll })).text === 'true'
    } catch {
      if (clock.now() < untilMs) this.#add(key, waiter, untilMs)
      return true
    }
  }
}

/** Throws if the text is no message of a line. */
function read(text: string) {
  const { key, isForAll, turnMs } = fieldsOf(JSON.parse(text))
  return {
    key: textOf(key, KEY_LENGTH_MAX),
    isForAll: isForAll === true,
    turnMs: typeof turnMs === 'number' ? Math.max(0, turnMs) : 0,
  }
}
