// The type of the option `tracing`.

/** The result of `openTelemetry()` from `hearsay/otel`. Pass it as the option `tracing`; its other content is private. */
export interface Tracing {
  /** Names the library that receives the spans. */
  readonly kind: 'opentelemetry'
}
