// Publishes for adapters. Like a client of Redis, their callers do not wait for subscribers.

import { HearsayError } from '../core/index.ts'
import type { Topic } from '../host/api/messages-api.ts'
import type { Payload } from '../host/api/state-api.ts'
import { PAYLOAD_BYTES_MAX } from '../host/network/links/parcel.ts'
import { warn } from './warn.ts'

/** A topic whose `publish` waits for no subscriber. */
export type AdapterTopic = Topic<Payload, Payload, void>
export const NO_RECEIPTS = { receipts: false } as const

/** Throws at once if the message is too large. Rejects if the queue is full, or the node has closed. */
export function publish(topic: AdapterTopic, bytes: Uint8Array): Promise<void> {
  checkSize(bytes)
  return topic.publish(bytes)
}

/** Throws `HEARSAY_TOO_LARGE` if no member would take the message. */
export function checkSize({ length }: Uint8Array): void {
  if (length <= PAYLOAD_BYTES_MAX) return
  const text = `the message has ${length} bytes, and the limit is ${PAYLOAD_BYTES_MAX}`
  throw new HearsayError('HEARSAY_TOO_LARGE', `${text}; send a reference to it instead`)
}

/** Warns of a full queue or a closed node, for a caller that has no promise. The node itself reports members that are unreachable. */
export function warnOfLoss(error: unknown): void {
  if (error instanceof HearsayError && error.code === 'HEARSAY_NOT_TAKEN') return
  warn('an adapter dropped a message', error)
}
