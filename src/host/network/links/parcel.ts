// A message on its way to members: a head, and the bytes of a large payload as the application gave
// them, which saves a copy.

export interface Parcel {
  readonly head: Uint8Array
  /** Empty unless the payload is large. */
  readonly body: Uint8Array
  /** The number of messages in a burst, each of which counts against the limit of a queue. */
  readonly count?: number
}

/** The largest payload of a message. */
export const PAYLOAD_BYTES_MAX = 32 * 1_048_576
/** The most bytes of the headers of a message, as JSON. W3C baggage alone may have 8 KiB. */
export const HEADERS_BYTES_MAX = 32_768
/** From here on, bytes are sent from where they are. */
export const LARGE_BYTES = 16_384
export const NO_BYTES: Uint8Array = new Uint8Array(0)
export const EMPTY_PARCEL: Parcel = { head: NO_BYTES, body: NO_BYTES }

export function sizeOf({ head, body }: Parcel): number {
  return head.length + body.length
}
