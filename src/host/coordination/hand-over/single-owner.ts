// The hand-over of a table whose rows have one owner each, as the counts of rate limits do.

import type { Millis } from '../../../core/index.ts'
import type { HandOver } from './hand-over.ts'
import type { Placed } from './placement.ts'
import type { Table } from './table.ts'

export type SingleOwnerTable<Row extends Placed> = Pick<
  Table<Row>,
  'name' | 'keys' | 'get' | 'write' | 'merge' | 'drop' | 'onUntaken'
>

export type SingleOwner = ReturnType<typeof singleOwner>

export function singleOwner(handOver: HandOver, selfName: string) {
  const { arrivals, keepers, membership, rebalancer } = handOver
  const owner = (key: string) => keepers.placement.ranking.first(key) ?? selfName
  return {
    open: () => handOver.open(),
    owner,
    confirmedOwner: (key: string) => membership.confirmedOwner(key),
    /** The member that takes a key while its owner is passed over. */
    nextOwner: (key: string): string | undefined => keepers.placement.ranking.nearest(key, 2)[1],
    passOver: (name: string) => membership.passOver(name),
    isPassedOver: (name: string) => keepers.get(name)?.state === 'silent',
    meet: (name: string) => membership.meet(name),
    /** Whether this node is a leaf, and no member keeps its rows. */
    get lacksKeepers() {
      return handOver.isLeaf && !arrivals.isExpecting && keepers.placement.size === 0
    },
    /** Waits for the rows that are on their way here. */
    filled: (withinMs: Millis) => arrivals.wait(withinMs),
    /** Sends a changed row to its owner, unless that is this node. */
    changed: (key: string) =>
      owner(key) === selfName ? rebalancer.markPlaced(key) : rebalancer.replicate(key),
  }
}
