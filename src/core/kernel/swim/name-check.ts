// One check of the address that has a name, made because another address claims the name. Collects the
// results of several pings, relays and a stream; the caller sends and sets timers.
//
// A check is pending, and then answered, silent or free. Silence counts only if a ping was really sent
// (`wasAsked`), or a node whose sends fail would give names away.

import type { Address } from '../../base/address.ts'
import type { StreamOutcome } from './probe.ts'
import type { AliveUpdate } from './statements.ts'

/** An alive message that puts a name at another address. */
export interface NameClaim {
  readonly update: AliveUpdate
  /** Whether the claimant itself sent it, from the claimed address. */
  readonly isDirect: boolean
}

/** The most restarts, so that a process that is always late still reaches a result. */
const RESTARTS_MAX = 3

export class NameCheck implements NameClaim {
  readonly kind = 'holder'
  /** The address that has the name. */
  readonly to: Address
  /** The number that all pings of this check share. */
  seqNo = 0
  /** The best claim so far: it gets the name if the holder is silent. */
  update: AliveUpdate
  isDirect: boolean
  /**
   * `free`: the holder itself has given the name up. The result is kept for a while, so that
   * further claims cause no pings.
   */
  result: 'pending' | 'answered' | 'silent' | 'free' = 'pending'
  /** When a free name counts as held again, even if this process is paused until then. */
  freeUntilMs = Number.POSITIVE_INFINITY
  /** Whether more claims have come since the first. */
  hasMore = false
  pings = 0
  /** Pings that the operating system refused to send. */
  unsent = 0
  /** Relays that got no answer from the holder either. */
  nacks = 0
  /** The outcome of the ping over a stream. */
  stream: StreamOutcome = 'pending'
  /** Whether the last answers got extra time because this process was late. */
  isLate = false

  #restarts = 0

  constructor(to: Address, { update, isDirect }: NameClaim) {
    this.to = to
    this.update = update
    this.isDirect = isDirect
  }

  /**
   * Restarts the check after a long pause of this process: the earlier pings say nothing about the
   * holder now.
   */
  beginAnew(): void {
    if (this.#restarts === RESTARTS_MAX) return
    this.#restarts++
    this.pings = 0
    this.unsent = 0
    this.nacks = 0
    this.isLate = false
  }

  /** Adds another claim to the name: the highest incarnation wins, then the latest claim. */
  add({ update, isDirect }: NameClaim): void {
    this.hasMore = true
    if (update.incarnation < this.update.incarnation) return
    this.update = update
    this.isDirect = isDirect
  }

  /** Whether the name may go to a claimant. */
  get isVacant(): boolean {
    return this.result === 'silent' || this.result === 'free'
  }

  /** Whether this node or a relay has really sent a ping to the holder. */
  get wasAsked(): boolean {
    return this.pings > this.unsent || this.nacks > 0
  }
}
