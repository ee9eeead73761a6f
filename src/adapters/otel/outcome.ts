// Ends a span with the outcome of its call. Invariant: the call has the result, the error and the
// unhandled rejection that it would have without the span, even if the SDK throws.

import { type Context, context, type Span, SpanStatusCode, trace } from '@opentelemetry/api'
import { isThenable } from '../../host/base/async/listeners.ts'
import type { Budget } from '../../host/base/budget.ts'
import { codeOf, isError } from '../../host/base/thrown.ts'

const TEXT_LENGTH_MAX = 1000
const STACK_LENGTH_MAX = 8000
const TYPE_LENGTH_MAX = 255
/** The heap that an open span of OpenTelemetry's SDK adds to its call, with its context and headers. */
const SPAN_BYTES = 2048

/** The copy of this file that begins a span also ends it. */
const budgetBySpan = new WeakMap<Span, Budget>()

/** Adds the result of a call to its span. */
export type Note<T> = (span: Span, result: T) => void

/**
 * Makes a call, and ends the span when its result has settled. Returns a new promise, since a handler on the
 * original would hide an unhandled rejection. A query builder starts at each `then`, so that is called once.
 */
export function endAfter<T>(span: Span, call: () => T, note?: Note<Awaited<T>>): T {
  const onResult = (result: unknown) => {
    note?.(span, result as Awaited<T>)
    end(span)
    return result
  }
  const onError = (error: unknown) => {
    fail(span, error)
    throw error
  }
  let result: unknown
  try {
    result = call()
  } catch (error) {
    return onError(error)
  }
  return (
    isThenable(result) ? Promise.resolve(result).then(onResult, onError) : onResult(result)
  ) as T
}

/** Runs a callback of the application with the span as the active one. */
export function within<T>(span: Span, parent: Context, callback: () => T): T {
  return context.with(trace.setSpan(parent, span), callback)
}

/** A span takes about as much heap as its call, so the tables of waiting calls must leave room for it. */
export function countUntilEnd(span: Span, budget: Budget): void {
  // A mock of the SDK may return one span for all calls.
  if (budgetBySpan.has(span)) return
  budgetBySpan.set(span, budget)
  budget.add(SPAN_BYTES)
}

export function end(span: Span): void {
  budgetBySpan.get(span)?.remove(SPAN_BYTES)
  budgetBySpan.delete(span)
  try {
    span.end()
  } catch {
    // A span processor of the application has thrown.
  }
}

export function fail(span: Span, error: unknown): void {
  markFailed(span, error)
  end(span)
}

/** `otherwise` is the type of a failure without an error. A thrown value that is no error may be a payload, and is left out. */
export function markFailed(span: Span, error: unknown, otherwise = '_OTHER'): void {
  try {
    span.setStatus({ code: SpanStatusCode.ERROR })
    if (isError(error)) recordError(span, error)
    else span.setAttribute('error.type', otherwise)
  } catch {
    // A getter of the error has thrown.
  }
}

function recordError(span: Span, error: Error & { code?: unknown; reason?: unknown }): void {
  const { code, name, reason } = error
  // The number of a `DOMException` says less than its name.
  const type = (typeof code === 'string' && code !== '' ? code : name).slice(0, TYPE_LENGTH_MAX)
  span.setAttribute('error.type', type)
  const isOurs = codeOf(error).startsWith('HEARSAY_')
  if (isOurs && typeof reason === 'string') span.setAttribute('hearsay.error.reason', reason)
  if (!span.isRecording() || (isOurs && mayQuotePayload(error, reason))) return
  const message = error.message.slice(0, TEXT_LENGTH_MAX)
  span.setStatus({ code: SpanStatusCode.ERROR, message })
  span.recordException({ name, message, stack: error.stack?.slice(0, STACK_LENGTH_MAX) ?? '' })
  // Some SDKs have just replaced it with the name.
  span.setAttribute('error.type', type)
}

/** hearsay's errors about a wrong value quote it: an argument, a message, or an answer, which has no `cause`. */
function mayQuotePayload(error: Error, reason: unknown): boolean {
  if (codeOf(error) === 'HEARSAY_CONFIG' || reason === 'invalid') return true
  return reason === 'failed' && (!error.cause || codeOf(error.cause) === 'HEARSAY_CONFIG')
}
