// Spans for requests and queries, by OpenTelemetry's conventions for RPC.

import { type Context, context, type Span, SpanKind } from '@opentelemetry/api'
import type { Message, QueryResult } from '../../host/api/messages-api.ts'
import type { Node } from '../../host/api/node-api.ts'
import { contextOf, isTraced, withContext } from './options.ts'
import { end, endAfter, fail, within } from './outcome.ts'
import { type Spans, subjectOf, withPeer } from './spans.ts'

type Calls = Pick<Node, 'request' | 'query' | 'onRequest'>

export function tracedRequests({ request, query, onRequest }: Calls, spans: Spans): Calls {
  const nameOf = spans.names()
  const begin = (verb: string, name: string, parent: Context, peer?: unknown) => {
    const method = nameOf(subjectOf(name))
    const kind = verb === 'answer' ? SpanKind.SERVER : SpanKind.CLIENT
    const attributes = { 'rpc.system.name': 'hearsay', 'rpc.method': method }
    return withPeer(spans.begin(`${verb} ${method}`, kind, attributes, parent), peer)
  }

  return {
    request(to, name, payload, options) {
      if (!isTraced(name)) return request(to, name, payload, options)
      const parent = context.active()
      const span = begin('request', name, parent, to)
      const ask = () => request(to, name, payload, withContext(options, span, parent))
      return endAfter(span, ask, typeof to === 'string' ? undefined : notePeer)
    },

    query(name, payload, options) {
      if (!isTraced(name)) return query(name, payload, options)
      const parent = context.active()
      const span = begin('query', name, parent)
      try {
        // The caller may loop over the query, so it gets the original. A query never is an unhandled rejection.
        const running = query(name, payload, withContext(options, span, parent))
        running.then(
          (result) => endQuery(span, result),
          (error) => fail(span, error),
        )
        return running
      } catch (error) {
        fail(span, error)
        throw error
      }
    },

    onRequest(name, answer, type) {
      if (!isTraced(name) || typeof answer !== 'function') return onRequest(name, answer, type)
      const traced: typeof answer = (message) => {
        const parent = contextOf(message)
        const span = begin('answer', name, parent, message.from)
        return endAfter(span, () => within(span, parent, () => answer(message)))
      }
      return onRequest(name, traced, type)
    },
  }
}

function notePeer(span: Span, { from }: Message): void {
  withPeer(span, from)
}

/** Members that fail are part of the result, as those without the handler are. */
function endQuery(span: Span, { answers, failed, missing }: QueryResult): void {
  span.setAttributes({
    'hearsay.answers': answers.length,
    'hearsay.failed': failed.length,
    'hearsay.missing': missing.length,
  })
  end(span)
}
