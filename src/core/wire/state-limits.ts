// All limits of replicated state: for a node's own keys, for the state of all members, and for
// messages.

// ---- one entry ------------------------------------------------------------------------

/** Longest key of replicated state. For a shared key, the prefix with the name of its map counts too. */
export const KEY_BYTES_MAX = 256
/** Largest value of a key, own or shared. */
export const VALUE_BYTES_MAX = 65_536
/** Largest slot of a shared key: a value, with its timestamp, writers and expiry time. */
export const SLOT_BYTES_MAX = VALUE_BYTES_MAX + 512
/** A writer does not gossip larger values. Members get them by anti-entropy, or over a stream. */
export const PACKET_VALUE_BYTES_MAX = 900

// ---- one feed, and all feeds ----------------------------------------------------------

/**
 * Keys of one feed, with tombstones, at which writes of new keys stop. Deletions, presence and
 * received state may exceed it.
 */
export const FEED_KEYS_MAX = 10_000
/** At this many tombstones of its own keys, a node collects them without waiting for other members. */
export const DELETED_KEYS_MAX = 8000
/**
 * From this many tombstones of its own keys on, a node collects them without waiting for failed
 * members. With this many shared keys to collect, it waits only a limited time for agreement.
 */
export const DELETED_KEYS_PRESSING = 6000
/**
 * Bytes of one feed at which writes that add bytes stop. Deletions, presence and received state may
 * exceed it.
 */
export const FEED_BYTES_MAX = 8 * 1_048_576
/** Above this size, a node's own keys or its shared writes cause a warning. */
export const OWN_BYTES_WARNED = 1_048_576
/** Feeds at which a node refuses further ones from other members. Compacted feeds may exceed it. */
export const FEEDS_HELD_MAX = 20_000
/**
 * Keys of all members at which a node's writes of new keys stop. Deletions, presence and received
 * state may exceed it.
 */
export const STATE_KEYS_HELD_MAX = 100_000
/**
 * Bytes of all members at which a node's writes that add bytes stop. Deletions, presence and
 * received state may exceed it.
 */
export const STATE_BYTES_HELD_MAX = 64 * 1_048_576
/** Most ranges of versions held above a gap, for one feed. */
export const GAPS_MAX = 64
/** Most ranges of versions held above a gap, for all feeds together. */
export const GAPS_HELD_MAX = 50_000
/** Most versions in one range of a delta. */
export const VERSIONS_SPANNED_MAX = 4_294_967_296

// ---- messages ---------------------------------------------------------------------------

/** Most entries in any delta, and in all deltas of one answer to a pull together. */
export const CHUNK_ENTRIES_MAX = 1000
/** Budget for the deltas in one answer to a pull, by their estimated size. */
export const CHUNK_BYTES_MAX = 262_144
/** Upper bound for an encoded answer to a pull, with room for headers and one more entry. */
export const CHUNK_MESSAGE_BYTES_MAX = CHUNK_BYTES_MAX + SLOT_BYTES_MAX + 8192

/** Largest value of an entry: of a member's own keys (channel 0), or of shared ones. */
export function entryBytesMax(channel: number): number {
  return channel === 0 ? VALUE_BYTES_MAX : SLOT_BYTES_MAX
}
