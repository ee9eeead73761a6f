// Says where rows belong. The owners of a row are the keepers nearest to its key, and each of them has a replica.
// Sends nothing and has no timers.

import { Rendezvous } from '../../base/rendezvous.ts'
import { FEW } from './roster.ts'

export interface Placed {
  /** The placement whose owners have this row. Only the hand-over uses it. */
  placed?: Placement | undefined
}

/** How a table replicates its rows. */
export interface Replicas<Row> {
  /** How many members keep this row. */
  replicas(row: Row): number
  /** Further members that keep this row. */
  extraReplicas?(key: string, row: Row, ranking: Rendezvous): readonly string[]
  /**
   * Given if the writer of a row sends it to a majority of so many nearest members itself. Members then wait only for
   * rows that move with the placement: under load, some changed row is always under way.
   */
  readonly panelSize?: number
}

/** Whether this is the table of `once`, whose rows are votes. */
export const hasVotes = ({ panelSize }: Replicas<Placed>): boolean => panelSize !== undefined

/** The keepers at one moment. Each change makes a new object, so `===` compares placements. */
export class Placement {
  /** Each process of a member has its own object. */
  readonly keeperByName: ReadonlyMap<string, object>
  readonly ranking: Rendezvous
  readonly size: number

  constructor(keeperByName: ReadonlyMap<string, object>) {
    this.keeperByName = keeperByName
    this.ranking = new Rendezvous(keeperByName.keys())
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
}

export function ownersOf(
  table: Replicas<Placed>,
  key: string,
  row: Placed,
  placement: Placement,
): readonly string[] {
  const owners = placement.owners(key, table.replicas(row))
  const extra = table.extraReplicas?.(key, row, placement.ranking)
  return extra ? [...owners, ...extra] : owners
}

interface Move {
  readonly key: string
  readonly row: Placed
  readonly owners: readonly string[]
  readonly selfName: string
  readonly now: Placement
  /** This node has sent the row to all its owners before. */
  readonly wasSentToAll: boolean
}

/** The owners that must receive a row from this node. Undefined if all must, whatever they had before. */
export function receiversOf(
  table: Replicas<Placed>,
  { key, row, owners, selfName, now, wasSentToAll }: Move,
): readonly string[] | undefined {
  const { placed: before } = row
  if (before === undefined) return undefined
  // If many members have the row, only the nearest ones pass it on.
  const isCommon = Math.min(table.replicas(row), before.size) > FEW
  if (isCommon && !before.owners(key, FEW).includes(selfName)) return []
  // A node that leaves has no second chance.
  if (!isCommon && before.has(selfName) && !now.has(selfName)) return undefined
  // A member that has restarted has another keeper object, and none of its rows.
  const isSame = (name: string) => before.keeperByName.get(name) === now.keeperByName.get(name)
  // A vote may have reached only A and B of its owners A, B and C. If D then replaces A, C and D are a majority
  // without it. So after such a change, a vote goes to all its owners once.
  const { panelSize } = table
  if (panelSize !== undefined && !isCommon && !wasSentToAll)
    if (![before, now].every((one) => one.owners(key, panelSize).every(isSame))) return undefined
  const earlierOwners = new Set(ownersOf(table, key, row, before))
  return owners.filter((owner) => !earlierOwners.has(owner) || !isSame(owner))
}
