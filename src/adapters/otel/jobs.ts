// Spans for jobs and rate limits. Nothing here reads the signal of a job, not even by a spread of its
// argument, since `once` would then count an aborted run as unfinished.

import { type Context, context, ROOT_CONTEXT, type Span, SpanKind, trace } from '@opentelemetry/api'
import type { Node } from '../../host/api/node-api.ts'
import type { OnceResult } from '../../host/api/once-api.ts'
import { SCHEDULED } from '../../host/reports/activity/jobs.ts'
import type { Tracer } from '../../host/reports/activity/tracing.ts'
import { newContext } from './options.ts'
import { end, endAfter, markFailed, within } from './outcome.ts'
import { type NameOf, type Spans, subjectOf, withPeer } from './spans.ts'

type Calls = Pick<Node, 'once' | 'singleton'>

export function tracedJobs({ once, singleton }: Calls, spans: Spans, nameOf: NameOf): Calls {
  return {
    once(key, job, options) {
      // A scheduled job takes several keys for one run, and reports the run itself.
      if (typeof job !== 'function' || SCHEDULED in Object(options)) return once(key, job, options)
      const begin = beginner(spans, nameOf, key)
      const outer = context.active()
      const call = begin('once', outer)
      const parent = trace.setSpan(outer, call)
      const traced: typeof job = (run) => {
        const span = begin('job', parent)
        return endAfter(span, () => within(span, parent, () => job(run)))
      }
      return endAfter(call, () => once(key, traced, options), noteRunner)
    },

    // A singleton may run for weeks. It gets no span, and leaves the span of its registration.
    singleton(name, task, options) {
      if (typeof task !== 'function') return singleton(name, task, options)
      const detached: typeof task = (run) => context.with(newContext(), () => task(run))
      return singleton(name, detached, options)
    },
  }
}

export function tracerFor(spans: Spans, nameOf: NameOf): Tracer {
  return {
    // The timer of a scheduler keeps the context of its setup, so each run begins a trace.
    scheduledRun(key) {
      const span = beginner(spans, nameOf, key)('job', ROOT_CONTEXT)
      return {
        within: (job) => within(span, ROOT_CONTEXT, job),
        end(result, error) {
          span.setAttribute('hearsay.job.result', result)
          if (result !== 'succeeded') markFailed(span, error, error ? undefined : result)
          end(span)
        },
      }
    },

    // The key names a client, so the span leaves it out.
    rateLimit(count) {
      const parent = context.active()
      if (!spans.isInTrace(parent)) return count()
      return endAfter(spans.begin('rate limit', SpanKind.CLIENT, {}, parent), count)
    },
  }
}

function beginner(spans: Spans, nameOf: NameOf, key: unknown) {
  const subject = subjectOf(key)
  const name = nameOf(subject)
  return (verb: string, parent: Context) =>
    spans.begin(`${verb} ${name}`, SpanKind.INTERNAL, { 'hearsay.key': subject }, parent)
}

function noteRunner(span: Span, { ran, by }: OnceResult<unknown>): void {
  span.setAttribute('hearsay.ran', ran)
  withPeer(span, by)
}
