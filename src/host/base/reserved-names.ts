// Tells the library's own names from those of the application, and refuses a name that collides with an internal one.

import { configError, show } from './texts.ts'

/** The library's own requests never wait for a relay: fetches would block each other, and leases could expire. */
export const OWN_PREFIX = 'hearsay:'

const INTERNAL_USE = Symbol.for('hearsay.internal-use')

/** The options with which adapters and the agent use an internal name through the public API. */
export const AS_INTERNAL: object = { [INTERNAL_USE]: true }

export const isInternalUse = (options: unknown) => INTERNAL_USE in Object(options)

export function reservedError(what: 'event' | 'handler', name: string): Error {
  return configError(
    `${what} ${show(name)}: hearsay uses this name itself; choose one that does not begin with hearsay`,
  )
}

/** Handlers of the library are not announced, and run late too: a late release or hit still counts. */
export function isInternal(name: string): boolean {
  return name.startsWith(OWN_PREFIX)
}
