// The bytes of the messages that travel along the tree in one event.

import { type Parcel, sizeOf } from '../../network/links/parcel.ts'

export interface Batch<Message> {
  readonly run: number
  /** The publisher leaves, and sends no further batch. */
  readonly isLast: boolean
  readonly messages: readonly Message[]
}

/** The first byte of an event. Behind `fetched` stands the id of a large payload that holds the batch. */
export const FORM = { batch: 0, lastBatch: 1, fetched: 2 } as const
const HEAD_BYTES = 5
const LENGTH_BYTES = 4

/** How many of the first messages fit a batch of this size. */
export function countWithin(messages: readonly Parcel[], bytesMax: number): number {
  let free = bytesMax - HEAD_BYTES
  const end = messages.findIndex((message) => {
    free -= LENGTH_BYTES + sizeOf(message)
    return free < 0
  })
  return end < 0 ? messages.length : end
}

export function encodeBatch({ run, isLast, messages }: Batch<Parcel>): Uint8Array {
  const sizeBytes = messages.reduce((sum, one) => sum + LENGTH_BYTES + sizeOf(one), HEAD_BYTES)
  const bytes = new Uint8Array(sizeBytes)
  const view = new DataView(bytes.buffer)
  bytes[0] = isLast ? FORM.lastBatch : FORM.batch
  view.setUint32(1, run)
  let at = HEAD_BYTES
  for (const message of messages) {
    view.setUint32(at, sizeOf(message))
    bytes.set(message.head, at + LENGTH_BYTES)
    bytes.set(message.body, at + LENGTH_BYTES + message.head.length)
    at += LENGTH_BYTES + sizeOf(message)
  }
  return bytes
}

/** Undefined if it is malformed. Messages are copies, so listeners cannot change what other members fetch. */
export function decodeBatch(bytes: Uint8Array): Batch<Uint8Array> | undefined {
  const isLast = bytes[0] === FORM.lastBatch
  if (bytes.length < HEAD_BYTES || (bytes[0] !== FORM.batch && !isLast)) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const messages: Uint8Array[] = []
  for (let at = HEAD_BYTES; at < bytes.length;) {
    const from = at + LENGTH_BYTES
    if (from > bytes.length) return undefined
    at = from + view.getUint32(at)
    if (at === from || at > bytes.length) return undefined
    messages.push(new Uint8Array(bytes.subarray(from, at)))
  }
  return { run: view.getUint32(1), isLast, messages }
}
