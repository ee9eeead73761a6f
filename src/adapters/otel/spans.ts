// Begins the spans of one node, with the SDK that is registered at that moment, and limits their names.

import {
  type Attributes,
  type Context,
  INVALID_SPAN_CONTEXT,
  type Span,
  SpanKind,
  type Tracer,
  type TracerProvider,
  trace,
} from '@opentelemetry/api'
import { warnOnce } from '../../host/base/warning-limit.ts'
import { seriesNames } from '../../host/reports/activity/locks.ts'
import { NAMES_MAX } from '../../host/reports/activity/rows.ts'
import type { TracingHost } from '../../host/reports/activity/tracing.ts'
import { countUntilEnd } from './outcome.ts'

const SUBJECT_LENGTH_MAX = 255
/** All copies of the API's version 1 find the SDK here. A copy ignores one that an older minor version has registered. */
const REGISTRY = Symbol.for('opentelemetry.js.api.1')
const OLDER_API =
  "spans are lost: the SDK uses an older @opentelemetry/api than hearsay does; add the SDK's version to your dependencies, and check with npm ls @opentelemetry/api"

/** Gives the form of a key or name that stands in the name of a span. */
export type NameOf = (subject: string) => string

export class Spans {
  readonly #member: string
  readonly #host: TracingHost
  #provider: TracerProvider | undefined
  #tracer: Tracer | undefined

  constructor(member: string, host: TracingHost) {
    this.#member = member
    this.#host = host
    this.#checkApi()
  }

  /** Returns a function that gives one of about 100 names, with `*` for ids, as in the metrics of locks. */
  names(): NameOf {
    const seriesOf = seriesNames(this.#host.clock)
    const withoutIds = new Set<string>()
    return (subject) => {
      if (withoutIds.has(subject)) return subject
      const name = seriesOf(subject)
      if (name === subject && withoutIds.size < NAMES_MAX) withoutIds.add(name)
      return name
    }
  }

  /** Whether a context has a span. Frequent calls begin no trace of their own. */
  isInTrace(parent: Context): boolean {
    if (trace.getSpan(parent) !== undefined) return true
    this.#checkApi()
    return false
  }

  /**
   * Never throws: a sampler or a span processor of the application must not fail the call. The SDK copies the
   * attributes of the start three times, so those are only the ones that samplers need.
   */
  begin(name: string, kind: SpanKind, attributes: Attributes, parent: Context): Span {
    try {
      // Unless they are asked for a root, some SDKs give all spans without a parent the same trace.
      const root = trace.getSpan(parent) === undefined
      const span = this.#currentTracer().startSpan(name, { kind, attributes, root }, parent)
      span.setAttribute('hearsay.member', this.#member)
      // A handler that never answers would count for ever, although its span is freed.
      const isOfHandler = kind === SpanKind.SERVER || kind === SpanKind.CONSUMER
      if (!isOfHandler && span.isRecording()) countUntilEnd(span, this.#host.budget)
      return span
    } catch {
      return trace.wrapSpanContext(trace.getSpanContext(parent) ?? INVALID_SPAN_CONTEXT)
    }
  }

  /** A tracer from before the start of the SDK would stay silent if the SDK has another copy of the API. */
  #currentTracer(): Tracer {
    const provider = this.#checkApi()
    if (provider !== this.#provider || this.#tracer === undefined) {
      this.#tracer = provider.getTracer('hearsay')
      this.#provider = provider
    }
    return this.#tracer
  }

  /** Returns the provider that this copy of the API uses, and warns if it is not the registered one. */
  #checkApi(): TracerProvider {
    const provider = trace.getTracerProvider()
    const registry = Reflect.get(globalThis, REGISTRY)
    if (registry?.trace !== undefined && registry.trace !== provider)
      warnOnce(this.#host.logger, { apiOfSdk: registry.version }, OLDER_API)
    return provider
  }
}

/** Names the other member of a call, if it has one. */
export function withPeer(span: Span, peer: unknown): Span {
  if (typeof peer === 'string') span.setAttribute('hearsay.peer', subjectOf(peer))
  return span
}

/** The start of a key or name. The call itself refuses one that is no string. */
export function subjectOf(name: unknown): string {
  return typeof name === 'string' ? name.slice(0, SUBJECT_LENGTH_MAX) : ''
}
