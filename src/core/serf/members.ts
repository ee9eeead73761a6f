// Serf's view of the members (its `serf.go`). From arrivals, departures and intents it decides
// which members are leaving, left or failed, and since which Lamport time. Judges only; intents.ts
// acts.

import { BoundedMap } from '../base/bounded-map.ts'
import type { Millis } from '../contract/io.ts'
import { LamportClock } from '../events/log/lamport.ts'

export type SerfStatus = 'alive' | 'leaving' | 'left' | 'failed'

/**
 * The message that a member joined or is leaving. Another member may say that a failed one left.
 */
export interface Intent {
  readonly kind: 'join' | 'leave'
  readonly ltime: bigint
  readonly node: string
}

/**
 * The verdict about an intent. `old`: known already, not passed on. `new`: passed on. `left`:
 * passed on, and a failed member counts as left from now on. `denied`: a leave that we never sent.
 */
export type IntentVerdict = 'old' | 'new' | 'left' | 'denied'

interface Row {
  status: SerfStatus
  /** Time of the last intent about it. */
  ltime: bigint
}

/**
 * Limits for intents about names that are no members yet: their number, and how long they are kept.
 */
const EARLY_MAX = 4096
const EARLY_MS = 300_000

export class SerfMembers {
  /** Orders intents. */
  readonly clock = new LamportClock()
  readonly #self: string
  readonly #rowByName = new Map<string, Row>()
  readonly #earlyByName = new BoundedMap<string, Intent & { readonly atMs: Millis }>(EARLY_MAX)
  #isLeaving = false
  /** Time of the last join intent that we sent. */
  #saidLtime = 0n

  constructor(self: string) {
    this.#self = self
  }

  // ---- memberlist's news --------------------------------------------------------------

  /** Records that a member joined or returned. Returns an earlier leave intent that now counts against it. */
  arrived(name: string, now: Millis): Intent | undefined {
    const known = this.#rowByName.get(name)
    if (known !== undefined) {
      known.status = 'alive'
      return undefined
    }
    const early = this.#earlyByName.get(name)
    const counts = early !== undefined && now - early.atMs <= EARLY_MS
    const status = counts && early.kind === 'leave' ? 'leaving' : 'alive'
    this.#rowByName.set(name, { status, ltime: counts ? early.ltime : 0n })
    return status === 'leaving' ? early : undefined
  }

  /** Records that a member is gone: it left if it announced that before, else it failed. */
  departed(name: string): void {
    const row = this.#rowByName.get(name)
    if (row?.status === 'leaving') row.status = 'left'
    else if (row?.status === 'alive') row.status = 'failed'
  }

  /** Removes a member, and remembers for a while which intents about it are old. */
  forget(name: string, now: Millis): void {
    const row = this.#rowByName.get(name)
    if (row === undefined) return
    this.#rowByName.delete(name)
    this.#keepEarly({ kind: 'join', ltime: row.ltime, node: name }, now)
  }

  // ---- intents ------------------------------------------------------------------------

  /** Our own join, at the present time. */
  join(): Intent {
    const intent = { kind: 'join', ltime: this.clock.take(), node: this.#self } as const
    this.#saidLtime = intent.ltime
    this.takeIntent(intent, 0)
    return intent
  }

  /** Our own leave, at the present time. From then on, leave intents about us are not denied. */
  leave(): Intent {
    this.#isLeaving = true
    const intent = { kind: 'leave', ltime: this.clock.take(), node: this.#self } as const
    this.takeIntent(intent, 0)
    return intent
  }

  /** Judges an intent, and moves the clock past it. */
  takeIntent(intent: Intent, now: Millis): IntentVerdict {
    const { kind, ltime, node } = intent
    this.clock.witness(ltime)
    const row = this.#rowByName.get(node)
    if (row === undefined) return this.#takeEarlyIntent(intent, now)
    if (ltime <= row.ltime) return 'old'
    if (kind === 'leave' && node === this.#self && !this.#isLeaving) return 'denied'
    row.ltime = ltime
    if (kind === 'join') {
      if (row.status === 'leaving') row.status = 'alive'
      return 'new'
    }
    if (row.status === 'alive') row.status = 'leaving'
    if (row.status !== 'failed') return 'new'
    row.status = 'left'
    return 'left'
  }

  /** Keeps an intent about a name that is no member, in case it becomes one. */
  #takeEarlyIntent(intent: Intent, now: Millis): IntentVerdict {
    const before = this.#earlyByName.get(intent.node)
    const counts = before !== undefined && now - before.atMs <= EARLY_MS
    if (counts && intent.ltime <= before.ltime) return 'old'
    this.#keepEarly(intent, now)
    return 'new'
  }

  #keepEarly(intent: Intent, now: Millis): void {
    this.#earlyByName.setNewest(intent.node, { ...intent, atMs: now })
  }

  /** Whether an intent about us is later than the last join intent that we sent. */
  isOutdone(ltime: bigint): boolean {
    return !this.#isLeaving && ltime > this.#saidLtime
  }

  // ---- reads ---------------------------------------------------------------------------

  statusOf(name: string): SerfStatus | undefined {
    return this.#rowByName.get(name)?.status
  }

  /** The time of the last intent about each member. */
  ltimes(): ReadonlyMap<string, bigint> {
    return new Map([...this.#rowByName].map(([name, { ltime }]) => [name, ltime]))
  }

  /** Members that left and are not removed yet. */
  left(): readonly string[] {
    const rows = [...this.#rowByName]
    return rows.filter(([, { status }]) => status === 'left').map(([name]) => name)
  }
}
