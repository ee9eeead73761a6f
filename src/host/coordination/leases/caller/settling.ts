// Decides when a node that has just started may ask for keys.
//
// Members that start together know different parts of the cluster, and a restarted seed may not have
// been found yet. Two runs could then win among different voters. A node is starting until that time has
// passed. It need not wait if it has run alone, or if such a member or one past its start vouches for it
// by naming its voters. "New" and "settled" mean something else: whether the keys have moved (panels.ts).

import { backOffMs } from '../../../../core/base/back-off.ts'
import type { Millis } from '../../../../core/index.ts'
import type { Waiting } from '../../../api/waiting-api.ts'
import { type Settle, type WaitGroup, wait } from '../../../base/async/waiting.ts'
import type { Alarm } from '../../../base/clock.ts'
import { listOf, textOf } from '../../../base/fields.ts'
import { FEW } from '../../hand-over/roster.ts'
import type { TableHost } from '../../hand-over/table.ts'
import { PROGRESS_MS, SETTLE_MS } from '../../hand-over/times.ts'
import { HOLD_MS } from '../../ownership/ownership.ts'
import { SIZE_MAX } from '../protocol/claim-messages.ts'
import { NEAREST } from '../protocol/rule.ts'

const REQUEST = 'hearsay:once-voters'

export interface SettlingParts {
  readonly host: TableHost
  /** Whether a running cluster may be searching for this node. */
  readonly mayBeSought: () => boolean
}

export class Settling {
  readonly #parts: SettlingParts
  readonly #alarm: Alarm
  readonly #waiters = new Set<Settle<void>>()
  #readyMs = Number.POSITIVE_INFINITY
  #hasAskedAlone = false
  /** The last answer that vouched for this node. Gossip may still have to bring some of its voters. */
  #named: readonly string[] | undefined
  /** The number of those voters, once this node knows them all. */
  #vouchedSize: number | undefined
  #questions = 0
  #nextQuestionMs = 0

  constructor(parts: SettlingParts) {
    this.#parts = parts
    this.#alarm = parts.host.clock.alarm(() => this.#check())
    parts.host.onRequest(REQUEST, () => this.#answer())
  }

  /** Notes when this node becomes ready, to know later whether it has run alone. */
  start(): void {
    const { clock, ready } = this.#parts.host
    const note = () => {
      this.#readyMs = clock.now()
    }
    ready({}).then(note, () => {})
  }

  /** Resolves when this node may ask for keys; undefined if it may already. Call it once the node is ready. */
  wait({ signal }: Waiting, pauses: WaitGroup): Promise<void> | undefined {
    if (this.#admit()) return undefined
    const begin = (settle: Settle<void>) => {
      if (this.#waiters.add(settle).size === 1) this.#check()
      return () => {
        this.#waiters.delete(settle)
        if (this.#waiters.size === 0) this.#alarm.clear()
      }
    }
    return wait({ clock: this.#parts.host.clock, waiting: { signal }, group: pauses, begin })
  }

  /** Whether this node may not know all members yet, or they may not know it. */
  get isStarting(): boolean {
    const { host, mayBeSought } = this.#parts
    return mayBeSought() || host.clock.now() < host.roster.metMs + SETTLE_MS
  }

  get hasRunAlone(): boolean {
    const { host, mayBeSought } = this.#parts
    const { metMs } = host.roster
    const aloneUntilMs = Number.isFinite(metMs) ? metMs : host.clock.now()
    return this.#hasAskedAlone || (aloneUntilMs >= this.#readyMs + SETTLE_MS && !mayBeSought())
  }

  /** The number of voters before the present joins; undefined if it is unknown. */
  get #size(): number | undefined {
    return this.#vouchedSize ?? (this.hasRunAlone ? 1 : undefined)
  }

  /** Returns whether this node may ask for keys now. */
  #admit(): boolean {
    const { roster } = this.#parts.host
    if (!this.isStarting) {
      this.#hasAskedAlone ||= !Number.isFinite(roster.metMs)
      return true
    }
    if (this.#named?.every((name) => roster.view(name) !== undefined)) {
      this.#vouchedSize = this.#named.length
      this.#named = undefined
    }
    // While few members become many, the earlier voters may lie beyond the horizon of a vote.
    return this.#size !== undefined && (roster.isFew || this.#size > FEW)
  }

  #check(): void {
    const { clock } = this.#parts.host
    if (this.#admit()) {
      for (const waiter of this.#waiters) waiter.resolve()
    } else if (this.#waiters.size > 0) {
      this.#alarm.set(clock.now() + PROGRESS_MS)
      if (clock.now() >= this.#nextQuestionMs) this.#askMembers(clock.now())
    }
  }

  #askMembers(nowMs: Millis): void {
    const { roster, selfName } = this.#parts.host
    const members = roster.nearest(selfName, roster.isFew ? FEW : NEAREST + 1)
    const others = members.filter((name) => name !== selfName)
    if (others.length === 0) return
    this.#nextQuestionMs = nowMs + backOffMs(this.#questions++, 5 * PROGRESS_MS, SETTLE_MS)
    // A member that is still starting names no voters.
    for (const member of others) this.#ask(member).catch(() => {})
  }

  async #ask(member: string): Promise<void> {
    const { text } = await this.#parts.host.request(member, REQUEST, '', { timeoutMs: SETTLE_MS })
    const voters = listOf(JSON.parse(text), SIZE_MAX).map((name) => textOf(name))
    if (voters.length === 0 || this.#waiters.size === 0) return
    this.#named = voters
    this.#check()
  }

  /** Leaves out members that have just joined, as its own runs do. */
  #answer(): readonly string[] {
    const { roster } = this.#parts.host
    const isPastStart = Number.isFinite(roster.metMs) && !this.isStarting
    if (!isPastStart && !this.hasRunAlone) return []
    return [...roster.names].filter((name) => !roster.hasJoinedWithin(name, HOLD_MS))
  }
}
