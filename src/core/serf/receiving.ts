// Passes Serf's user messages, except events, to the code for their kind: intents, queries, and
// answers that we relay. Others are only counted.

import type { Parts } from '../kernel/port/parts.ts'
import { decodeSerfMessage } from '../wire/serf-messages.ts'
import { isRelay } from '../wire/serf-queries.ts'
import { receiveIntent } from './intents.ts'
import { receiveQuery } from './queries.ts'
import { receiveRelay } from './query-responses.ts'

/** Handles a user message of Serf that is no event. Called only beside Serf. */
export function receiveSerf(parts: Parts, payload: Uint8Array): void {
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
