// Serf's protocol as a service of the kernel. A node has it only with the option `application:
// 'serf'`.

import type { MemberChange } from '../kernel/port/news.ts'
import { type Service, setTimer } from '../kernel/port/parts.ts'
import { decodeOwnMessage } from '../wire/own-messages.ts'
import { decodeSerfMessage } from '../wire/serf-messages.ts'
import { isRelay } from '../wire/serf-queries.ts'
import { askToRefute, receiveIntent, sendJoinIntent, sendLeaveIntent } from './intents.ts'
import { ourSerfState, takeSerfState } from './push-pull.ts'
import { receiveQuery } from './queries.ts'
import { receiveRelay } from './query-responses.ts'
import type { SerfParts } from './serf-data.ts'

/** Serf passes an intent on at its own ticks. A member that is gone before that counts as failed. */
const INTENT_TICKS = 3

export const serfService: Service<SerfParts> = {
  facts: { userState: ourSerfState },

  observe(parts, news) {
    if (news.kind === 'member-changing') followChange(parts, news)
    else if (news.kind === 'member-forgotten') parts.serf.members.forget(news.name, parts.now)
    else if (news.kind === 'table-merged') takeSerfState(parts, news.merge)
    else if (news.kind === 'joined') sendJoinIntent(parts)
  },

  /** Serf has no raw messages, so this takes all that are not hearsay's own. */
  receive(parts, payload) {
    if (typeof decodeOwnMessage(payload) !== 'string') return false
    receiveSerf(parts, payload)
    return true
  },

  leave(parts, { phase, timeoutMs, next }) {
    const { config, members, membership, now } = parts
    if (phase === 'drain' || membership.leaving || !members.hasPeers) return next(timeoutMs)
    sendLeaveIntent(parts)
    const leadMs = Math.min(timeoutMs / 2, INTENT_TICKS * config.gossipIntervalMs)
    setTimer(parts, 'leave-intent', now + leadMs, () => next(timeoutMs - leadMs))
  },
}

/** A member that is gone after a leave intent has left, even if memberlist calls it dead. */
function followChange(parts: SerfParts, { change, member }: MemberChange): void {
  const { members } = parts.serf
  if (change === 'join') {
    member.countsAsLeft = false
    const leave = members.arrived(member.name, parts.now)
    if (leave !== undefined) askToRefute(parts, leave)
  } else if (change === 'failed' || change === 'leave') {
    members.departed(member.name)
    member.countsAsLeft = members.statusOf(member.name) === 'left'
  }
}

/** Handles a user message of Serf that is no event. */
function receiveSerf(parts: SerfParts, payload: Uint8Array): void {
  if (isRelay(payload)) return receiveRelay(parts, payload)
  const message = decodeSerfMessage(payload)
  if (typeof message === 'string') return parts.counters.add('serf_ignored_total')
  switch (message.kind) {
    case 'join':
    case 'leave':
      return receiveIntent(parts, message, payload)
    case 'query':
      return receiveQuery(parts, message, payload)
    default:
      parts.counters.add('serf_ignored_total')
  }
}
