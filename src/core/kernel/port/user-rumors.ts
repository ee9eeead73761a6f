// Queues a user message for all members: an event, a raw message, or a message of Serf.

import { encodeMessage } from '../../wire/messages.ts'
import type { OwnOptions } from '../tables/backlog.ts'
import { drop, type Parts } from './parts.ts'
import { refill, scheduleEager } from './rumors.ts'

/** Sends all members `payload`; false if too many messages wait already. A leaf passes no event on. */
export function queueUserRumor(parts: Parts, payload: Uint8Array, options: OwnOptions): boolean {
  const { outbox, members, now } = parts
  if (members.self.isLeaf && options.inDigests === true && options.own !== true) return true
  const message = encodeMessage({ kind: 'user', payload })
  if (!members.hasPeers) outbox.backlog.makeRoom()
  const isQueued =
    options.own === true
      ? outbox.backlog.add(message, options, now)
      : outbox.queueUserRumor(message, options) !== undefined
  if (!isQueued) {
    drop(parts, 'queue_full')
    return false
  }
  refill(parts)
  scheduleEager(parts, 'urgent')
  return true
}
