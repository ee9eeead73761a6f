// Collects reports that another address has our own name. That is an earlier run of this node, or
// another node with the same name. Decides who keeps the name; the caller sends the pings.
//
// Each member has one vote, its latest report. The two nodes may ask different members, so both can
// win or lose. members/own-name.ts has the states.

import type { Address } from '../../base/address.ts'
import type { AliveUpdate } from './statements.ts'

/** `nack`: the other node answers, and leaves the name to us. */
type Answer = 'none' | 'ack' | 'nack'

/** Members whose answers are enough for a decision, if the cluster has that many. */
const WORDS_ENOUGH = 3
const WORDS_MAX = 16
/** After this many rounds, fewer answers are enough. */
const ROUNDS_ENOUGH = 6

/** Another address of our name, as a member describes it. */
export interface OwnNameReport {
  readonly address: Address
  readonly incarnation: number
  /**
   * The other node's own statement. A suspect or dead row has none: its incarnation may come from
   * an accusation.
   */
  readonly alive?: AliveUpdate
}

export class OwnNameConflict {
  address: Address
  /** The highest incarnation that members have for another address. */
  incarnation: number
  /** The newest alive message from `address`, if a member has sent one. */
  alive: AliveUpdate | undefined = undefined
  /** The answer to the last ping, and the number of that ping. */
  answer: Answer = 'none'
  seqNo: number | undefined = undefined
  /** The other node keeps the name as long as it answers. */
  hasName = false
  /** Packets to that address reach this node. */
  isOurselves = false
  /** When it was decided that the name is ours. */
  settledMs: number | undefined = undefined
  rounds = 0
  silentRounds = 0
  /** By member: whether it has our name at our address. */
  readonly #holdsUs = new Map<string, boolean>()

  constructor({ address, incarnation }: OwnNameReport) {
    this.address = address
    this.incarnation = incarnation
  }

  /**
   * Takes over a newer report. Members may know several such addresses: the highest incarnation is
   * the latest.
   */
  follow({ address, incarnation, alive }: OwnNameReport): void {
    if (!address.equals(this.address)) {
      if (incarnation <= this.incarnation) return
      this.address = address
      this.answer = 'none'
      this.alive = undefined
    }
    this.incarnation = Math.max(this.incarnation, incarnation)
    if (alive !== undefined && incarnation > (this.alive?.incarnation ?? -1)) this.alive = alive
  }

  /**
   * Records at which address the member `from` has our name; '' stands for the first member we
   * joined.
   */
  takeReport(from: string, holdsUs: boolean): void {
    if (from !== '') this.#holdsUs.delete('')
    if (this.#holdsUs.size < WORDS_MAX || this.#holdsUs.has(from)) this.#holdsUs.set(from, holdsUs)
  }

  /** A member that has left or failed cannot change its report, and could outvote the others for ever. */
  dropReports(isGone: (name: string) => boolean): void {
    for (const name of this.#holdsUs.keys()) if (isGone(name)) this.#holdsUs.delete(name)
  }

  /** Whether this member has our name at our address. */
  isConvinced(name: string): boolean {
    return this.#holdsUs.get(name) === true
  }

  /** Whether most members, and enough of them, have our name at our address. */
  isOurs(others: number): boolean {
    const { ayes, noes } = this.#count()
    // A lost host counts among the others until it has failed, and never answers.
    const isUndisputed = noes === 0 && this.silentRounds >= ROUNDS_ENOUGH
    return ayes > noes && (isUndisputed || ayes >= Math.min(WORDS_ENOUGH, others))
  }

  /** Whether most members have our name at the other address; `isFirst` decides a tie. */
  isTheirs(others: number, isFirst: boolean): boolean {
    const { ayes, noes } = this.#count()
    const isEnough = ayes + noes >= Math.min(WORDS_ENOUGH, others) || this.rounds >= ROUNDS_ENOUGH
    if (noes === 0 || !isEnough) return false
    return noes > ayes || (noes === ayes && !isFirst)
  }

  #count(): { readonly ayes: number; readonly noes: number } {
    let ayes = 0
    for (const holdsUs of this.#holdsUs.values()) if (holdsUs) ayes++
    return { ayes, noes: this.#holdsUs.size - ayes }
  }
}
