// One shard at this node: a group of keys, for one handler and one set of tags. The lease decides who serves it.
// Rendezvous hashing only says who should ask for that lease, and who should give it up.
//
//   state      begins when                                     requests                  next
//   idle       nothing is held                                 start the vote            asking
//   asking     a request has come, and this node should own    wait                      serving, or idle and all go on
//   serving    the lease is granted                            run                       draining
//   draining   another member should own, or the lease is lost wait, see `#nextPhase`    reporting, or serving again
//   reporting  the last handler has ended                      go on to the next owner   idle, when the listeners know
//
// Invariant: a handler begins only under a valid lease, and the lease is released only after the last handler has ended.
// Between two leases, the listeners of `owners-change` see that the keys are elsewhere.

import { backOffMs } from '../../../core/base/back-off.ts'
import { HearsayError } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import { wireName } from '../../messaging/messages/checks.ts'
import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'
import type { Providers } from '../../messaging/requests/providers.ts'
import type { Move, Tags } from '../../messaging/requests/routes.ts'
import { LEASE_MS, PAUSE_MS_MAX, PAUSE_MS_MIN } from '../hand-over/times.ts'
import { type Call, keyOf } from '../leases/caller/call.ts'
import { Lease } from '../leases/caller/lease.ts'
import type { Leases } from '../leases/caller/leases.ts'
import { Tenure } from './tenure.ts'

/** The phases of a drain double between these times. */
const PHASE_MS_MIN = 250
const PHASE_MS_MAX = 4000
/** From this length on, an open phase admits all requests. That is after 5.5 s, and so after a default leave. */
const OPEN_TO_ALL_MS = 2000
/** A holder that has just passed a request on has released the lease. So many votes may still find its claim. */
const VOTES_BESIDE_RELEASE = 4
const LOST =
  'this member has lost the lease of its shard keys; check the network, and look for blocks of over 15 s'

export interface ShardParts {
  readonly leases: Leases
  readonly providers: Providers
  /** Calls `then` when the application's listeners have seen that the keys of a group are elsewhere. */
  readonly reportAbsence: (group: number, then: () => void) => void
  /** True only if the time of no lease is over. */
  readonly areAllInTime: () => boolean
  readonly onHeld: (lease: Lease) => void
  readonly onUnused: (scope: string, group: number) => void
}

export class Shard {
  readonly #parts: ShardParts
  readonly #scope: string
  readonly #name: string
  readonly #tags: Tags
  readonly #group: number
  #state: 'idle' | 'asking' | 'serving' | 'draining' | 'reporting' | 'closed' = 'idle'
  #tenure: Tenure | undefined
  /** The requests that wait for the lease, in their order. */
  #waiting = new Set<KeyedCall>()
  /** For each key whose handler runs in turn now, the requests that wait for it. */
  #lineByKey: Map<number, Set<KeyedCall>> | undefined
  /** A member that ranks higher, but did not take the request. This node keeps the shard until that one wants it. */
  #excused: string | undefined
  /** Ends the present vote. */
  #asking: AbortController | undefined
  #drain: { readonly alarm: Alarm; phase: number; admits: 'none' | 'own' | 'all' } | undefined
  #hasDeparted = false

  constructor(parts: ShardParts, scope: string, { name, note, group }: KeyedCall) {
    this.#parts = parts
    this.#scope = scope
    this.#name = name
    this.#tags = note.tags
    this.#group = group
  }

