// Takes each change of a rate limit's count to the owner of its key, and answers the changes of other members.
//
// A change first travels in a batch. If the owner would have to wait or forward it, it is sent again alone.
// A silent owner is passed over, and the next member goes on from its copy (kept-counts.ts).
// Invariant: an owner applies no change while it waits for the count, or for its shares (recalls.ts). It answers
// `MOVING` before its caller would pass it over, and the caller asks again.

import { HearsayError, type Millis } from '../../../core/index.ts'
import type { Node } from '../../api/node-api.ts'
import { waitAtMost } from '../../base/async/waiting.ts'
import { requiredPart } from '../../base/copies.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { listOf, textOf } from '../../base/fields.ts'
import type { CoordinationHost } from '../base/host.ts'
import { STATUS_MS } from '../base/times.ts'
import {
  BATCH_CHANGES_MAX,
  Batches,
  MOVING,
  type Outcome,
  readOutcome,
  readOutcomes,
} from './batches.ts'
import { type Change, type Count, readChange } from './count-table.ts'
import { KeptCounts, type KeptParts } from './kept-counts.ts'
import { KnownCounts } from './known-counts.ts'
import { Shares } from './shares.ts'

/** The property of a node with its counts. A bundler may give an adapter another copy of this file. */
export const COUNTS: unique symbol = Symbol.for('hearsay.counts')

const REQUEST = 'hearsay limits'
const BATCH_REQUEST = 'hearsay:limit-changes'
/** Each of these waits fits into the one before: for the owner, for a forwarded change, for a count that is moving. The rest is for busy members. */
const ANSWER_WITHIN_MS = STATUS_MS
const FORWARD_WITHIN_MS = 750
const MOVE_WITHIN_MS = 200
/** A change waits so often for its count, which outlasts the longest wait for rows. */
const MOVES_MAX = 75
/** The answer to a batch is read for this long, although its callers have gone on. */
const LATE_WITHIN_MS = 5000
const JOIN_WITHIN_MS = 10_000
/** Members that disagree about the owner forward a change this often at most. */
const HOPS_MAX = 4
/** After so many requests without a count, a member counts by itself. Each of them may have been counted too. */
const TRIES = 2
/** The ids of so many changes are remembered. A repeat follows within two seconds. */
const IDS_MAX = 10_000
const IDS_MS = 60_000
const NO_KEEPER =
  'rate limit: this node only dials out, and no member that could count has answered; check that the members in `join` run'
const UNREPORTED =
  'hits of rate limits have passed, and no member has counted them, so their clients may pass that many more; check the network, and call leave() before a process ends'
const STILL_MOVING =
  'rate limit: the count has not reached its new owner; look for a member that is blocked or overloaded'

/** A change on its way to the owner. */
interface Routed extends Change {
  /** Set outside batches. A chain of forwards can outlast its time limit, and its repeat must not count again. */
  readonly id?: string
  /** How many members have sent it. */
  readonly hops?: number
  /** The owner that has just failed to answer the sender. */
  readonly silent?: string | undefined
}

export interface CountsParts extends KeptParts {
  /** Whether the stored state is here. It is when `ready` resolves. */
  readonly isRestored: () => boolean
  readonly ready: CoordinationHost['ready']
}

export class Counts {
  readonly kept: KeptCounts
  readonly shares: Shares
  readonly #parts: CountsParts
  readonly #known: KnownCounts
  readonly #host: CoordinationHost
  readonly #batches: Batches
  readonly #countById = new ExpiringRows<{ count: Count; untilMs: Millis }>(IDS_MAX)
  #ended: Error | undefined
  #awaitsStore = false

