// Tells the library's own names from those of the application, and warns of a name that collides
// with an internal one. The call still goes ahead.

import type { Logger } from '../api/node-api.ts'
import { warnOnce } from './warning-limit.ts'

/** The library's own requests never wait for a relay: fetches would block each other, and leases could expire. */
export const OWN_PREFIX = 'hearsay:'

const INTERNAL_USE = Symbol.for('hearsay.internal-use')

/** The options with which adapters and the agent use an internal name through the public API. */
export const AS_INTERNAL: object = { [INTERNAL_USE]: true }

const TEXT = {
  event:
    'hearsay uses this event name itself, so no listener receives the event; choose a name that does not begin with hearsay:',
  handler:
    'this handler has a name that hearsay reserves, and may replace one that locks, topics or limits need; choose a name that does not begin with hearsay',
} as const

export function warnOfReserved(
  logger: Logger,
  kind: keyof typeof TEXT,
  name: string,
  options?: unknown,
): void {
  if (!(INTERNAL_USE in Object(options))) warnOnce(logger, { [kind]: name }, TEXT[kind], name)
}

/** Handlers of the library are not announced, and run late too: a late release or hit still counts. */
export function isInternal(name: string): boolean {
  return name.startsWith(OWN_PREFIX) || name.startsWith('hearsay limits')
}
