// The number of voters from which a majority is counted. It includes failed voters, which may only be cut off.
//
// The core's cluster size does that for all members. Leaves have no vote, so beside them this file counts by itself:
// with three voters and ten leaves, one of each fails. The cluster size stays 13, and this count stays 3.

import type { Change, MemberView, Reads } from '../../../core/index.ts'

export class VoterCount {
  readonly #machine: Reads
  readonly #voters: ReadonlySet<string>
  readonly #leaves: ReadonlySet<string>
  /** Voters that have failed, and that no new one has replaced. */
  #failedCount = 0
  #hasMetLeaves = false

  /** The two sets have the living members. The roster changes them after each call of `memberChanged`. */
  constructor(machine: Reads, voters: ReadonlySet<string>, leaves: ReadonlySet<string>) {
    this.#machine = machine
    this.#voters = voters
    this.#leaves = leaves
  }

  get clusterSize(): number {
    return this.#machine.clusterSize
  }

  get value(): number {
    return this.#hasMetLeaves ? this.#voters.size + this.#stillMissing() : this.clusterSize
  }

  memberChanged(member: MemberView, change: Change): void {
    // A new failure must not bring back those that the core has stopped counting.
    if (change === 'failed' && this.#hasMetLeaves) this.#failedCount = this.#stillMissing()
    this.#hasMetLeaves ||= member.isLeaf === true
    if (member.isLeaf || !member.hearsay) return
    if (change === 'failed') this.#failedCount++
    else if (change === 'join' && this.#failedCount > 0) this.#failedCount--
  }

  /** The failed voters that still count. The cluster size falls when one is removed, or has been down for a day. */
  #stillMissing(): number {
    const missing = this.clusterSize - this.#voters.size - this.#leaves.size
    return Math.min(this.#failedCount, Math.max(0, missing))
  }
}