  constructor(parts: CountsParts) {
    const { tables } = parts
    const { clock, onRequest } = tables.host
    const isSilent = (name: string) => this.#membership.keeperOf(name)?.state === 'silent'
    this.#parts = parts
    this.#host = tables.host
    this.kept = new KeptCounts(parts, () => this.shares.followOwners())
    this.#known = new KnownCounts(clock.now, isSilent)
    this.shares = new Shares({
      host: tables.host,
      kept: this.kept,
      known: this.#known,
      send: (change, onDetour) => this.#send(change, onDetour),
      onLost: tables.overflow(UNREPORTED),
    })
    this.#batches = new Batches(clock, (owner, changes) => this.#sendBatch(owner, changes))
    onRequest(BATCH_REQUEST, ({ from, text }) => {
      const changes = listOf(JSON.parse(text), BATCH_CHANGES_MAX).map(readChange)
      this.kept.handOver.open()
      if (changes.some(({ isCovered }) => isCovered)) this.kept.recalls.checkHolder(from)
      return JSON.stringify(changes.map((change) => this.#applyAtOnce(change)))
    })
    onRequest(REQUEST, ({ text }) =>
      this.#answer(readChange(JSON.parse(text))).then(JSON.stringify),
    )
  }

  get #membership() {
    return this.kept.handOver.membership
  }

  /** Called for each limiter of this process. It owns no count before it has the stored ones. */
  use(): void {
    if (this.#ended !== undefined) return
    this.#awaitsStore = !this.#parts.isRestored()
    if (!this.#awaitsStore) return this.kept.use()
    // Only the end of the node rejects this.
    this.#parts.ready({}).then(
      () => this.use(),
      () => {},
    )
  }

  close(error: Error): void {
    this.#ended = error
    this.shares.stop()
    this.#batches.close()
    this.kept.close()
  }

  // ---- asking -----------------------------------------------------------------------------

  apply(change: Change, reportsLater = false): Count | Promise<Count> {
    return this.shares.take(change, reportsLater) ?? this.#send(change)
  }

  /** Changes a count at its owner. If no other member answers, this one counts by itself. */
  async #send(first: Change, onDetour?: () => void): Promise<Count> {
    const { ready, selfName } = this.#host
    if (this.#awaitsStore) await this.#parts.ready({ timeoutMs: JOIN_WITHIN_MS })
    if (this.kept.handOver.isJoining) await ready({ timeoutMs: JOIN_WITHIN_MS })
    let change: Routed = first
    let silent: string | undefined
    for (let tries = 0, moves = 0; moves < MOVES_MAX;) {
      const found = tries < TRIES ? this.#membership.confirmedOwner(change.key) : selfName
      const owner = typeof found === 'string' ? found : await found
      if (this.#ended !== undefined) throw this.#ended
      let outcome: Outcome = null
      if (owner === selfName) {
        const move = this.#moveOf(change)
        if (move === undefined) return this.#known.learn(undefined, change, this.#applyOwn(change))
        outcome = await move.then(() => MOVING)
      } else if (change.id === undefined && tries === 0) {
        outcome = await this.#batches.add(owner, change)
      }
      if (outcome === null) {
        // The next member may not have passed the silent owner over yet.
        if (this.#membership.hasSilent) onDetour?.()
        change = { id: this.kept.newId(), ...change }
        const routed = { hops: 1, silent, ...change }
        outcome = await this.#request(owner, REQUEST, routed, ANSWER_WITHIN_MS, readOutcome)
      }
      if (outcome && outcome !== MOVING) return this.#known.learn(owner, change, outcome)
      if (outcome === MOVING) moves++
      else tries++
      silent = outcome === undefined ? owner : undefined
    }
    throw new HearsayError('HEARSAY_TIMEOUT', STILL_MOVING)
  }

  /** A worker has no counts, so it would let each client pass again. */
  #applyOwn(change: Routed): Count {
    if (this.kept.handOver.isLeaf && Number.isFinite(this.#host.roster.metMs))
      throw new HearsayError('HEARSAY_NOT_TAKEN', NO_KEEPER, { reason: 'unreachable' })
    return this.#applyHere(change)
  }

  /** An owner that answers too late has counted hits that the next member counts too, so it gets them back. */
  async #sendBatch(owner: string, changes: readonly Change[]) {
    const { clock, tell } = this.#host
    let outcomes: readonly Outcome[] | undefined
    let isLate = false
    const asking = this.#request(owner, BATCH_REQUEST, changes, LATE_WITHIN_MS, (answer) => {
      outcomes = readOutcomes(answer)
      if (isLate) tell(owner, BATCH_REQUEST, JSON.stringify(refundsOf(changes, outcomes)))
    })
    await waitAtMost(clock, { timeoutMs: ANSWER_WITHIN_MS }, asking)
    isLate = outcomes === undefined
    if (isLate) this.#membership.passOver(owner)
    return outcomes
  }

  /** Undefined if the owner gave no valid answer; it is passed over then. */
  async #request<T>(
    owner: string,
    name: string,
    payload: object,
    timeoutMs: Millis,
    read: (answer: unknown) => T,
  ): Promise<T | undefined> {
    try {
      const { text } = await this.#host.request(owner, name, JSON.stringify(payload), { timeoutMs })
      return read(JSON.parse(text))
    } catch {
      this.#membership.passOver(owner)
      return undefined
    }
  }

  // ---- answering --------------------------------------------------------------------------

  /** Null if the change would have to wait or be forwarded. That must not delay the rest of its batch. */
  #applyAtOnce(change: Change): Count | null {
    const isOwner = this.#membership.confirmedOwner(change.key) === this.#host.selfName
    return isOwner && this.kept.waitOf(change) === undefined ? this.#applyHere(change) : null
  }

