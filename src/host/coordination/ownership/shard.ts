// One shard at this node: a group of keys, for one set of tags and all handlers. This file has its states, and runs the
// handlers. ranking.ts says who should own it, bidder.ts gets the leases, tenure.ts holds them, and shard-queue.ts has
// the requests that wait.
//
//   state      begins when                                     requests
//   idle       nothing is held                                 wait for a bid, or go on to the owner
//   serving    a bid has won                                   run, or wait for the lease of a further handler
//   draining   another member should own, or a lease is lost   wait, except in the open phases of drain.ts
//   reporting  the last handler has ended                      go on to the next owner
//
// Invariant: a handler begins only under the leases of a tenure, which are released only after the last handler has ended.
// Each tenure ends with `reporting`, in which the listeners of `owners-change` see that the keys are elsewhere.

import { HearsayError } from '../../../core/index.ts'
import { invariant } from '../../base/invariant.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'
import type { Lease } from '../leases/caller/lease.ts'
import type { Bid, Grant } from './bid.ts'
import { Bidder, type BidderParts, type BiddingShard, type ShardState } from './bidder.ts'
import { Drain, type OpenTo } from './drain.ts'
import { Ranking } from './ranking.ts'
import { ShardQueue } from './shard-queue.ts'
import { Tenure } from './tenure.ts'

/** Any state can also end in `closed`. A lease that is lost during a drain begins that anew. */
const NEXT: Readonly<Record<ShardState, readonly ShardState[]>> = {
  idle: ['serving'],
  serving: ['draining'],
  draining: ['serving', 'draining', 'reporting'],
  reporting: ['idle'],
  closed: [],
}
const LOST =
  'this member has lost the lease of its shard keys; check the network, or raise leaseMs of onRequest to twice the longest block of this process'

export interface ShardParts extends BidderParts {
  /** Calls `then` when the application's listeners have seen that the keys of a group are elsewhere. */
  readonly reportAbsence: (group: number, then: () => void) => void
  /** True only if the time of no lease is over. */
  readonly areAllInTime: () => boolean
  /** Whether the other side of a split brain may have served shards. */
  readonly mayHaveSplit: () => boolean
  readonly onHeld: (lease: Lease) => void
  readonly onUnused: (scope: string, group: number) => void
}

export class Shard implements BiddingShard {
  readonly queue = new ShardQueue()
  readonly ranking: Ranking
  state: ShardState = 'idle'
  /** Present from `serving` until `reporting`. */
  tenure: Tenure | undefined
  readonly #parts: ShardParts
  readonly #scope: string
  readonly #bidder: Bidder
  #drain: Drain | undefined
  #hasDeparted = false

  constructor(parts: ShardParts, scope: string, first: KeyedCall) {
    this.#parts = parts
    this.#scope = scope
    this.ranking = new Ranking(parts.providers, parts.leases.host.selfName, first)
    this.#bidder = new Bidder(parts, this)
  }

  get leases(): readonly Lease[] {
    return this.tenure?.leases ?? []
  }

