// Bids for the leases that a shard lacks, one bid at a time, and sends away the requests that belong elsewhere.
//
//   a waiting request lacks the lease of its handler   bid, if this node should serve it; else send it to the owner
//   the handlers of this node have changed             bid for the lease of the new set
//   the bid loses to a living member                   send the requests to that holder
//   it is not decided, or the holder is gone           pause, and bid again

import { backOffMs } from '../../../core/base/back-off.ts'
import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'
import type { Providers } from '../../messaging/requests/providers.ts'
import { PAUSE_MS_MAX, PAUSE_MS_MIN } from '../base/times.ts'
import type { Leases } from '../leases/caller/leases.ts'
import { type Bid, type Grant, placeBid, type Refusal } from './bid.ts'
import type { HandlerSets } from './handler-sets.ts'
import type { Ranking } from './ranking.ts'
import type { ShardQueue } from './shard-queue.ts'
import type { Tenure } from './tenure.ts'

/** A holder that has just passed a request on has released the lease. So many votes may still find its claim. */
const VOTES_BESIDE_RELEASE = 4

export type ShardState = 'idle' | 'serving' | 'draining' | 'reporting' | 'closed'

export interface BidderParts {
  readonly leases: Leases
  readonly providers: Providers
  readonly sets: HandlerSets
}

/** The shard for which it bids (shard.ts). */
export interface BiddingShard {
  readonly queue: ShardQueue
  readonly ranking: Ranking
  readonly state: ShardState
  readonly tenure: Tenure | undefined
  isOpenTo(call: KeyedCall): boolean
  takeLeases(bid: Bid, grant: Grant): void
  resign(): void
  /** No bid is open or due. */
  bidsEnded(): void
}

/** The handlers that the next bid leaves out, since another member holds them. */
type Skipped = Set<string>

export class Bidder {
  readonly #parts: BidderParts
  readonly #shard: BiddingShard
  /** The open bid, with the handler whose request has caused it. */
  #open: { readonly name: string | undefined; readonly abort: AbortController } | undefined

  constructor(parts: BidderParts, shard: BiddingShard) {
    this.#parts = parts
    this.#shard = shard
  }

