// The stored form of a connection: one line of JSON, `[id, room, user, meta]`. Readers ignore further
// items, so that a later release can add some.

import { exactJson } from '../../base/json.ts'

export interface Connection {
  /** Rises with each connection of a process run. */
  readonly id: number
  readonly room: string
  readonly user: string
  readonly meta: unknown
}

/** Throws `HEARSAY_CONFIG` for a `meta` that JSON would change. */
export function encodeLine({ id, room, user, meta }: Connection): string {
  const head = JSON.stringify([id, room, user])
  return meta === undefined ? head : `${head.slice(0, -1)},${exactJson('meta', meta)}]`
}

/** Undefined for an invalid line. `meta` is frozen, because all readers get the same object. */
export function decodeLine(line: string): Connection | undefined {
  try {
    const [id, room, user, meta]: unknown[] = JSON.parse(line)
    const isValid = typeof id === 'number' && typeof room === 'string' && typeof user === 'string'
    return isValid ? { id, room, user, meta: frozen(meta) } : undefined
  } catch {
    return undefined
  }
}

/** A reviver would make `JSON.parse` several times slower. */
function frozen(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  for (const part of Object.values(value)) frozen(part)
  return Object.freeze(value)
}
