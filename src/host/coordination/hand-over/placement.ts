// Says where rows belong. The owners of a row are the keepers nearest to its key, and each of them has a replica.
// If there are fewer keepers than replicas, standbys fill the places behind them. Sends nothing and has no timers.
// A *wide* row belongs to many keepers, so that each side of a partition has it: to all, in a small cluster.

import { hashOf, Rendezvous } from '../../base/rendezvous.ts'
import { FEW } from '../base/roster.ts'

/** Begins the key of a wide row. No other key has half of a surrogate pair. */
export const WIDE = '\ud800'

export const isWide = (key: string): boolean => key.startsWith(WIDE)

/** The key of a wide row whose first owners are those of `key`. It has only a hash of that. */
export function wideKeyOf(key: string): string {
  const { low, high } = hashOf(key)
  return `${WIDE}${low} ${high}`
}

export interface Placed {
  /** The placement whose owners have this row. Only the hand-over uses it. */
  placed?: Placement | undefined
}

/** The keepers at one moment. Each change makes a new object, so `===` compares placements. */
export class Placement {
  /** Each process of a member has its own object. */
  readonly keeperByName: ReadonlyMap<string, object>
  readonly ranking: Rendezvous
  readonly size: number

  /** `ranked` are the members that may be the first owner of a row. */
  constructor(keeperByName: ReadonlyMap<string, object>, ranked: Iterable<string>) {
    this.keeperByName = keeperByName
    this.ranking = new Rendezvous(ranked)
    this.size = keeperByName.size
  }

  has(name: string): boolean {
    return this.keeperByName.has(name)
  }

  /** The keepers of a row with this number of replicas. */
  owners(key: string, replicas: number): readonly string[] {
    if ((isWide(key) ? FEW : replicas) >= this.size) return [...this.keeperByName.keys()]
    if (!isWide(key)) return this.ranking.nearest(key, replicas)
    const [low = 0, high = 0] = key.slice(WIDE.length).split(' ').map(Number)
    return this.ranking.nearest({ low, high }, FEW)
  }

  /** The owners that lack a row which was placed in an earlier placement. */
  newOwners(key: string, replicas: number, before: Placement): readonly string[] {
    const earlier = before.owners(key, replicas)
    // A member that has restarted has another keeper object, and none of its rows.
    const hasRow = (name: string) =>
      earlier.includes(name) && before.keeperByName.get(name) === this.keeperByName.get(name)
    return this.owners(key, replicas).filter((name) => !hasRow(name))
  }
}
