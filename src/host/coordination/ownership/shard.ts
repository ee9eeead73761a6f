// One shard at this node: a group of keys, for one set of tags and all handlers. Leases decide who serves it (tenure.ts).
// Rendezvous hashing only says who should ask for the lease of a handler, and who should give it up.
//
//   state      begins when                                     requests                  next
//   idle       nothing is held                                 wait for a bid, or go on  serving
//   serving    a bid has won                                   run, or wait for a bid    draining
//   draining   another member should own, or a lease is lost   wait, see `#nextPhase`    reporting, or serving again
//   reporting  the last handler has ended                      go on to the next owner   idle, when the listeners know
//
// Invariant: a handler begins only under valid leases, and they are released only after the last handler has ended.
// Between two tenures, the listeners of `owners-change` see that the keys are elsewhere.

import { backOffMs } from '../../../core/base/back-off.ts'
import { HearsayError } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'
import type { Providers } from '../../messaging/requests/providers.ts'
import type { Move, Tags } from '../../messaging/requests/routes.ts'
import { PAUSE_MS_MAX, PAUSE_MS_MIN } from '../base/times.ts'
import type { Lease } from '../leases/caller/lease.ts'
import type { Leases } from '../leases/caller/leases.ts'
import { type Bid, type Grant, placeBid, type Refusal } from './bid.ts'
import type { HandlerSets } from './handler-sets.ts'
import { Tenure } from './tenure.ts'

/** The phases of a drain double between these times. */
const PHASE_MS_MIN = 250
const PHASE_MS_MAX = 4000
/** From this length on, an open phase admits all requests. That is after 5.5 s, and so after a default leave. */
const OPEN_TO_ALL_MS = 2000
/** A holder that has just passed a request on has released the lease. So many votes may still find its claim. */
const VOTES_BESIDE_RELEASE = 4
const LOST =
  'this member has lost the lease of its shard keys; check the network, or raise leaseMs of onRequest to twice the longest block of this process'

export interface ShardParts {
  readonly leases: Leases
  readonly providers: Providers
  readonly sets: HandlerSets
  /** Calls `then` when the application's listeners have seen that the keys of a group are elsewhere. */
  readonly reportAbsence: (group: number, then: () => void) => void
  /** True only if the time of no lease is over. */
  readonly areAllInTime: () => boolean
  /** Whether the other side of a split brain may have served shards. */
  readonly mayHaveSplit: () => boolean
  readonly onHeld: (lease: Lease) => void
  readonly onUnused: (scope: string, group: number) => void
}

export class Shard {
  readonly #parts: ShardParts
  readonly #scope: string
  readonly #tags: Tags
  readonly #group: number
  #state: 'idle' | 'serving' | 'draining' | 'reporting' | 'closed' = 'idle'
  #tenure: Tenure | undefined
  /** The requests that wait for a lease, in their order. */
  #waiting = new Set<KeyedCall>()
  /** For each key whose handler runs in turn now, the requests that wait for it. */
  #lineByKey: Map<number, Set<KeyedCall>> | undefined
  /** The present bid, with the handler whose request has caused it. */
  #asking: { readonly name: string | undefined; readonly abort: AbortController } | undefined
  #drain: { readonly alarm: Alarm; phase: number; admits: 'none' | 'own' | 'all' } | undefined
  #hasDeparted = false

  constructor(parts: ShardParts, scope: string, { note, group }: KeyedCall) {
    this.#parts = parts
    this.#scope = scope
    this.#tags = note.tags
    this.#group = group
  }

