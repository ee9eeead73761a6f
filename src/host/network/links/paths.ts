// Judges whether this node can connect to a living member. Links report their dials here.
//
// A path works, is doubted once a dial is late, and is broken once dials have failed for
// `BROKEN_AFTER_MS`. This file repeats the dial until one works, so no caller waits for a trial.
// Invariant: only dials count, never a late answer. The system of a busy or paused member still accepts
// connections at once. A member that restarts refuses them, which delays nobody and so raises no doubt.
// Such a member is merely late, which `lateness.ts` judges.

import { TokenBucket } from '../../../core/base/token-bucket.ts'
import { answerWaitMs, type OwnLag, pauseMs } from '../../../core/base/waits.ts'
import type { Address, Millis, StreamId } from '../../../core/index.ts'
import type { Settle } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'
import type { Dialler, StreamInput } from '../../base/transport.ts'
import { acrossFamilies, notTaken, REASON_TEXT } from './errors.ts'
import { Lateness } from './lateness.ts'

export interface PathsParts {
  readonly clock: Clock
  readonly transport: Dialler
  readonly nextStream: () => StreamId
  /** The address of a living member, if a link to it is possible. */
  readonly addressOf: (name: string) => Address | undefined
  /** Whether one of this node and the member advertises IPv4, and the other IPv6. */
  readonly hasOtherFamily?: (name: string) => boolean
  /** Dials a member unless its link is connected or dials already. Returns whether it is connected. */
  readonly connect: (name: string) => boolean
  /** Resolves with whether the member answers a ping. */
  readonly ping: (name: string) => Promise<boolean>
  readonly patienceMs: () => Millis
  readonly graceMs: () => Millis
  /** Called after each failed dial to a doubted member. */
  readonly onDoubt: (name: string, error: Error) => void
}

/** Why dials to a member fail. */
export interface PathFault {
  readonly address: Address
  /** When the first of them began. */
  readonly sinceMs: Millis
  readonly reason: string
  /** The member answers pings, so it lives, and only TCP is broken. */
  readonly answersPings: boolean
}

interface Row extends PathFault {
  state: 'refused' | 'doubted' | 'broken'
  reason: string
  answersPings: boolean
  answeredMs: Millis
  retryAtMs: Millis
  pingAtMs: Millis
}

interface Dial {
  readonly name: string
  readonly sinceMs: Millis
  readonly lateMs: Millis
  /** It belongs to no link, and only tests the path. */
  readonly isCheck: boolean
  readonly onEnd: ((hasOpened: boolean) => void) | undefined
}

interface Waiter {
  readonly name: string
  readonly reject: (error: Error) => void
}

const BROKEN_AFTER_MS = 2000
/** A dial is late after this time. Further checks get twice as much, which is enough for any distance. */
const LATE_MS = 500
/** The pause between two trials is a quarter of the fault's age, within these limits. */
const RETRY_MS_MIN = 500
const RETRY_MS_MAX = 4000
const PING_EVERY_MS = 2000
/** An answered ping counts for this time, since single ones get lost. */
const ANSWER_KEPT_MS = 15_000
/** In an overload many connections are silent, and each dial makes two members busier. */
const SILENCE_CHECKS = { burst: 6, perSecond: 0.2 }

export class Paths implements OwnLag {
  readonly lateness: Lateness
  readonly #parts: PathsParts
  readonly #alarm: Deadline
  readonly #rowByName = new Map<string, Row>()
  readonly #dialByStream = new Map<StreamId, Dial>()
  readonly #waiters = new Set<Waiter>()
  readonly #listeners: ((name: string) => void)[] = []
  readonly #lateListenersByName = new Map<string, Set<() => void>>()
  readonly #silenceChecks = new TokenBucket(SILENCE_CHECKS.burst, SILENCE_CHECKS.perSecond)
  #isStopped = false

