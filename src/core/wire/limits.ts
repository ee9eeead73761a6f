// All limits for received bytes, and all reasons for which bytes are dropped, in one file, so that
// the worst case of every decoder can be seen here.

/** Why received bytes were dropped. Metrics and tests list all of these. */
export const DROP_REASONS = [
  'size', // a datagram, frame, count or length outside its limits
  'label', // the label is missing, another one, or malformed
  'crypto', // not decryptable with any of our keys, or plain where sealed is required
  'crc', // the checksum does not match, or is cut short
  'compress', // not a valid LZW stream, or another algorithm
  'bomb', // decompresses to more than allowed
  'nesting', // a wrapper inside a wrapper that may only hold plain messages
  'compound_truncated', // the list of parts, or its last parts, are cut short
  'extra_ping', // more than one ping or indirect ping in a datagram
  'type', // a message type unknown or not allowed here
  'empty', // nothing left inside the envelope
  'msgpack', // the body is not what its type requires
  'name', // a node name is not UTF-8, too long, empty, or has control characters
  'addr', // an address of a wrong size, or one that cannot belong to a node
  'meta', // more than 512 bytes of meta
  'vsn', // versions missing, inconsistent, or without overlap with ours
  'state', // a member state other than 0 … 3
  'incarnation', // beyond the ceiling that leaves room to refute
  'truncated', // the stream ended inside a message
] as const

/** Why a message was dropped; part of the name of its counter. */
export type DropReason = (typeof DROP_REASONS)[number]

// ---- datagrams ----------------------------------------------------------------------

/** The largest UDP payload over IPv4; peers may send more than they are configured for. */
export const DATAGRAM_BYTES_MAX = 65_507
/** Limit for the decompressed size of one datagram. */
export const INFLATED_PACKET_BYTES_MAX = 65_536
/** Most messages in one compound. */
export const COMPOUND_PARTS_MAX = 255
/** Longest label. */
export const LABEL_BYTES_MAX = 255

// ---- fields -------------------------------------------------------------------------

/** Longest name of a member. */
export const NAME_BYTES_MAX = 255
/** Most bytes of tags, or of raw meta. */
export const META_BYTES_MAX = 512
/** 2³²−2: the highest incarnation an alive may carry. */
export const INCARNATION_MAX = 4_294_967_294
/** The highest incarnation in an accusation. It leaves room for one refutation. */
export const ACCUSED_INCARNATION_MAX = INCARNATION_MAX - 1

// ---- msgpack ------------------------------------------------------------------------

/** Most fields of a MessagePack struct. */
export const STRUCT_ENTRIES_MAX = 64
/** Most items of a MessagePack list or map. */
export const LIST_ENTRIES_MAX = 65_536

// ---- streams ------------------------------------------------------------------------

/** Limit for an encrypted frame, a user message, and the user state of a push/pull. */
export const STREAM_BYTES_MAX = 20 * 1_048_576
/** Limit for the decompressed size of one message on a stream, and for the bytes received for it. */
export const INFLATED_STREAM_BYTES_MAX = 2 * STREAM_BYTES_MAX
/** Limit for the ratio of decompressed to compressed bytes on a stream. LZW reaches about 1 370 to 1. */
export const INFLATE_RATIO_MAX = 1_500
/** A stream may decompress to this many bytes beyond what `INFLATE_RATIO_MAX` allows. */
export const INFLATE_SLACK_BYTES = 65_536
/** Members in one push/pull, whatever the options say. */
export const PUSH_PULL_NODES_HARD_MAX = 131_072
/**
 * Limit for one member in a push/pull, or the header of a message, on a stream of unknown length.
 */
export const STREAM_ITEM_BYTES_MAX = 65_536
/** The fewest bytes of a valid member in a push/pull. Compared with the number of bytes left, if that is known. */
export const NODE_STATE_BYTES_MIN = 20
/** About the most bytes that one call of `read` on a stream decompresses before it returns `busy`. */
export const STEP_INFLATED_BYTES = 262_144
/** The most members that one call of `read` on a stream decodes. */
export const STEP_ENTRIES = 256

// ---- keys and tags ------------------------------------------------------------------

/** Most keys in a keyring. */
export const KEYS_MAX = 8
/** The most rows of one reply with a member's view. */
export const VIEW_ROWS_MAX = 64

// ---- Serf ---------------------------------------------------------------------------

/** Most filters of a Serf query. */
export const QUERY_FILTERS_MAX = 16
/** The most names in one filter of a query. */
export const QUERY_NAMES_MAX = 1024
/**
 * The most slots of a Serf event buffer that are read; Serf has 512 unless configured otherwise.
 */
export const EVENT_SLOTS_MAX = 1024
/** The most events of one Lamport time that are read. */
export const SLOT_EVENTS_MAX = 64
