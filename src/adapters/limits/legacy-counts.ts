// Exchanges counts with members of release 0.2. They find counting members by a topic, and add
// each count that they receive, so none may be sent to them twice.

import { releaseAt } from '../../core/base/releases.ts'
import { hearsayVersion } from '../../core/index.ts'
import type { Member } from '../../host/api/event-api.ts'
import type { Node } from '../../host/api/node-api.ts'
import type { Waiting } from '../../host/api/waiting-api.ts'
import { isTimeout } from '../../host/async/waiting.ts'
import type { HandOver } from '../../host/hand-over/hand-over.ts'
import { tablesOf } from '../../host/hand-over/tables.ts'
import type { CountRow } from './count-row.ts'
import type { Change, CountTable } from './count-table.ts'

const TOPIC = 'hearsay limits'
const REQUEST = 'hearsay limits moved'

export function receiveLegacyCounts(
  node: Node,
  table: CountTable,
  handOver: HandOver<CountRow>,
): void {
  node.onRequest(REQUEST, ({ from, text }) => {
    for (const change of JSON.parse(text) as readonly Change[]) {
      // Only a member that leaves gives away a key that it owns.
      if (handOver.owner(change.key) === from) handOver.legacyLeaves(from)
      table.apply(change)
      handOver.spread(change.key)
    }
    return ''
  })
  whenLegacyMemberLives(node, () => announce(node, handOver))
}

/** Calls `begin` once. Without such a member, the topic would connect all members for nothing. */
function whenLegacyMemberLives(node: Node, begin: () => void): void {
  const isLegacy = ({ meta }: Member) => {
    const { keepsLinks, handsOverTables } = releaseAt(hearsayVersion(meta))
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

function announce(node: Node, handOver: HandOver<CountRow>): void {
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
