// The hooks through which `hearsay/otel` traces a node. It wraps the public calls, so a node without the
// option runs none of its code. The option and the node may come from different copies of the package.

import type { Logger, Node } from '../../api/node-api.ts'
import type { Tracing } from '../../api/tracing-api.ts'
import type { Budget } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { partOf } from '../../base/copies.ts'
import { isObject, show } from '../../base/texts.ts'
import type { EndJob } from './jobs.ts'

/** The method of the option that wraps the calls of a new node. */
export const ATTACH: unique symbol = Symbol.for('hearsay.attach-tracing')
/** An option of `lock` and `acquire`: an `OnHold`. Unlike a read of the lock's signal, it changes no outcome. */
export const ON_HOLD: unique symbol = Symbol.for('hearsay.on-hold')
/** The property of a traced node that holds its `Tracer`. */
export const TRACER: unique symbol = Symbol.for('hearsay.tracer')

/** Runs when a lock is granted. The function that it returns runs once, when the lock is released or lost. */
export type OnHold = () => (loss: Error | undefined) => void

export interface TracingHost {
  readonly clock: Clock
  readonly logger: Logger
  /** Counts the heap of open spans. */
  readonly budget: Budget
}

export interface AttachableTracing extends Tracing {
  readonly [ATTACH]: (node: Node, host: TracingHost) => void
}

/** The span of a scheduled run. */
export interface TracedRun {
  readonly within: <T>(job: () => T) => T
  readonly end: (result: Parameters<EndJob>[0] | 'lost' | 'skipped', error?: unknown) => void
}

/** Traces the work of adapters that passes no public call. */
export interface Tracer {
  readonly scheduledRun: (key: string) => TracedRun
  readonly rateLimit: <T>(count: () => Promise<T>) => Promise<T>
}

export function attachTracing(tracing: Tracing, node: Node, host: TracingHost): void {
  ;(tracing as AttachableTracing)[ATTACH](node, host)
}

/** Undefined for a node without tracing. */
export function tracerOf(node: Node): Tracer | undefined {
  return partOf(node, TRACER)
}

export function tracingProblems(value: unknown): readonly string[] {
  if (value === undefined || value === false || (isObject(value) && ATTACH in value)) return []
  const got = typeof value === 'function' ? 'a function; call it' : show(value)
  return [`tracing: the result of openTelemetry() from hearsay/otel expected, got ${got}`]
}
