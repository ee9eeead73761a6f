// The entry point `hearsay/otel`: spans for OpenTelemetry. It wraps the public calls of a node, which
// the host's own requests do not pass.

import type { Tracing } from '../host/api/tracing-api.ts'
import { ATTACH, type AttachableTracing, TRACER } from '../host/reports/activity/tracing.ts'
import { tracedJobs, tracerFor } from './otel/jobs.ts'
import { tracedLocks } from './otel/locks.ts'
import { tracedMessages } from './otel/messages.ts'
import { tracedRequests } from './otel/requests.ts'
import { Spans } from './otel/spans.ts'

/**
 * Returns the value for the option `tracing` of `createNode` and `simCluster`. The node then makes spans for requests,
 * messages, locks, jobs and rate limits, with the SDK that the application registers. One value serves any number of nodes.
 * @example
 * import { createNode } from 'hearsay'
 * import { openTelemetry } from 'hearsay/otel'
 *
 * const traced = await createNode({ tracing: openTelemetry() })
 * await traced.leave()
 */
export function openTelemetry(): Tracing {
  const tracing: AttachableTracing = {
    kind: 'opentelemetry',
    [ATTACH](node, host) {
      const spans = new Spans(node.name, host)
      const jobName = spans.names()
      Object.assign(node, {
        ...tracedRequests(node, spans),
        ...tracedMessages(node, spans),
        ...tracedLocks(node, spans),
        ...tracedJobs(node, spans, jobName),
        [TRACER]: tracerFor(spans, jobName),
      })
    },
  }
  return tracing
}