  enter(call: KeyedCall): void {
    if (this.#hasDeparted) return call.turnAway(this.#moveTo(call.name))
    const { wantedBy } = call.note
    if (wantedBy !== undefined && this.#tenure?.excused.delete(wantedBy)) this.review()
    this.#admit(call)
    if (this.#state === 'idle') void this.#ask()
  }

  /** Follows a change of the members, or of this node's handlers. */
  review(): void {
    const asking = this.#asking
    if (asking?.name !== undefined && !this.#isWanted(asking.name)) asking.abort.abort()
    const tenure = this.#tenure
    if (tenure === undefined || tenure.isLost) return
    const names = [...tenure.leaseByName.keys()]
    const owners = names.map((name) => this.#owner(name))
    if (owners.every((owner) => owner === this.#selfName)) tenure.excused.clear()
    const stays =
      names.every((name) => this.#offers(name)) &&
      owners.every((owner) => owner === this.#selfName || tenure.excused.has(owner))
    if (!stays && this.#state === 'serving') this.#beginDrain()
    else if (stays && this.#state === 'draining' && !tenure.isResigned) this.#serve()
    if (this.#lacksSet) void this.#ask()
  }

  /** Gives the leases up. The next request asks for new ones. */
  resign(): void {
    if (this.#tenure !== undefined) this.#tenure.isResigned = true
    if (this.#state === 'serving') this.#beginDrain()
  }

  get leases(): readonly Lease[] {
    return this.#tenure?.leases ?? []
  }

  /** A handler outlasts the leave. The requests wait at the next owner from now on. */
  depart(): void {
    this.#hasDeparted = true
    this.#recall()
    this.#turnAway(({ name }) => this.#moveTo(name))
  }

  close(error: Error): void {
    this.#state = 'closed'
    this.#asking?.abort.abort()
    this.#drain?.alarm.clear()
    this.#tenure?.abort(error)
  }

  // ---- who should own ---------------------------------------------------------------------

  get #selfName(): string {
    return this.#parts.leases.host.selfName
  }

  #offers(name: string): boolean {
    return this.#parts.providers.isOffered(name, this.#tags)
  }

  #owner(name: string, passed: readonly string[] = []): string | undefined {
    const { providers } = this.#parts
    const counts = (member: string) =>
      member === this.#selfName || !(passed.includes(member) || providers.isAvoided(member))
    return providers.owner(name, this.#tags, this.#group, counts)
  }

  #moveTo(name: string, passed?: readonly string[]): Move {
    return { why: this.#offers(name) ? 'ranked' : 'declined', to: this.#owner(name, passed) }
  }

  /** Whether a request is a reason to ask for the lease of its handler. */
  #isReason({ name, note, isOwn }: KeyedCall): boolean {
    const { providers, sets } = this.#parts
    const owner = this.#owner(name, note.passed)
    // The owner could not serve it, since this node has the lease of the set.
    const isKept = this.#state === 'draining' || this.#tenure?.excused.has(owner)
    if (owner === this.#selfName || (isKept && sets.has(name))) return true
    const isLastResort = isOwn && providers.isLastResort(name, this.#tags)
    return note.detour === 'stand-in' && (this.#offers(name) || isLastResort)
  }

  #isWanted(name: string): boolean {
    for (const call of this.#waiting) if (call.name === name && this.#isReason(call)) return true
    return false
  }

  // ---- taking leases ----------------------------------------------------------------------

  /** Whether this node's handlers have changed since it took the lease of their set. */
  get #lacksSet(): boolean {
    return this.#state === 'serving' && this.#tenure?.covers(this.#parts.sets.read()) === false
  }

  /** Bids until nothing is lacking, one bid at a time. */
  async #ask(): Promise<void> {
    if (this.#asking !== undefined) return
    const { leases } = this.#parts
    const pauses = leases.pausesOf({ kind: 'request' })
    const skipped = new Set<string | undefined>()
    for (let votes = 0; ; votes++) {
      const request = this.#sortOut()
      if (request === undefined && !this.#lacksSet) break
      // The node leaves, and the end of the drain turns the requests away.
      if (pauses.ended !== undefined && this.#tenure !== undefined) break
      const [tenure, abort] = [this.#tenure, new AbortController()]
      this.#asking = { name: request?.name, abort }
      const bid = this.#bidFor(request, skipped, abort.signal)
      const outcome = await placeBid(leases, bid)
      if (outcome.kind === 'won') {
        this.#take(bid, outcome, tenure)
        skipped.clear()
        votes = -1
      } else if (this.#state === 'closed') break
      else if (pauses.ended !== undefined && this.#tenure === undefined)
        for (const call of this.#takeWaiting(request?.name)) call.giveUp(pauses.ended)
      else if (!this.#yieldTo(outcome, request?.name, votes, skipped))
        await pauses.pause(backOffMs(votes, PAUSE_MS_MIN, PAUSE_MS_MAX), bid.call).catch(() => {})
    }
    this.#asking = undefined
    if (this.#state === 'idle' && !this.#lineByKey?.size)
      this.#parts.onUnused(this.#scope, this.#group)
  }

  /** Turns away the requests for which this node should take no lease. Returns the first one that lacks only that. */
  #sortOut(): KeyedCall | undefined {
    if (this.#state === 'reporting' || this.#state === 'closed') return undefined
    const tenure = this.#tenure
    const lacking = [...this.#waiting].filter(({ name }) => !tenure?.hasLease(name))
    const wanted = new Set<string>()
    for (const call of lacking)
      if (!wanted.has(call.name) && this.#isReason(call)) wanted.add(call.name)
    for (const call of lacking)
      if (!wanted.has(call.name) && this.#waiting.delete(call))
        call.turnAway(this.#moveTo(call.name, call.note.passed))
    for (const name of wanted) this.#parts.sets.noteUse(name)
    return lacking.find(
      (call) => wanted.has(call.name) && (tenure === undefined || this.#isOpenTo(call)),
    )
  }

  /** A new tenure includes the other keyed handlers that have this owner. So it also excludes a member with another set. */
  #bidFor(request: KeyedCall | undefined, skipped: Set<unknown>, signal: AbortSignal): Bid {
    const { providers, sets } = this.#parts
    const names = new Set(request && [request.name])
    const isNew = request !== undefined && this.#tenure === undefined
    if (isNew) {
      const owners = [this.#selfName, this.#owner(request.name)]
      for (const name of sets.keyedNames())
        if (!skipped.has(name) && this.#offers(name))
          if (owners.includes(this.#owner(name, request.note.passed))) names.add(name)
    }
    const [name = ''] = request ? names : (this.#tenure?.leaseByName.keys() ?? [])
    return {
      call: { kind: 'request', name, signal, leaseMs: providers.leases.leaseMs() },
      group: this.#group,
      tags: this.#tags,
      names: [...names].sort(),
      set: isNew || this.#lacksSet ? sets.read() : undefined,
    }
  }

  /** Acts on a lost bid for a handler. False if the requests wait here for the end of the holder's lease. */
  #yieldTo(refusal: Refusal, name: string | undefined, votes: number, skipped: Set<unknown>) {
    const { holder } = refusal
    const { roster } = this.#parts.leases.host
    if (holder === undefined || holder === this.#selfName || roster.isGone(holder)) return false
    const hasPassed = [...this.#waiting].some(
      (call) => call.name === name && call.note.passed?.includes(holder),
    )
    if (hasPassed && votes < VOTES_BESIDE_RELEASE) return false
    if (refusal.name === undefined) this.resign()
    // The holder lacks this handler, and one of its own may await the request.
    if (hasPassed && refusal.name !== undefined && refusal.name !== name) skipped.add(refusal.name)
    else for (const call of this.#takeWaiting(name)) call.turnAway({ why: 'held', to: holder })
    return true
  }

  /** `before` is the tenure that the bid was to extend. */
  #take({ call, names, set }: Bid, { leases }: Grant, before: Tenure | undefined): void {
    // The process may have paused since the vote.
    const isLost = [...leases.values()].some(({ loss }) => loss !== undefined)
    // A lease without requests is worth keeping only at the owner.
    const isUseful =
      names.length === 0 || this.#owner(call.name) === this.#selfName || this.#isWanted(call.name)
    const setLease = leases.get(undefined)
    const fits = !isLost && isUseful && before === this.#tenure && this.#state !== 'closed'
    const nowMs = this.#parts.leases.host.clock.now()
    const tenure = fits && (before ?? (set && setLease && new Tenure(set, setLease, nowMs)))
    if (!tenure) return void leases.forEach((lease) => void lease.release())
    this.#tenure = tenure
    if (set && setLease) tenure.changeSet(set, setLease)
    for (const [name, lease] of leases) {
      lease.onOver = (loss) => loss && this.#lose(tenure)
      this.#parts.onHeld(lease)
      if (name === undefined) continue
      tenure.leaseByName.set(name, lease)
      if (this.#state !== 'draining') tenure.excused.add(this.#owner(name))
    }
    // An earlier owner of that handler may have had a higher token than this tenure.
    if (before && names.some((name) => this.#parts.sets.wasOfferedApart(name, before.firstSet)))
      this.resign()
    if (before === undefined) this.#serve()
    else this.#admitWaiting()
    this.review()
  }

  #rest(): void {
    this.#state = 'idle'
    void this.#ask()
  }

  // ---- serving ----------------------------------------------------------------------------

  #serve(): void {
    this.#state = 'serving'
    this.#endDrain()
    this.#admitWaiting()
  }

  #admitWaiting(): void {
    const calls = this.#waiting
    this.#waiting = new Set()
    for (const call of calls) this.#admit(call)
  }

  /** Whether a request may begin now, if its handler has a lease. That checks the time, which may begin a drain. */
  #isOpenTo(call: KeyedCall): boolean {
    if (this.#state === 'serving' && this.#parts.areAllInTime()) return true
    if (this.#tenure === undefined || this.#tenure.isLost) return false
    if (this.#state !== 'draining') return this.#state === 'serving'
    const admits = this.#drain?.admits
    return admits === 'all' || (admits === 'own' && call.isOwn)
  }

  #admit(call: KeyedCall): void {
    const tenure = this.#isOpenTo(call) ? this.#tenure : undefined
    const hasLease = tenure?.hasLease(call.name)
    const queue = hasLease ? this.#lineOf(call) : this.#waiting
    if (queue === undefined) this.#run(call, tenure as Tenure)
    else if (call.wait(() => this.#forget(call))) queue.add(call)
    if (hasLease === false) void this.#ask()
  }

  /** Undefined if the request need not wait for its turn. */
  #lineOf(call: KeyedCall): Set<KeyedCall> | undefined {
    const line = this.#lineByKey?.get(call.keyId)
    return line !== undefined && call.inTurn ? line : undefined
  }

  #forget(call: KeyedCall): void {
    this.#waiting.delete(call)
    this.#lineByKey?.get(call.keyId)?.delete(call)
  }

  #run(call: KeyedCall, tenure: Tenure, hasLine = false): void {
    const inTurn = call.inTurn || hasLine
    if (inTurn && !hasLine)
      this.#lineByKey = (this.#lineByKey ?? new Map()).set(call.keyId, new Set())
    tenure.runs++
    call.begin(tenure.ownership, (hasFailed) => {
      if (hasFailed === false) tenure.failedRuns.noteSuccess(call)
      else if (hasFailed) this.#noteFailure(call, tenure)
      tenure.runs--
      if (inTurn) this.#nextTurn(call.keyId)
      if (tenure.runs > 0) return
      if (tenure !== this.#tenure || this.#state === 'closed') tenure.release()
      else if (this.#state === 'draining') this.#finish(tenure)
    })
  }

  #noteFailure(call: KeyedCall, tenure: Tenure): void {
    const { leases, mayHaveSplit } = this.#parts
    if (tenure !== this.#tenure || tenure.isResigned || !tenure.isTokenUsed) return
    if (tenure.failedRuns.noteFailure(call, leases.host.clock.now()) && mayHaveSplit())
      this.resign()
  }

  #nextTurn(keyId: number): void {
    const line = this.#lineByKey?.get(keyId)
    const [next] = line ?? []
    const tenure = next && this.#isOpenTo(next) ? this.#tenure : undefined
    if (next !== undefined && tenure !== undefined) {
      line?.delete(next)
      return this.#run(next, tenure, true)
    }
    this.#lineByKey?.delete(keyId)
    if (this.#state === 'idle') this.#rest()
  }

  /** Removes the waiting requests of a handler. */
  #takeWaiting(name: string | undefined): readonly KeyedCall[] {
    return [...this.#waiting].filter((call) => call.name === name && this.#waiting.delete(call))
  }

  /** A request without a move stays. */
  #turnAway(moveOf: (call: KeyedCall) => Move | undefined): void {
    for (const call of [...this.#waiting]) {
      const move = moveOf(call)
      if (move !== undefined && this.#waiting.delete(call)) call.turnAway(move)
    }
  }

  // ---- giving the leases up ---------------------------------------------------------------

  #lose(tenure: Tenure): void {
    if (tenure !== this.#tenure) return
    const [name = ''] = tenure.leaseByName.keys()
    warnEachMinute(this.#parts.leases.host, { handler: name }, LOST, name)
    this.#beginDrain()
    tenure.abort(endOf(tenure, true))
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
    else if (drain.admits === 'all' && tenure.isLost) this.#finish(tenure)
    else this.#admitWaiting()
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
    const { isLost, runs } = tenure
    if (tenure !== this.#tenure) return
    this.#state = 'reporting'
    this.#tenure = undefined
    this.#asking?.abort.abort()
    this.#endDrain()
    this.#recall()
    this.#parts.reportAbsence(this.#group, () => this.#state === 'reporting' && this.#rest())
    tenure.abort(endOf(tenure, isLost))
    // A handler that outlasts a lost lease must not keep the others.
    for (const lease of tenure.leases) if (runs === 0 || lease.loss === undefined) lease.release()
    this.#turnAway(({ name }) =>
      this.#owner(name) === this.#selfName ? undefined : this.#moveTo(name),
    )
  }
}

/** The reason with which the signal aborts. */
function endOf({ leaseByName }: Tenure, isLost: boolean): Error {
  const title = `request ${[...leaseByName.keys()].join(', ')}`
  if (!isLost) return new Error(`${title}: this member has handed the key over`)
  return new HearsayError('HEARSAY_TIMEOUT', `${title}: ${LOST}`, { reason: 'lost' })
}
