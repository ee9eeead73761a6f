// The type of a route of the HTTP API: a row of the table in routes.ts.

import type * as v from 'valibot'

/** `open` needs no token. `tokenForReads: false` also opens `read`, on this machine. */
export type Scope = 'open' | 'read' | 'write' | 'admin'

/** True if routes of this scope change nothing. */
export function isReading(scope: Scope): boolean {
  return scope === 'open' || scope === 'read'
}

export type Schema = v.GenericSchema<unknown, unknown>

export interface Route {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  /** `:name` stands for one percent-encoded part. */
  readonly path: string
  readonly scope: Scope
  readonly does: string
  /** The answer needs requests to other members, so the rate is limited. */
  readonly asksMembers?: true
  readonly query: v.ObjectSchema<v.ObjectEntries, undefined>
  /** Undefined if the route takes no body; `value` for the bytes of a value to store. */
  readonly body: Schema | 'value' | undefined
  readonly answer:
    | { readonly kind: 'json'; readonly shape: Schema }
    /** JSON, or only the value as text or bytes if `Accept` asks for that. */
    | { readonly kind: 'value'; readonly shape: Schema }
    | { readonly kind: 'text'; readonly about: string }
    | { readonly kind: 'stream'; readonly about: string }
  /** Error codes of this route, beyond those that every route can return. */
  readonly errors: readonly string[]
}