  /** Whether this node's handlers have changed since it took the lease of their set. */
  get lacksSet(): boolean {
    const { state, tenure } = this.#shard
    return state === 'serving' && tenure?.covers(this.#parts.sets.read()) === false
  }

  abort(): void {
    this.#open?.abort.abort()
  }

  abortIfUnwanted(): void {
    const name = this.#open?.name
    if (name !== undefined && !this.#isWanted(name)) this.abort()
  }

  /** Bids until the shard lacks nothing. Does nothing while a bid is open. */
  async run(): Promise<void> {
    if (this.#open !== undefined) return
    const [{ leases }, shard] = [this.#parts, this.#shard]
    const pauses = leases.pausesOf({ kind: 'request' })
    const skipped: Skipped = new Set()
    for (let losses = 0; ;) {
      const request = this.#nextRequest()
      if (request === undefined && !this.lacksSet) break
      // The node leaves, and the end of the drain turns the requests away.
      if (pauses.ended !== undefined && shard.tenure !== undefined) break
      const [before, name, abort] = [shard.tenure, request?.name, new AbortController()]
      this.#open = { name, abort }
      const bid = this.#bidFor(request, skipped, abort.signal)
      const outcome = await placeBid(leases, bid)
      if (outcome.kind === 'won') {
        if (this.#isStillUseful(bid, outcome, before)) shard.takeLeases(bid, outcome)
        else for (const lease of outcome.leases.values()) lease.release()
        skipped.clear()
      } else if (shard.state === 'closed') break
      else if (pauses.ended !== undefined && shard.tenure === undefined)
        for (const call of shard.queue.take(name)) call.giveUp(pauses.ended)
      else if (!this.#yieldTo(outcome, name, losses, skipped))
        await pauses.pause(backOffMs(losses, PAUSE_MS_MIN, PAUSE_MS_MAX), bid.call).catch(() => {})
      losses = outcome.kind === 'won' ? 0 : losses + 1
    }
    this.#open = undefined
    shard.bidsEnded()
  }

  /** Whether this node should take the lease of a handler for this request. */
  #justifiesBid(call: KeyedCall): boolean {
    const { ranking, state, tenure } = this.#shard
    const owner = ranking.owner(call.name, call.note.passed)
    // The owner could not serve it, since this node keeps the lease of the set.
    const isKept = state === 'draining' || tenure?.excused.has(owner)
    if (owner === ranking.selfName || (isKept && this.#parts.sets.has(call.name))) return true
    return ranking.mayStandIn(call)
  }

  #isWanted(name: string): boolean {
    return this.#shard.queue.has(name, (call) => this.#justifiesBid(call))
  }

  /** Turns away the requests for which this node should take no lease. Returns the first one that lacks only that. */
  #nextRequest(): KeyedCall | undefined {
    const { queue, ranking, state, tenure } = this.#shard
    if (state === 'reporting' || state === 'closed') return undefined
    const lacking = queue.calls.filter(({ name }) => !tenure?.hasLease(name))
    const wanted = new Set<string>()
    for (const call of lacking)
      if (!wanted.has(call.name) && this.#justifiesBid(call)) wanted.add(call.name)
    const unwanted = lacking.filter(({ name }) => !wanted.has(name))
    queue.turnAway(({ name, note }) => ranking.moveOf(name, note.passed), unwanted)
    for (const name of wanted) this.#parts.sets.noteUse(name)
    return lacking.find(
      (call) => wanted.has(call.name) && (tenure === undefined || this.#shard.isOpenTo(call)),
    )
  }

  /** Without a request, the bid is for the set alone. */
  #bidFor(request: KeyedCall | undefined, skipped: Skipped, signal: AbortSignal): Bid {
    const [{ providers, sets }, { ranking, tenure }] = [this.#parts, this.#shard]
    const isFirst = request !== undefined && tenure === undefined
    const names = new Set(request && [request.name])
    if (isFirst)
      for (const name of this.#companionsOf(request)) if (!skipped.has(name)) names.add(name)
    const [name = ''] = request ? names : (tenure?.leaseByName.keys() ?? [])
    return {
      call: { kind: 'request', name, signal, leaseMs: providers.leases.leaseMs() },
      group: ranking.group,
      tags: ranking.tags,
      names: [...names].sort(),
      set: isFirst || this.lacksSet ? sets.read() : undefined,
    }
  }

  /** A new tenure includes the other keyed handlers that have this owner. So it also excludes a member with another set. */
  #companionsOf({ name, note }: KeyedCall): readonly string[] {
    const { ranking } = this.#shard
    const owners = [ranking.selfName, ranking.owner(name)]
    return this.#parts.sets
      .keyedNames()
      .filter(
        (other) => ranking.isOffered(other) && owners.includes(ranking.owner(other, note.passed)),
      )
  }

  /** `before` is the tenure that the bid was to extend. */
  #isStillUseful({ call, names }: Bid, { leases }: Grant, before: Tenure | undefined): boolean {
    // The process may have paused since the vote.
    if ([...leases.values()].some(({ loss }) => loss !== undefined)) return false
    const { ranking, state, tenure } = this.#shard
    if (tenure !== before || state === 'closed') return false
    // A lease without requests is worth keeping only at the owner.
    return names.length === 0 || ranking.isOwnedHere(call.name) || this.#isWanted(call.name)
  }

  /** Acts on a lost bid for the handler `name`. False if the requests wait here for the end of the holder's lease. */
  #yieldTo(refusal: Refusal, name: string | undefined, losses: number, skipped: Skipped): boolean {
    const [{ holder, name: refused }, { queue, ranking }] = [refusal, this.#shard]
    const { roster } = this.#parts.leases.host
    if (holder === undefined || holder === ranking.selfName || roster.isGone(holder)) return false
    const hasPassed = queue.has(name, ({ note }) => note.passed?.includes(holder) === true)
    if (hasPassed && losses < VOTES_BESIDE_RELEASE) return false
    // The holder has the lease of this node's set of handlers.
    if (refused === undefined) this.#shard.resign()
    // The holder lacks the handler `name`, and one of its own may await the request.
    if (hasPassed && refused !== undefined && refused !== name) skipped.add(refused)
    else for (const call of queue.take(name)) call.turnAway({ why: 'held', to: holder })
    return true
  }
}