  /** Answers null if a forwarded change got no count. Only its first member repeats it, so repeats do not multiply. */
  async #answer({ hops = 1, silent, ...change }: Routed): Promise<Outcome> {
    this.kept.handOver.open()
    if (silent !== undefined) {
      this.#membership.passOver(silent)
      this.#membership.meet(silent)
    }
    for (let hasWaited = false; ; hasWaited = true) {
      const owner = await this.#membership.confirmedOwner(change.key)
      if (owner !== this.#host.selfName && hops < HOPS_MAX) {
        const next = { hops: hops + 1, ...change }
        return (await this.#request(owner, REQUEST, next, FORWARD_WITHIN_MS, readOutcome)) ?? null
      }
      if (this.kept.waitOf(change) === undefined) return this.#applyHere(change)
      if (hasWaited) return MOVING
      await this.#moveOf(change)
    }
  }

  /** Waits a while for the count or its shares. Undefined if the change need not wait. */
  #moveOf(change: Change): Promise<unknown> | undefined {
    const end = this.kept.waitOf(change)
    return end && waitAtMost(this.#host.clock, { timeoutMs: MOVE_WITHIN_MS }, end)
  }

  #applyHere(change: Routed): Count {
    if (change.id === undefined) return this.kept.apply(change)
    const [id, now] = [textOf(change.id), this.#host.clock.now()]
    const count = this.#countById.get(id, now)?.count ?? this.kept.apply(change)
    this.#countById.setEvicting(id, { count, untilMs: now + IDS_MS }, now)
    return count
  }
}

/** Leaves out the hits whose window may end before their refund arrives. */
function refundsOf(changes: readonly Change[], outcomes: readonly Outcome[]): readonly Change[] {
  return changes.flatMap(({ key, how, hits, windowMs }, at) => {
    const count = outcomes[at]
    if (!count || count === MOVING || how !== 'add' || hits <= 0 || count.hits < hits) return []
    const lasts = count.leftMs === -1 || count.leftMs > 2 * LATE_WITHIN_MS
    return lasts ? [{ key, how, hits: -hits, windowMs }] : []
  })
}

export function countsOf(node: Node): Counts {
  return requiredPart(node, COUNTS)
}
