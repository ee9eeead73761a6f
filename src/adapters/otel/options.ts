// Adds to the options of a call without changing the caller's object, and carries the trace context in
// the headers of a message. Wrong options pass unchanged, so that the call refuses them as usual.

import {
  type Context,
  context,
  propagation,
  ROOT_CONTEXT,
  type Span,
  type TextMapGetter,
  trace,
} from '@opentelemetry/api'
import type { MessageHeaders, MessageOptions } from '../../host/api/messages-api.ts'
import { payloadBytes } from '../../host/base/payload.ts'
import { isInternal } from '../../host/base/reserved-names.ts'
import { isObject } from '../../host/base/texts.ts'
import { HEADERS_BYTES_MAX } from '../../host/network/links/parcel.ts'

/** The names that `hearsay/next` and `hearsay/graphql` use for themselves. They lack the prefix of the others. */
const OF_ADAPTERS: readonly unknown[] = ['next:digest', 'next:table', 'graphql*']
/** No character takes more bytes as JSON. */
const ESCAPE_BYTES = 6
/** An inherited getter may read a private field, so it runs on the caller's object. */
const ON_ORIGINAL: ProxyHandler<object> = { get: (original, key) => Reflect.get(original, key) }
/** Headers that an application has copied from HTTP may have their names in any letter case. */
const IN_ANY_CASE: TextMapGetter<MessageHeaders> = { get: headerOf, keys: Object.keys }

/** Whether a request, topic or channel belongs to the application. */
export function isTraced(name: unknown): name is string {
  return typeof name === 'string' && !isInternal(name) && !OF_ADAPTERS.includes(name)
}

export function withOption<T extends object>(
  options: T | undefined,
  key: string | symbol,
  value: unknown,
): T | undefined {
  if (options === undefined) return { [key]: value } as T
  if (!isObject(options)) return options
  const copy = Object.assign({ [key]: value, ...options }, { [key]: value })
  if (Object.getPrototypeOf(options) === Object.prototype) return copy
  return Object.setPrototypeOf(copy, new Proxy(options, ON_ORIGINAL))
}

/** The caller's own headers win. Headers that leave no room travel without the context. */
export function withContext<T extends MessageOptions>(
  options: T | undefined,
  span: Span,
  parent: Context,
): T | undefined {
  const given = options?.headers
  if (given !== undefined && !mayExtend(given)) return options
  // The caller's own context wins. It travels under the standard name, in lower case.
  const traceparent = given && headerOf(given, 'traceparent')
  const headers = traceparent === undefined ? headersOf(span, parent) : { traceparent }
  if (headers === undefined) return options
  const all = given === undefined ? headers : { ...headers, ...definedOf(given) }
  return fits(all) ? withOption(options, 'headers', all) : options
}

/** The context of the sender. That of the registration may have a span that ended long ago. */
export function contextOf({ headers }: { readonly headers: MessageHeaders }): Context {
  try {
    return propagation.extract(ROOT_CONTEXT, headers, IN_ANY_CASE)
  } catch {
    return ROOT_CONTEXT
  }
}

/** A context without a span. Some SDKs keep a trace outside of spans too, and only their propagator begins another. */
export function newContext(): Context {
  return contextOf({ headers: {} })
}

function mayExtend(given: MessageHeaders): boolean {
  return isObject(given) && !(Symbol.iterator in given) && given.traceparent === undefined
}

function headerOf(headers: MessageHeaders, name: string): string | undefined {
  if (headers[name] !== undefined) return headers[name]
  for (const other in headers)
    if (other.toLowerCase() === name && headers[other] !== undefined) return headers[other]
  return undefined
}

function definedOf(given: MessageHeaders): MessageHeaders {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
}

/** Undefined if the application's propagator writes nothing, or throws. */
function headersOf(span: Span, parent: Context): MessageHeaders | undefined {
  const headers: Record<string, string> = {}
  let isEmpty = true
  const set = (_carrier: unknown, name: string, value: unknown) => {
    headers[name] = String(value)
    isEmpty = false
  }
  try {
    const wanted = trace.setSpan(parent, span)
    // Some propagators accept only the active context. Without a context manager, `with` activates none.
    context.with(wanted, () => {
      const active = context.active()
      propagation.inject(trace.getSpan(active) === span ? active : wanted, headers, { set })
    })
  } catch {
    return undefined
  }
  return isEmpty ? undefined : headers
}

function fits(headers: MessageHeaders): boolean {
  let length = 1
  for (const name in headers) {
    const value = headers[name]
    if (typeof value !== 'string') return false
    length += name.length + value.length + 1
  }
  if (length * ESCAPE_BYTES <= HEADERS_BYTES_MAX) return true
  return payloadBytes(headers).length <= HEADERS_BYTES_MAX
}
