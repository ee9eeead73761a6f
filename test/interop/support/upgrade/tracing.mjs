// Sets up OpenTelemetry for traffic.mjs.

import { createRequire } from 'node:module'
import { context, propagation, trace } from '@opentelemetry/api'

const sdkPart = (name) =>
  createRequire(new URL('../../../adapters/otel/', import.meta.url))(`@opentelemetry/${name}`)

/** Adds the spans of orders to `spans`, and returns the option `tracing`. */
export async function startTracing(load, spans) {
  const onEnd = (span) => {
    const { name, parentSpanContext: parent } = span
    if (name.endsWith('order'))
      spans.push({ name, id: span.spanContext().spanId, parent: parent?.spanId })
  }
  const { TracerProvider } = sdkPart('sdk-trace')
  const { AsyncLocalStorageContextManager } = sdkPart('context-async-hooks')
  const spanProcessors = [{ onStart() {}, onEnd }]
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors }))
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
  propagation.setGlobalPropagator(new (sdkPart('core').W3CTraceContextPropagator)())
  return (await load('adapters/otel')).openTelemetry()
}
