// A small SDK that keeps its spans in a list, so that the quick tests need no further packages.
// test/adapters/tracing.test.ts uses OpenTelemetry's own SDK.

import { AsyncLocalStorage } from 'node:async_hooks'
import {
  type Attributes,
  type Context,
  type ContextManager,
  context,
  propagation,
  ROOT_CONTEXT,
  type Span,
  type SpanKind,
  type SpanOptions,
  type SpanStatus,
  SpanStatusCode,
  type TextMapPropagator,
  type Tracer,
  trace,
} from '@opentelemetry/api'

export interface Recorded {
  readonly name: string
  readonly kind: SpanKind | undefined
  readonly id: string
  readonly parentId: string | undefined
  readonly attributes: Attributes
  readonly exceptions: unknown[]
  hasFailed: boolean
  message?: string | undefined
  ends: number
}

type Step = 'start' | 'end' | 'inject' | 'extract'

/** Registers itself until it is disposed. */
export class Recorder implements Disposable {
  /** The spans of hearsay, in the order of their starts. */
  readonly spans: Recorded[] = []
  /** These steps throw, as a faulty span processor or propagator would. */
  faults: readonly Step[] = []
  readonly #nameById = new Map<string, string>()

  constructor() {
    const tracerOf = (scope: string) => ({
      startSpan: (name: string, options?: SpanOptions, parent = context.active()) =>
        this.#start(scope, name, options, parent),
    })
    trace.setGlobalTracerProvider({ getTracer: (scope) => tracerOf(scope) as Tracer })
    context.setGlobalContextManager(contextManager())
    propagation.setGlobalPropagator(this.#propagator())
  }

  named(name: string): Recorded[] {
    return this.spans.filter((span) => span.name === name)
  }

  /** Each span as `parent > name`, and with `!` if it has failed. */
  tree(): string[] {
    const parentOf = ({ parentId = '' }: Recorded) => this.#nameById.get(parentId) ?? 'root'
    return this.spans.map((span) => `${parentOf(span)} > ${span.name}${span.hasFailed ? ' !' : ''}`)
  }

  /** The name of the active span. */
  active(): string | undefined {
    return this.#nameById.get(trace.getSpanContext(context.active())?.spanId ?? '')
  }

  [Symbol.dispose](): void {
    for (const api of [trace, context, propagation]) api.disable()
  }

  #fault(step: Step): void {
    if (this.faults.includes(step)) throw new Error(`the SDK fails to ${step}`)
  }

  #start(scope: string, name: string, options: SpanOptions | undefined, parent: Context): Span {
    const isOurs = scope === 'hearsay'
    if (isOurs) this.#fault('start')
    const id = String(this.#nameById.size + 1).padStart(16, '0')
    const one: Recorded = {
      name,
      kind: options?.kind,
      id,
      parentId: trace.getSpanContext(parent)?.spanId,
      attributes: { ...options?.attributes },
      exceptions: [],
      hasFailed: false,
      ends: 0,
    }
    this.#nameById.set(id, name)
    if (isOurs) this.spans.push(one)
    const change = (target: object, values: object) => {
      if (one.ends > 0) throw new Error(`the span ${name} has ended`)
      Object.assign(target, values)
      return span
    }
    const span: Span = Object.assign(trace.wrapSpanContext(spanContextOf(id)), {
      isRecording: () => one.ends === 0,
      setAttribute: (key: string, value: unknown) => change(one.attributes, { [key]: value }),
      setAttributes: (values: Attributes) => change(one.attributes, values),
      setStatus: ({ code, message }: SpanStatus) =>
        change(one, { hasFailed: code === SpanStatusCode.ERROR, message }),
      recordException: (exception: unknown) => void one.exceptions.push(exception),
      end: () => {
        one.ends++
        if (isOurs) this.#fault('end')
      },
    })
    return span
  }

  #propagator(): TextMapPropagator {
    return {
      fields: () => ['traceparent'],
      inject: (active, carrier, setter) => {
        this.#fault('inject')
        const id = trace.getSpanContext(active)?.spanId
        if (id !== undefined) setter.set(carrier, 'traceparent', id)
      },
      extract: (active, carrier, getter) => {
        this.#fault('extract')
        const id = getter.get(carrier, 'traceparent')
        return id === undefined ? active : trace.setSpanContext(active, spanContextOf(String(id)))
      },
    }
  }
}

/** Runs the work in a span of the application. */
export function inSpan<T>(name: string, work: () => T): T {
  const span = trace.getTracer('shop').startSpan(name)
  return context.with(trace.setSpan(context.active(), span), work)
}

const spanContextOf = (spanId: string) => ({ spanId, traceId: '1'.repeat(32), traceFlags: 1 })

function contextManager(): ContextManager {
  const storage = new AsyncLocalStorage<Context>()
  const manager: ContextManager = {
    active: () => storage.getStore() ?? ROOT_CONTEXT,
    with: (active, call, self, ...values) => storage.run(active, () => call.apply(self, values)),
    bind: (_active, target) => target,
    enable: () => manager,
    disable() {
      storage.disable()
      return manager
    },
  }
  return manager
}
