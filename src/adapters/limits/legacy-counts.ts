// Lets rate limits work with earlier releases: on their nodes, and beside members of release 0.2. Those find counting members by a topic, and add
// each count that they receive, so none may be sent to them twice. They may send one twice themselves,
// since they keep it until the answer, and a join starts two transfers.

import type { Millis } from '../../core/index.ts'
import type { Member } from '../../host/api/event-api.ts'
import type { Node } from '../../host/api/node-api.ts'
import type { Waiting } from '../../host/api/waiting-api.ts'
import { isTimeout } from '../../host/base/async/waiting.ts'
import { partOf, VALUES } from '../../host/base/copies.ts'
import { releaseOf } from '../../host/base/member-release.ts'
import { AS_INTERNAL } from '../../host/base/reserved-names.ts'
import type { SingleOwner } from '../../host/coordination/hand-over/single-owner.ts'
import { tablesOf } from '../../host/coordination/hand-over/tables.ts'
import type { CountRow } from './count-row.ts'
import type { Change, CountTable } from './count-table.ts'

const TOPIC = 'hearsay limits'
const REQUEST = 'hearsay limits moved'
/** Two transfers of one count differ by this much in their delay at most. */
const JITTER_MS = 500
const EARLIER_NODE =
  'this node comes from a copy of hearsay before 0.9.0, and this rate limit from a later one; if both copies have rate limits, they count apart and let too many hits pass; update each copy that npm ls hearsay lists'

/** A node before 0.9.0 does not notice a second table. */
export function warnOfEarlierNode(node: Node): void {
  if (partOf(node, VALUES) === undefined) tablesOf(node).host.logger.warn({}, EARLIER_NODE)
}

export const takesBatches = (handOver: SingleOwner, owner: string) => !handOver.isLegacy(owner)

interface Arrival {
  readonly from: string
  readonly change: Change
  readonly atMs: Millis
}

export function receiveLegacyCounts(node: Node, table: CountTable, handOver: SingleOwner): void {
  const { clock } = tablesOf(node).host
  const arrivalByRow = new WeakMap<CountRow, Arrival>()
  const add = (arrival: Arrival): void => {
    const { change } = arrival
    const known = table.get(change.key)
    table.apply({ ...change, hits: newHits(arrival, known && arrivalByRow.get(known)) })
    const row = table.get(change.key)
    if (row !== undefined) arrivalByRow.set(row, arrival)
  }
  node.onRequest(
    REQUEST,
    ({ from, text }) => {
      for (const change of JSON.parse(text) as readonly Change[]) {
        // Only a member that leaves gives away a key that it owns.
        if (handOver.owner(change.key) === from) handOver.legacyLeaves(from)
        add({ from, change, atMs: clock.now() })
        handOver.spread(change.key)
      }
      return ''
    },
    AS_INTERNAL,
  )
  whenLegacyMemberLives(node, () => announce(node, handOver))
}

/** A repeat has at least the same hits, in the same window. A count that began after the transfer ends later. */
function newHits({ from, change, atMs }: Arrival, last: Arrival | undefined): number {
  if (last?.from !== from || change.hits < last.change.hits) return change.hits
  const agedMs = last.change.windowMs - change.windowMs
  const isRepeat = agedMs >= Math.max(0, atMs - last.atMs - JITTER_MS)
  return isRepeat ? change.hits - last.change.hits : change.hits
}

/** Calls `begin` once. Without such a member, the topic would connect all members for nothing. */
function whenLegacyMemberLives(node: Node, begin: () => void): void {
  const isLegacy = ({ meta }: Member) => {
    const { keepsLinks, handsOverTables } = releaseOf({ meta })
    return keepsLinks && !handsOverTables
  }
  const hasEarlier = tablesOf(node).host.roster.earlierReleases.size > 0
  if (hasEarlier && node.members({ status: ['alive', 'suspect'] }).some(isLegacy)) return begin()
  const stops = (['member-join', 'member-update'] as const).map((kind) =>
    node.on(kind, ({ member }) => {
      if (stops.length === 0 || !isLegacy(member)) return
      for (const stop of stops.splice(0)) stop()
      begin()
    }),
  )
}

function announce(node: Node, handOver: SingleOwner): void {
  const topic = node.topic(TOPIC)
  topic
    .subscribe(({ from }) => handOver.meet(from))
    .then(() => topic.publish(''))
    // A member that misses this moves its counts at the next change of owners.
    .catch(() => {})
}

export function legacySender(node: Node, table: CountTable) {
  return async (to: string, keys: readonly string[], waiting: Waiting): Promise<void> => {
    const changes = keys.map((key): Change => {
      const { hits, leftMs } = table.apply({ key, how: 'add', hits: 0, windowMs: 0 })
      table.drop(key)
      return { key, how: 'add', hits, windowMs: Math.max(0, leftMs) }
    })
    try {
      await node.request(to, REQUEST, changes, waiting)
    } catch (error) {
      // After a timeout the request is still on its way.
      if (!isTimeout(error)) for (const change of changes) table.apply(change)
      throw error
    }
  }
}
