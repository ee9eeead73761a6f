// Knows whether counts may still be on their way to this node, and asks the members that may have them.
//
// To *meet* a member is to exchange statuses with it. If this node expects rows from it, the member answers once it has
// no rows left to move. Its placement includes this node by then, so it counts no further hit for a key of this node.
// Invariant: while rows are expected, only a *current* row answers a hit. A row is current at the member that has
// last counted in it, until it is handed to a new owner or the epoch ends. A copy is not, since it may lag.
//
//   this node                                        expects rows from
//   becomes an owner, or wakes from a block          all members; among many, the owners if those are few, or else nobody for 2 s
//   learns that a keeper leaves                      that member
//   learns that a member has passed it over          that member

import { pauseMs } from '../../../core/base/waits.ts'
import type { Millis } from '../../../core/index.ts'
import { SteppedWait } from '../../base/async/stepped-wait.ts'
import { Deadline } from '../../base/deadline.ts'
import type { CoordinationHost } from '../base/host.ts'
import { GOSSIP_MS, PAUSE_MS_MAX, SETTLE_MS } from '../base/times.ts'
import type { Body, Courier } from './courier.ts'
import type { Keepers } from './keepers.ts'
import { REPLICAS } from './placement.ts'

const STEP_MS = 100

export interface ArrivalsParts {
  readonly host: CoordinationHost
  readonly keepers: Keepers
  readonly courier: Courier
  /** Takes what an answer says about other members. */
  readonly onNews: (from: string, answer: Body) => void
  /** Called after each meeting. `isWhole`: the member has placed all its rows. */
  readonly onMet: (name: string, isWhole: boolean) => void
}

export class Arrivals {
  /** Rises whenever other members may have counted in place of this node. */
  epoch = 1
  readonly #parts: ArrivalsParts
  readonly #expected = new Set<string>()
  /** True if something has happened since the open question was sent, so that its answer is not enough. */
  readonly #asksAgainByName = new Map<string, boolean>()
  /** Runs while the news of this owner spreads among many members. Its steps leave out the time in which it loads code. */
  readonly #announcing: SteppedWait
  readonly #poll: Deadline
  #end: PromiseWithResolvers<void> | undefined
  #hasJoined = false
  #isClosed = false
  #newUntilMs: Millis = 0

  constructor(parts: ArrivalsParts) {
    const { clock } = parts.host
    this.#parts = parts
    this.#announcing = new SteppedWait(clock, { stepMs: STEP_MS, onStep: () => this.#check() })
    this.#poll = new Deadline(clock, () => this.#askPassedOver())
  }

  get hasJoined(): boolean {
    return this.#hasJoined
  }

  /** Whether any member that this node learns of may have rows for it. */
  get isNew(): boolean {
    return this.#announcing.isRunning || this.#parts.host.clock.now() < this.#newUntilMs
  }

  get isAsking(): boolean {
    return this.#asksAgainByName.size > 0
  }

  expects(name: string): boolean {
    return this.#expected.has(name)
  }

  /** Resolves when the expected rows have arrived. Undefined if none are expected. */
  wait(): Promise<void> | undefined {
    if (!this.#isExpecting) return undefined
    this.#announcing.hurry()
    this.#end ??= Promise.withResolvers()
    return this.#end.promise
  }

  /** Call it when this node has joined, and after each change of its role. */
  announce(): void {
    const { host, keepers } = this.#parts
    const { role } = keepers.self
    this.#hasJoined = true
    if (role !== 'none') this.#newUntilMs = host.clock.now() + GOSSIP_MS
    if (role === 'owner' && !host.roster.isFew && keepers.fewOwners().length < REPLICAS)
      this.#announcing.begin(SETTLE_MS)
    this.meetAll(role !== 'none')
    this.#check()
  }

  meetAll(expectsRows: boolean): void {
    const { host, keepers } = this.#parts
    const others = host.roster.isFew ? host.roster.names : keepers.fewOwners()
    for (const name of new Set([...others, ...keepers.acquaintances()]))
      if (host.roster.names.has(name)) void this.meet(name, expectsRows)
  }

  async meet(name: string, expectsRows: boolean): Promise<void> {
    const { courier, host, keepers, onMet, onNews } = this.#parts
    const asksAgain = this.#asksAgainByName
    if (host.roster.isSelf(name) || this.#isClosed) return
    if (expectsRows && !keepers.passedOver.has(name)) this.#expected.add(name)
    if (asksAgain.has(name)) return void asksAgain.set(name, true)
    const read = (answer: Body) => {
      onNews(name, answer)
      return answer.isSending === true
    }
    let isSending: boolean | undefined
    do {
      asksAgain.set(name, false)
      isSending = await courier.ask(name, 'meet', { awaitsRows: this.expects(name) }, read)
    } while (isSending !== undefined && (asksAgain.get(name) || (isSending && this.expects(name))))
    asksAgain.delete(name)
    if (this.#expected.delete(name)) onMet(name, isSending === false)
    this.#check()
  }

  /** Meets a member unless a question to it is open. */
  meetOnce(name: string, expectsRows: boolean): void {
    if (expectsRows && !this.#parts.keepers.passedOver.has(name)) this.#expected.add(name)
    if (!this.#asksAgainByName.has(name)) void this.meet(name, expectsRows)
  }

  /** Nothing else would show that a member which was passed over answers again. */
  planPoll(): void {
    const { clock, paths } = this.#parts.host
    this.#poll.by(clock.now() + pauseMs(paths, PAUSE_MS_MAX))
  }

  /** Asks a member that was passed over, and goes on until it answers or has gone. */
  pollNow(name: string): void {
    this.planPoll()
    this.meetOnce(name, false)
  }

  close(): void {
    this.#isClosed = true
    this.#poll.stop()
    this.#announcing.stop()
    this.#check()
  }

  get #isExpecting(): boolean {
    if (this.#isClosed) return false
    return !this.#hasJoined || this.#announcing.isRunning || this.#expected.size > 0
  }

  #check(): void {
    if (this.#isExpecting) return
    this.#end?.resolve()
    this.#end = undefined
  }

  #askPassedOver(): void {
    const { host, keepers } = this.#parts
    for (const name of [...keepers.passedOver]) if (!host.roster.isGone(name)) this.pollNow(name)
  }
}