  constructor(parts: PathsParts) {
    this.#parts = parts
    this.lateness = new Lateness(parts.clock, (name) => this.#announceLate(name))
    // After a pause of this process, the answers to its dials are read first.
    this.#alarm = new Deadline(parts.clock, () => {
      const rangMs = parts.clock.now()
      this.#soon(() => this.#look(rangMs))
    })
  }

  // ---- verdicts ---------------------------------------------------------------------------

  /**
   * The further time that a busy node gives each answer in a large cluster, as its probes do. Each check,
   * ping and new dial would make all members busier, and so cause more of them.
   */
  get patienceMs(): Millis {
    return this.#parts.patienceMs()
  }

  /** The silence that this node's own lag explains; 0 unless it is behind. */
  get graceMs(): Millis {
    return this.#parts.graceMs()
  }

  /** Undefined unless the path to the member is broken. */
  faultOf(name: string): PathFault | undefined {
    const row = this.#rowByName.get(name)
    return row?.state === 'broken' ? row : undefined
  }

  /** Whether the last dial to some living member has failed. */
  get hasFaults(): boolean {
    return this.#rowByName.size > 0
  }

  /** The members to which the path is broken. */
  broken(): readonly string[] {
    return this.doubted().filter((name) => this.faultOf(name) !== undefined)
  }

  /** Whether a call that has a choice should avoid the member. That includes broken paths. */
  isDoubted(name: string): boolean {
    return (this.#rowByName.get(name)?.state ?? 'refused') !== 'refused'
  }

  /** The error of a call to a member to which no dial succeeds. */
  errorFor(name: string, detail = this.#rowByName.get(name)?.reason): Error {
    if (this.#parts.hasOtherFamily?.(name)) return acrossFamilies(name, detail)
    return notTaken('unreachable', name, detail)
  }

  /** How long the member's answer to a request of hearsay's own may take. */
  lateAfterMs(name: string): Millis {
    return this.lateness.afterMs(name)
  }

  /** Whether the member has left such a request unread for longer, or its path is doubted. */
  isLate(name: string): boolean {
    return this.lateness.has(name) || this.isDoubted(name)
  }

  /** Calls `listener` once when the member is late, but never at once. Returns a function that cancels this. */
  whenLate(name: string, listener: () => void): () => void {
    const byName = this.#lateListenersByName
    const listeners = byName.get(name) ?? new Set()
    byName.set(name, listeners.add(listener))
    if (this.isLate(name)) this.#soon(() => this.isLate(name) && this.#announceLate(name))
    return () => {
      listeners.delete(listener)
      if (listeners.size === 0 && byName.get(name) === listeners) byName.delete(name)
    }
  }

  /** The members that have been doubted for this time or longer. */
  doubted(forMs: Millis = 0): readonly string[] {
    const names: string[] = []
    for (const [name, { sinceMs }] of this.#rowByName)
      if (this.isDoubted(name) && this.#parts.clock.now() - sinceMs >= forMs) names.push(name)
    return names
  }

  /** Settles as `asking` does, but rejects as soon as the member is doubted. */
  unlessDoubted<T>(name: string, asking: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const settle = this.settleUnlessDoubted(name, { resolve, reject })
      asking.then(settle.resolve, settle.reject)
    })
  }

  /** The same without a promise: passes the first outcome on. */
  settleUnlessDoubted<T>(name: string, { resolve, reject }: Settle<T>): Settle<T> {
    const waiter = { name, reject }
    if (this.isDoubted(name)) reject(this.errorFor(name))
    else this.#waiters.add(waiter)
    return {
      resolve: (value) => void (this.#waiters.delete(waiter) && resolve(value)),
      reject: (error) => void (this.#waiters.delete(waiter) && reject(error)),
    }
  }

  /** Calls `listener` in a later event loop iteration when a path has broken, and when that has ended. */
  onChange(listener: (name: string) => void): void {
    this.#listeners.push(listener)
  }

  // ---- evidence ---------------------------------------------------------------------------

  /** Notes a dial of a link, to find out whether it is late. */
  dialled(stream: StreamId, name: string): void {
    this.#follow(stream, name, LATE_MS, false)
  }

  /** Opens a stream and closes it at once. Beside a silent connection, that tells a broken path from a busy member. */
  check(name: string, onEnd?: Dial['onEnd'], address = this.#parts.addressOf(name)): void {
    const { nextStream, transport } = this.#parts
    if (address === undefined) return onEnd?.(false)
    const stream = nextStream()
    this.#follow(stream, name, this.#rowByName.has(name) ? 2 * LATE_MS : LATE_MS, true, onEnd)
    transport.open(stream, address)
  }

  /** Checks the path of a silent connection. False if the rate limit forbids that, which applies only while no path is doubted. */
  checkSilent(name: string): boolean {
    const isAllowed =
      this.doubted().length > 0 || this.#silenceChecks.spend(this.#parts.clock.now())
    if (isAllowed) this.check(name)
    return isAllowed
  }

  /** Handles an input of the transport that belongs to no link; false unless it belongs to a check. */
  take(input: StreamInput): boolean {
    const name = this.endDial(input.stream, input.kind === 'opened')?.name
    if (name === undefined) return false
    if (input.kind === 'closed') this.failed(name, REASON_TEXT[input.reason])
    else this.clear(name)
    return true
  }

  /** Stops waiting for a dial. The member's system answers it, so its time is a round trip without blocks. */
  endDial(stream: StreamId, hasOpened = false): Dial | undefined {
    const dial = this.#dialByStream.get(stream)
    this.#dialByStream.delete(stream)
    const nowMs = this.#parts.clock.now()
    if (dial && hasOpened) this.lateness.roundTrips.note(dial.name, nowMs - dial.sinceMs, nowMs)
    if (dial?.isCheck) this.#parts.transport.close(stream)
    dial?.onEnd?.(hasOpened)
    return dial
  }

  /** Notes a dial that has failed. */
  failed(name: string, reason: string, sinceMs = this.#parts.clock.now()): void {
    const row = this.#rowByName.get(name) ?? this.#addRow(name, sinceMs)
    if (row === undefined) return
    const nowMs = this.#parts.clock.now()
    const ageMs = nowMs - row.sinceMs
    row.reason = reason
    row.retryAtMs = nowMs + pauseMs(this, Math.min(Math.max(RETRY_MS_MIN, ageMs / 4), RETRY_MS_MAX))
    this.#alarm.by(row.retryAtMs)
    if (row.state === 'broken' || ageMs >= pauseMs(this, BROKEN_AFTER_MS))
      this.#noteBroken(name, row)
    else if (reason === REASON_TEXT.timeout) row.state = 'doubted'
    if (row.state !== 'refused') this.#soon(() => this.#endWaits(name))
  }

  /** Forgets the failures, because bytes have arrived from the member, or it has gone. */
  clear(name: string): void {
    const row = this.#rowByName.get(name)
    if (row === undefined) return
    this.#rowByName.delete(name)
    if (row.state === 'broken') this.#announce(name)
  }

  /** Failures at one address say nothing about another. */
  memberChanged(name: string): void {
    if (this.#parts.addressOf(name) === undefined) this.lateness.roundTrips.forget(name)
    const address = this.#rowByName.get(name)?.address
    if (address && this.#parts.addressOf(name)?.equals(address) !== true) this.clear(name)
  }

  stop(): void {
    this.#isStopped = true
    this.#alarm.stop()
    for (const stream of this.#dialByStream.keys()) this.endDial(stream)
  }

  #addRow(name: string, sinceMs: Millis): Row | undefined {
    const address = this.#parts.addressOf(name)
    if (address === undefined) return undefined
    const times = { sinceMs, answeredMs: Number.NEGATIVE_INFINITY, retryAtMs: 0, pingAtMs: 0 }
    const row: Row = { address, state: 'refused', reason: '', answersPings: false, ...times }
    this.#rowByName.set(name, row)
    return row
  }

  #noteBroken(name: string, row: Row): void {
    const { clock, ping } = this.#parts
    if (row.state !== 'broken') this.#announce(name)
    row.state = 'broken'
    if (clock.now() < row.pingAtMs) return
    row.pingAtMs = clock.now() + PING_EVERY_MS
    this.#soon(async () => {
      if (await ping(name)) row.answeredMs = clock.now()
      row.answersPings = clock.now() - row.answeredMs < ANSWER_KEPT_MS
    })
  }

  #announce(name: string): void {
    for (const listener of this.#listeners) this.#soon(() => listener(name))
  }

  #announceLate(name: string): void {
    const listeners = this.#lateListenersByName.get(name)
    this.#lateListenersByName.delete(name)
    for (const listener of listeners ?? []) listener()
  }

  #endWaits(name: string): void {
    if (!this.isDoubted(name)) return
    const error = this.errorFor(name)
    for (const waiter of this.#waiters)
      if (waiter.name === name && this.#waiters.delete(waiter)) waiter.reject(error)
    this.#parts.onDoubt(name, error)
    this.#announceLate(name)
  }

  // ---- time -------------------------------------------------------------------------------

  #soon(run: () => void): void {
    this.#parts.clock.soon(() => this.#isStopped || run())
  }

  #follow(
    stream: StreamId,
    name: string,
    withinMs: Millis,
    isCheck: boolean,
    onEnd?: Dial['onEnd'],
  ): void {
    const sinceMs = this.#parts.clock.now()
    this.#dialByStream.set(stream, { name, sinceMs, lateMs: sinceMs + withinMs, isCheck, onEnd })
    this.#alarm.by(sinceMs + withinMs)
  }

  /** A dial that began after `rangMs` has had no chance yet, however long this iteration took. */
  #look(rangMs: Millis): void {
    const nowMs = this.#parts.clock.now()
    for (const [stream, { name, sinceMs, lateMs }] of this.#dialByStream) {
      const dueMs = answerWaitMs(this, lateMs)
      if (rangMs < dueMs) this.#alarm.by(Math.min(dueMs, nowMs + RETRY_MS_MAX))
      else if (this.endDial(stream)) this.failed(name, REASON_TEXT.timeout, sinceMs)
    }
    for (const [name, row] of this.#rowByName) {
      if (nowMs >= row.retryAtMs) {
        row.retryAtMs = nowMs + RETRY_MS_MAX
        if (this.#parts.connect(name)) this.check(name)
      }
      this.#alarm.by(row.retryAtMs)
    }
  }
}
