// The holder's side of shares: passes hits that are far from their limit without the answer of their owner.
// recalls.ts has the owner's side, and the reason why the limit stays exact.
//
// A hit is *covered* if the hits of its key that the owner has not confirmed fit into the share. It gets the owner's
// answer if that comes in time, and else an estimate. A hit that is reported later gets an estimate at once.
// Invariant: a grant holds only for the process that gave it, and only until this process blocks for so long that
// it may have missed a recall.

import type { Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { NEVER } from '../../base/deadline.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Change, Count } from './count-table.ts'
import type { KeptCounts } from './kept-counts.ts'
import type { KnownCounts } from './known-counts.ts'
import {
  GRANT_REQUEST,
  isNear,
  RECALL_KEYS_MAX,
  RECALL_REQUEST,
  SHARED_LIMIT_MIN,
  shareOf,
} from './recalls.ts'

const REPORT_MS = 100
const GRANT_MS = 10_000
/** The pause after a refused or revoked grant. */
const RETRY_MS = 1000
/** Further keys wait for their owners, so that a loop cannot pile up hits. */
const OPEN_KEYS_MAX = 20_000
const CLOSED_KEYS_MAX = 50_000

export interface SharesParts {
  readonly host: CoordinationHost
  readonly kept: KeptCounts
  readonly known: KnownCounts
  /** Takes a change to its owner. `onDetour` is called if that may forward it to a silent member. */
  readonly send: (change: Change, onDetour?: () => void) => Promise<Count>
  /** Called for hits that have passed, and that no owner has taken. */
  readonly onLost: (hits: number) => void
}

interface Grant {
  /** The process of the owner. */
  readonly keeper: object
  readonly askedMs: Millis
  part: number
  /** When to ask again. */
  retryMs: Millis
}

/** The covered hits of one key that are not confirmed. */
interface Open {
  hits: number
  messages: number
  /** Those that are not sent yet. */
  unsent: Change | undefined
  readonly onConfirmed: (() => void)[]
}

type OnEnd = (count?: Count, error?: unknown) => void

export class Shares {
  readonly #parts: SharesParts
  readonly #grantByOwner = new Map<string, Grant>()
  readonly #openByKey = new Map<string, Open>()
  readonly #closed = new ExpiringRows<{ readonly untilMs: Millis }>(CLOSED_KEYS_MAX)
  readonly #report: Alarm
  #isReportPlanned = false
  #owners: object | undefined
  /** All keys are closed until then: the table had no room for one, or this node stops. */
  #closedUntilMs = 0

  constructor(parts: SharesParts) {
    this.#parts = parts
    this.#report = parts.host.clock.alarm(() => this.#reportAll())
    parts.host.onRequest(RECALL_REQUEST, ({ from, text }) => this.#recall(from, JSON.parse(text)))
  }

  get isIdle(): boolean {
    return this.#openByKey.size === 0
  }

  /** Undefined unless the change is covered. */
  take(change: Change, reportsLater: boolean): Count | Promise<Count> | undefined {
    const { host, kept, known } = this.#parts
    const { key, hits, limit = 0, windowMs } = change
    if (limit < SHARED_LIMIT_MIN && this.isIdle) return undefined
    const open = this.#openByKey.get(key)
    const owner = kept.ownerOf(key)
    const last = known.get(key)
    const openHits = (open?.hits ?? 0) + hits
    const share = isNear(last?.hits ?? 0, limit) ? 0 : this.#shareFor(change, owner)
    if (share === 0 || openHits > share) return void this.#sendUnsent(open)
    const estimate = {
      hits: (last?.hits ?? 0) + openHits,
      leftMs: last?.leftMs ?? (windowMs || -1),
    }
    if (reportsLater && hits === 0) return estimate
    const mine = open ?? this.#begin(key)
    mine.hits = openHits
    // The first hit begins the window, the last ones belong to it, and half a share must be free again in time.
    const lasts = last !== undefined && (last.leftMs === -1 || last.leftMs > 2 * REPORT_MS)
    if (reportsLater) {
      mine.unsent = { ...change, hits: hits + (mine.unsent?.hits ?? 0) }
      if (lasts && 2 * mine.unsent.hits <= share) this.#planReport()
      else this.#sendUnsent(mine)
      return estimate
    }
    return new Promise((resolve, reject) => {
      let hasPassed = false
      const pass = () => {
        hasPassed = true
        resolve(estimate)
      }
      const stop = host.paths.whenLate(owner, pass)
      const onEnd: OnEnd = (count, error) => {
        stop()
        if (count !== undefined) resolve(count)
        else if (hasPassed) this.#parts.onLost(hits)
        else reject(error)
      }
      this.#send(mine, change, onEnd, pass)
    })
  }

  /** How many hits of this key may be open. */
  #shareFor({ key, how, hits, isSigned, limit = 0, over }: Change, owner: string): number {
    // A window that each hit extends would outlast its recall.
    if (how !== 'add' || hits < 0 || over || limit < SHARED_LIMIT_MIN) return 0
    const now = this.#parts.host.clock.now()
    if (now < this.#closedUntilMs || this.#closed.get(key, now) !== undefined) return 0
    // After a full stop, no owner has recalled the key.
    if (this.#parts.kept.lasting.mayHave(key)) return 0
    if (this.#openByKey.size >= OPEN_KEYS_MAX || (hits === 0 && isSigned)) return 0
    return shareOf(limit, this.#partFrom(owner, now))
  }

  // ---- reports ----------------------------------------------------------------------------

  #reportAll(): void {
    if (!this.#isReportPlanned) return
    this.#isReportPlanned = false
    this.#report.clear()
    for (const open of this.#openByKey.values()) this.#sendUnsent(open)
  }

  /** From now on each hit waits for its owner. */
  stop(): void {
    this.#closedUntilMs = NEVER
    this.#reportAll()
  }

  #begin(key: string): Open {
    const open = { hits: 0, messages: 0, unsent: undefined, onConfirmed: [] }
    this.#openByKey.set(key, open)
    return open
  }

  #planReport(): void {
    if (this.#isReportPlanned) return
    this.#isReportPlanned = true
    this.#report.set(this.#parts.host.clock.now() + REPORT_MS)
  }

  #sendUnsent(open: Open | undefined): void {
    const change = open?.unsent
    if (open === undefined || change === undefined) return
    open.unsent = undefined
    this.#send(open, change, (count) => count ?? this.#parts.onLost(change.hits))
  }

  #send(open: Open, change: Change, onEnd: OnEnd, onDetour?: () => void): void {
    const end: OnEnd = (count, error) => {
      open.hits -= change.hits
      if (--open.messages === 0 && open.unsent === undefined) {
        this.#openByKey.delete(change.key)
        for (const resolve of open.onConfirmed) resolve()
      }
      onEnd(count, error)
    }
    open.messages++
    this.#parts
      .send({ isCovered: true, ...change }, onDetour)
      .then(end, (error) => end(undefined, error))
  }

  // ---- grants and recalls -----------------------------------------------------------------

  /** Among few members, this node asks each owner ahead, since it may be blocked when the first hit comes. */
  followOwners(): void {
    const { host, kept } = this.#parts
    const { keeperByName } = kept.handOver.placement
    // Hits that have passed under the share of a former owner must reach the new one before it nears the limit.
    if (this.#owners !== keeperByName) this.#reportAll()
    this.#owners = keeperByName
    for (const owner of this.#grantByOwner.keys())
      if (!keeperByName.has(owner)) this.#grantByOwner.delete(owner)
    if (!host.roster.isFew || this.#closedUntilMs === NEVER) return
    for (const owner of keeperByName.keys())
      if (kept.handOver.membership.keeperOf(owner)?.state === 'keeps')
        this.#partFrom(owner, host.clock.now())
  }

  /** The part of each limit that an owner has granted. Asks for it if there is none. */
  #partFrom(owner: string, now: Millis): number {
    const { host, kept } = this.#parts
    const keeper = kept.handOver.membership.keeperOf(owner)
    if (owner === host.selfName || keeper?.processId === undefined) return 0
    const known = this.#grantByOwner.get(owner)
    const holds = known?.keeper === keeper && known.askedMs >= kept.lastWakeMs(now)
    if (holds && now < known.retryMs) return known.part
    // A member that is behind loses its grants in each long turn, and the questions would keep it behind.
    if (host.paths.graceMs > 0) return 0
    const grant = { keeper, askedMs: now, part: 0, retryMs: NEVER }
    this.#grantByOwner.set(owner, grant)
    void this.#ask(owner, grant)
    return 0
  }

  async #ask(owner: string, grant: Grant): Promise<void> {
    try {
      const { text } = await this.#parts.host.request(owner, GRANT_REQUEST, '', {
        timeoutMs: GRANT_MS,
      })
      grant.part = numberOf(Number(text), 0, 1 / SHARED_LIMIT_MIN)
    } catch {
      // Without a share, hits wait for their owner.
    }
    grant.retryMs = grant.part > 0 ? NEVER : this.#parts.host.clock.now() + RETRY_MS
  }

  /** Closes keys, and answers when their hits have been counted. */
  async #recall(from: string, message: unknown): Promise<string> {
    const { keys, isRevoked } = fieldsOf(message)
    const now = this.#parts.host.clock.now()
    const grant = this.#grantByOwner.get(from)
    if (isRevoked === true && grant !== undefined)
      this.#grantByOwner.set(from, { ...grant, part: 0, retryMs: now + RETRY_MS })
    const confirmations: Promise<void>[] = []
    for (const entry of listOf(keys, RECALL_KEYS_MAX)) {
      const [key, leftMs] = listOf(entry, 2)
      this.#close(textOf(key), leftMs === -1 ? NEVER : now + numberOf(leftMs), now)
      const open = this.#openByKey.get(textOf(key))
      if (open) confirmations.push(new Promise((resolve) => open.onConfirmed.push(resolve)))
      this.#sendUnsent(open)
    }
    await Promise.all(confirmations)
    return ''
  }

  #close(key: string, untilMs: Millis, now: Millis): void {
    if (untilMs <= (this.#closed.get(key, now)?.untilMs ?? 0)) return
    if (this.#closed.set(key, { untilMs }, now)) return
    this.#closedUntilMs = Math.max(this.#closedUntilMs, untilMs)
  }
}
