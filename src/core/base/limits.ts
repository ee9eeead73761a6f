// Limits that several layers enforce, and that the package does not export. Those of the wire are in
// wire/limits.ts and wire/state-limits.ts. A limit of one part stands beside its code.

/** Inbound streams at a time, in all and from one host; the newest is refused. */
export const ACCEPTED_STREAMS_MAX = 128
export const ACCEPTED_PER_HOST_MAX = 32
/** Longest name of a channel, request or topic on the wire. */
export const MESSAGE_NAME_BYTES_MAX = 255
/** The longest time to live of a key: a year. */
export const KEY_TTL_MS_MAX = 31_536_000_000
/** About the most bytes of an encoded entry of a feed, besides its key and value. */
export const ENTRY_OVERHEAD_BYTES = 20
/** The latest Unix time that a `Date` can hold. */
export const DATE_MS_MAX = 8.64e15
export const PORT_MAX = 65_535