  enter(call: KeyedCall): void {
    if (this.#hasDeparted) return call.turnAway(this.#moveTo(this.#owner()))
    if (this.#excused !== undefined && call.note.wantedBy === this.#excused) {
      this.#excused = undefined
      this.review()
    }
    this.#admit(call)
    if (this.#state === 'idle') void this.#ask()
  }

  /** Follows a change of the members. */
  review(): void {
    if (this.#state === 'asking' && this.#mayAllMove()) this.#asking?.abort()
    if (this.#tenure === undefined || this.#tenure.lease.loss !== undefined) return
    const owner = this.#owner()
    if (owner === this.#selfName) this.#excused = undefined
    const stays = this.#offers && (owner === this.#selfName || owner === this.#excused)
    if (!stays && this.#state === 'serving') this.#beginDrain()
    else if (stays && this.#state === 'draining' && !this.#tenure.isResigned) this.#serve()
  }

  /** Gives the lease up. The next request asks for a new one. */
  resign(): void {
    if (this.#tenure !== undefined) this.#tenure.isResigned = true
    if (this.#state === 'serving') this.#beginDrain()
  }

  get lease(): Lease | undefined {
    return this.#tenure?.lease
  }

  /** A handler outlasts the leave. The requests wait at the next owner from now on. */
  depart(): void {
    this.#hasDeparted = true
    this.#recall()
    this.#turnAway(() => this.#moveTo(this.#owner()))
  }

  close(error: Error): void {
    this.#state = 'closed'
    this.#asking?.abort()
    this.#drain?.alarm.clear()
    this.#tenure?.abort(error)
  }

  // ---- who should own ---------------------------------------------------------------------

  get #selfName(): string {
    return this.#parts.leases.host.selfName
  }

  get #offers(): boolean {
    return this.#parts.providers.isOffered(this.#name, this.#tags)
  }

  #owner(passed: readonly string[] = []): string | undefined {
    const { providers } = this.#parts
    const counts = (member: string) =>
      member === this.#selfName || !(passed.includes(member) || providers.isAvoided(member))
    return providers.owner(this.#name, this.#tags, this.#group, counts)
  }

  #moveTo(to: string | undefined): Move {
    return { why: this.#offers ? 'ranked' : 'declined', to }
  }

  /** Undefined if the request is a reason to ask for the lease. */
  #moveOf({ note, isOwn }: KeyedCall): Move | undefined {
    const owner = this.#owner(note.passed)
    const isLastResort = isOwn && this.#parts.providers.isLastResort(this.#name, this.#tags)
    const standsIn = note.detour === 'stand-in' && (this.#offers || isLastResort)
    return owner === this.#selfName || standsIn ? undefined : this.#moveTo(owner)
  }

  #mayAllMove(): boolean {
    for (const call of this.#waiting) if (this.#moveOf(call) === undefined) return false
    return true
  }

  // ---- taking the lease -------------------------------------------------------------------

  async #ask(): Promise<void> {
    const { leases } = this.#parts
    this.#state = 'asking'
    for (let votes = 0; !this.#mayAllMove(); votes++) {
      this.#asking = new AbortController()
      const { signal } = this.#asking
      const key = keyOf('request', `${this.#group} ${wireName(this.#scope)}`)
      const call: Call = { kind: 'request', name: this.#name, key, signal }
      const taken = await leases.acquire(call, LEASE_MS).catch(() => undefined)
      if (taken instanceof Lease) return this.#take(taken)
      if (this.#state !== 'asking') return
      const pauses = leases.pausesOf(call)
      if (pauses.ended !== undefined) for (const one of this.#takeWaiting()) one.fail(pauses.ended)
      else if (taken !== undefined && this.#serves(taken.holder, votes))
        this.#turnAway(() => ({ why: 'held', to: taken.holder }))
      else await pauses.pause(backOffMs(votes, PAUSE_MS_MIN, PAUSE_MS_MAX), call).catch(() => {})
      if (this.#state !== 'asking') return
    }
    this.#turnAway((call) => this.#moveOf(call) ?? this.#moveTo(undefined))
    this.#rest()
  }

  /** Whether the requests should go to the holder of the lease. Otherwise they wait here for its end. */
  #serves(holder: string, votes: number): boolean {
    const { roster } = this.#parts.leases.host
    if (holder === this.#selfName || roster.isGone(holder)) return false
    const hasPassed = [...this.#waiting].some(({ note }) => note.passed?.includes(holder))
    return !hasPassed || votes >= VOTES_BESIDE_RELEASE
  }

  #take(lease: Lease): void {
    if (this.#state === 'closed') return lease.release()
    // The process may have paused since the vote.
    if (lease.loss !== undefined || this.#mayAllMoveOn()) {
      lease.release()
      return void this.#ask()
    }
    const tenure = new Tenure(lease)
    const owner = this.#owner()
    this.#tenure = tenure
    this.#excused = owner === this.#selfName ? undefined : owner
    lease.onOver = (loss) => loss && this.#lose(tenure)
    this.#parts.onHeld(lease)
    this.#serve()
    this.review()
  }

  /** A lease without requests is worth keeping only at the owner. */
  #mayAllMoveOn(): boolean {
    return this.#owner() !== this.#selfName && this.#mayAllMove()
  }

  #rest(): void {
    this.#state = 'idle'
    if (this.#waiting.size > 0) void this.#ask()
    else if (!this.#lineByKey?.size) this.#parts.onUnused(this.#scope, this.#group)
  }

  // ---- serving ----------------------------------------------------------------------------

  #serve(): void {
    this.#state = 'serving'
    this.#endDrain()
    for (const call of this.#takeWaiting()) this.#admit(call)
  }

  /** The tenure under which a request may begin now. Reading the loss checks the time, which may begin a drain. */
  #tenureFor(call: KeyedCall): Tenure | undefined {
    const tenure = this.#tenure
    if (this.#state === 'serving' && this.#parts.areAllInTime()) return tenure
    if (tenure === undefined || tenure.lease.loss !== undefined) return undefined
    if (this.#state !== 'draining') return this.#state === 'serving' ? tenure : undefined
    const admits = this.#drain?.admits
    return admits === 'all' || (admits === 'own' && call.isOwn) ? tenure : undefined
  }

  #admit(call: KeyedCall): void {
    const tenure = this.#tenureFor(call)
    const queue = tenure === undefined ? this.#waiting : this.#lineOf(call)
    if (queue === undefined) this.#run(call, tenure as Tenure)
    else if (call.wait(() => this.#forget(call))) queue.add(call)
  }

  #lineOf(call: KeyedCall): Set<KeyedCall> | undefined {
    return this.#lineByKey?.get(call.keyId)
  }

  #forget(call: KeyedCall): void {
    this.#waiting.delete(call)
    this.#lineOf(call)?.delete(call)
  }

  #run(call: KeyedCall, tenure: Tenure): void {
    const hasLine = this.#lineOf(call) !== undefined
    const inTurn = call.inTurn || hasLine
    if (inTurn && !hasLine)
      this.#lineByKey = (this.#lineByKey ?? new Map()).set(call.keyId, new Set())
    tenure.runs++
    void (call.begin(tenure.ownership) ?? Promise.resolve()).then(() => {
      tenure.runs--
      if (inTurn) this.#nextTurn(call.keyId)
      if (tenure.runs > 0) return
      if (tenure !== this.#tenure || this.#state === 'closed') tenure.lease.release()
      else if (this.#state === 'draining') this.#finish(tenure)
    })
  }

  #nextTurn(keyId: number): void {
    const line = this.#lineByKey?.get(keyId)
    const [next] = line ?? []
    const tenure = next && this.#tenureFor(next)
    if (next !== undefined && tenure !== undefined) {
      line?.delete(next)
      return this.#run(next, tenure)
    }
    this.#lineByKey?.delete(keyId)
    if (this.#state === 'idle') this.#rest()
  }

  #takeWaiting(): ReadonlySet<KeyedCall> {
    const calls = this.#waiting
    this.#waiting = new Set()
    return calls
  }

  #turnAway(moveOf: (call: KeyedCall) => Move): void {
    for (const call of this.#takeWaiting()) call.turnAway(moveOf(call))
  }

  // ---- giving the lease up ----------------------------------------------------------------

  #lose(tenure: Tenure): void {
    const { host } = this.#parts.leases
    warnEachMinute(host, { handler: this.#name }, LOST, this.#name)
    this.#beginDrain()
    tenure.abort(this.#lossError())
  }

  #lossError(): Error {
    return new HearsayError('HEARSAY_TIMEOUT', `request ${this.#name}: ${LOST}`, { reason: 'lost' })
  }

  #beginDrain(): void {
    const tenure = this.#tenure
    if (tenure === undefined || this.#state === 'closed') return
    const { clock } = this.#parts.leases.host
    this.#state = 'draining'
    this.#endDrain()
    this.#recall()
    if (tenure.runs === 0) return this.#finish(tenure)
    this.#drain = { alarm: clock.alarm(() => this.#nextPhase(tenure)), phase: -1, admits: 'none' }
    this.#nextPhase(tenure)
  }

  /**
   * A running handler may await a request that waits here, or never end. So closed phases alternate with open ones, in
   * which this node serves its own requests, and later all. The drain ends in any phase, as soon as no handler runs.
   */
  #nextPhase(tenure: Tenure): void {
    const drain = this.#drain
    if (drain === undefined) return
    const phaseMs = backOffMs(++drain.phase >> 1, PHASE_MS_MIN, PHASE_MS_MAX)
    const open = phaseMs >= OPEN_TO_ALL_MS ? 'all' : 'own'
    drain.admits = drain.phase % 2 === 0 ? 'none' : open
    drain.alarm.set(this.#parts.leases.host.clock.now() + phaseMs)
    if (drain.admits === 'none') this.#recall()
    else if (drain.admits === 'all' && tenure.lease.loss !== undefined) this.#finish(tenure)
    else for (const call of this.#takeWaiting()) this.#admit(call)
  }

  #endDrain(): void {
    this.#drain?.alarm.clear()
    this.#drain = undefined
  }

  /** Lets the requests that wait for their turn wait for the lease again. */
  #recall(): void {
    const calls = [...this.#waiting]
    for (const line of this.#lineByKey?.values() ?? []) {
      for (const call of line) calls.push(call)
      line.clear()
    }
    this.#waiting = new Set(calls.sort((one, other) => one.order - other.order))
  }

  #finish(tenure: Tenure): void {
    const { lease, runs } = tenure
    const owner = this.#owner()
    const isLost = lease.loss !== undefined
    if (tenure !== this.#tenure) return
    this.#state = 'reporting'
    this.#tenure = undefined
    this.#endDrain()
    this.#recall()
    this.#parts.reportAbsence(this.#group, () => this.#state === 'reporting' && this.#rest())
    const moved = `request ${this.#name}: this member has handed the key over`
    tenure.abort(isLost ? this.#lossError() : new Error(moved))
    if (runs === 0) lease.release()
    if (owner !== this.#selfName) this.#turnAway(() => this.#moveTo(owner))
  }
}
