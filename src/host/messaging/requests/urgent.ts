// Selects the messages that overtake those of the application: hearsay's own requests, and their answers.

import { OWN_PREFIX } from '../../base/reserved-names.ts'

/** The requests about topics and large payloads belong to the application's messages, and keep their place. */
const ORDERED = /^hearsay:(subscribe|topic|(event-|message-)?payload|prefetch|holds$|keep$)/

export function isUrgent(name: string): boolean {
  return name.startsWith(OWN_PREFIX) && !ORDERED.test(name)
}
