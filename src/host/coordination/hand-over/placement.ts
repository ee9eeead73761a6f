// Says where rows belong. The owners of a row are the keepers nearest to its key, and each of them has a replica.
// If there are fewer keepers than replicas, standbys fill the places behind them. Sends nothing and has no timers.

import { Rendezvous } from '../../base/rendezvous.ts'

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
    return replicas >= this.size
      ? [...this.keeperByName.keys()]
      : this.ranking.nearest(key, replicas)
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