  #moveOn(next: ShardState): void {
    const isNext = next === 'closed' || NEXT[this.state].includes(next)
    invariant(isNext, 'a shard passes through its states in their order')
    this.state = next
    this.#drain?.stop()
    this.#drain = undefined
  }

  // ---- news from the node -----------------------------------------------------------------

  enter(call: KeyedCall): void {
    if (this.#hasDeparted) return call.turnAway(this.ranking.moveOf(call.name))
    const { wantedBy } = call.note
    if (wantedBy !== undefined && this.tenure?.excused.delete(wantedBy)) this.review()
    this.#admit(call)
    if (this.state === 'idle') void this.#bidder.run()
  }

  /** Follows a change of the members, or of this node's handlers. */
  review(): void {
    this.#bidder.abortIfUnwanted()
    const { ranking, tenure } = this
    if (tenure === undefined || tenure.isLost) return
    const names = [...tenure.leaseByName.keys()]
    const rivals = names
      .map((name) => ranking.owner(name))
      .filter((one) => one !== ranking.selfName)
    if (rivals.length === 0) tenure.excused.clear()
    const stays =
      names.every((name) => ranking.isOffered(name)) &&
      rivals.every((rival) => tenure.excused.has(rival))
    if (!stays && this.state === 'serving') this.#beginDrain(tenure)
    else if (stays && this.state === 'draining' && !tenure.isResigned) {
      this.#moveOn('serving')
      this.#admitWaiting()
    }
    if (this.#bidder.lacksSet) void this.#bidder.run()
  }

  /** Gives the leases up. The next request asks for new ones. */
  resign(): void {
    if (this.tenure === undefined) return
    this.tenure.isResigned = true
    if (this.state === 'serving') this.#beginDrain(this.tenure)
  }

  /** A handler outlasts the leave. The requests wait at the next owner from now on. */
  depart(): void {
    this.#hasDeparted = true
    this.queue.emptyLines()
    this.queue.turnAway(({ name }) => this.ranking.moveOf(name))
  }

  close(error: Error): void {
    this.#moveOn('closed')
    this.#bidder.abort()
    this.tenure?.abort(error)
  }

  // ---- news from the bidder ---------------------------------------------------------------

  takeLeases({ names, set }: Bid, { leases }: Grant): void {
    const [before, setLease] = [this.tenure, leases.get(undefined)]
    if (set !== undefined && setLease !== undefined) {
      this.tenure ??= new Tenure(set, setLease, this.#parts.leases.host.clock.now())
      this.tenure.changeSet(set, setLease)
    }
    const { tenure } = this
    invariant(tenure !== undefined, 'the first bid for a shard includes the set of handlers')
    if (before === undefined) this.#moveOn('serving')
    for (const [name, lease] of leases) {
      lease.onOver = (loss) => loss && this.#lose(tenure)
      if (name === undefined) continue
      tenure.leaseByName.set(name, lease)
      if (this.state !== 'draining') tenure.excused.add(this.ranking.owner(name))
    }
    for (const lease of leases.values()) this.#parts.onHeld(lease)
    // An earlier owner of a further handler may have had a higher token than this tenure.
    if (before && names.some((name) => this.#parts.sets.wasOfferedApart(name, before.firstSet)))
      this.resign()
    this.#admitWaiting()
    this.review()
  }

  bidsEnded(): void {
    if (this.state === 'idle' && !this.queue.hasLines)
      this.#parts.onUnused(this.#scope, this.ranking.group)
  }

  // ---- serving ----------------------------------------------------------------------------

  /** Whether a request may begin now, if its handler has a lease. That checks the time, which may begin a drain. */
  isOpenTo(call: KeyedCall): boolean {
    if (this.state === 'serving' && this.#parts.areAllInTime()) return true
    if (this.tenure === undefined || this.tenure.isLost) return false
    return this.state === 'serving' || this.#drain?.admits(call) === true
  }

  #admitWaiting(): void {
    for (const call of this.queue.takeAll()) this.#admit(call)
  }

  #admit(call: KeyedCall): void {
    if (!this.isOpenTo(call)) this.queue.add(call)
    else if (!this.tenure?.hasLease(call.name)) {
      this.queue.add(call)
      void this.#bidder.run()
    } else if (!this.queue.joinLine(call)) {
      const { inTurn } = call
      if (inTurn) this.queue.openLine(call.keyId)
      this.#run(call, inTurn)
    }
  }

  #run(call: KeyedCall, hasTurn: boolean): void {
    const { tenure } = this
    invariant(tenure?.hasLease(call.name) === true, 'a handler begins only under its lease')
    tenure.runs++
    call.begin(tenure.ownership, (hasFailed) => {
      if (hasFailed === false) tenure.failedRuns.noteSuccess(call)
      else if (hasFailed) this.#noteFailure(call, tenure)
      tenure.runs--
      if (hasTurn) this.#passTurn(call.keyId)
      if (tenure.runs > 0) return
      if (tenure !== this.tenure || this.state === 'closed') tenure.release()
      else if (this.state === 'draining') this.#endTenure(tenure)
    })
  }

  #noteFailure(call: KeyedCall, tenure: Tenure): void {
    const { leases, mayHaveSplit } = this.#parts
    if (tenure !== this.tenure || tenure.isResigned || !tenure.isTokenUsed) return
    if (tenure.failedRuns.noteFailure(call, leases.host.clock.now()) && mayHaveSplit())
      this.resign()
  }

  #passTurn(keyId: number): void {
    const next = this.queue.passTurn(keyId, (call) => this.isOpenTo(call))
    if (next !== undefined) this.#run(next, true)
    // The handler has outlasted a lost lease, and only its line has kept this shard.
    else if (this.state === 'idle') void this.#bidder.run()
  }

  // ---- giving the leases up ---------------------------------------------------------------

  #lose(tenure: Tenure): void {
    if (tenure !== this.tenure) return
    const [name = ''] = tenure.leaseByName.keys()
    warnEachMinute(this.#parts.leases.host, { handler: name }, LOST, name)
    if (this.state !== 'closed') this.#beginDrain(tenure)
    tenure.abort(endOf(tenure, true))
  }

  /** The drain ends in any phase, as soon as no handler runs. */
  #beginDrain(tenure: Tenure): void {
    this.#moveOn('draining')
    this.queue.emptyLines()
    if (tenure.runs === 0) return this.#endTenure(tenure)
    const { clock } = this.#parts.leases.host
    this.#drain = new Drain(clock, (openTo) => this.#followPhase(tenure, openTo))
  }

  #followPhase(tenure: Tenure, openTo: OpenTo): void {
    if (openTo === 'none') this.queue.emptyLines()
    // Under a lost lease no request can begin, so a handler that never ends would stop the shard.
    else if (openTo === 'all' && tenure.isLost) this.#endTenure(tenure)
    else this.#admitWaiting()
  }

  #endTenure(tenure: Tenure): void {
    // Reading `isLost` may itself end the tenure.
    const { isLost, runs } = tenure
    if (tenure !== this.tenure || this.state === 'closed') return
    invariant(runs === 0 || isLost, 'a tenure ends after its last handler, unless it is lost')
    this.#moveOn('reporting')
    this.tenure = undefined
    this.#bidder.abort()
    this.queue.emptyLines()
    this.#parts.reportAbsence(this.ranking.group, () => this.#reported())
    tenure.abort(endOf(tenure, isLost))
    // A handler that outlasts a lost lease must not keep the others.
    for (const lease of tenure.leases) if (runs === 0 || lease.loss === undefined) lease.release()
    const { ranking } = this
    this.queue.turnAway(({ name }) =>
      ranking.isOwnedHere(name) ? undefined : ranking.moveOf(name),
    )
  }

  #reported(): void {
    if (this.state === 'closed') return
    this.#moveOn('idle')
    void this.#bidder.run()
  }
}

/** The reason with which the signal aborts. */
function endOf({ leaseByName }: Tenure, isLost: boolean): Error {
  const title = `request ${[...leaseByName.keys()].join(', ')}`
  if (!isLost) return new Error(`${title}: this member has handed the key over`)
  return new HearsayError('HEARSAY_TIMEOUT', `${title}: ${LOST}`, { reason: 'lost' })
}
