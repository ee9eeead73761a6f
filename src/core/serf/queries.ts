// Handles queries of Serf's agents: passes each on once, acknowledges it if asked to, and answers
// Serf's own queries. Queries of applications get no answer here.

import { drop } from '../kernel/port/parts.ts'
import { queueUserRumor } from '../kernel/port/rumors.ts'
import type { SerfQuery } from '../wire/serf-messages.ts'
import { isForUs } from './filters.ts'
import { answerOf } from './internal-queries.ts'
import { respond } from './query-responses.ts'
import type { SerfParts } from './serf-data.ts'

const FLAG = { acknowledge: 1, noRebroadcast: 2 } as const

/** Handles a query from gossip. */
export function receiveQuery(parts: SerfParts, query: SerfQuery, bytes: Uint8Array): void {
  const name = `query:${query.ltime}:${query.id}`
  const arrival = parts.serf.queries.receive(query)
  if (arrival === 'echo') return parts.outbox.echo(parts.outbox.user, name)
  if (arrival !== 'new') return drop(parts, `query_${arrival}`)
  if ((query.flags & FLAG.noRebroadcast) === 0)
    queueUserRumor(parts, bytes, { name, exclusive: false })
  if (!parts.serf.answers.spend(parts.now)) return drop(parts, 'query_answers')
  if (!isForUs(parts, query.filters)) return
  if ((query.flags & FLAG.acknowledge) !== 0) respond(parts, query, 'ack')
  const answer = query.timeout > 0n ? answerOf(parts, query) : undefined
  if (answer !== undefined) respond(parts, query, answer)
}
