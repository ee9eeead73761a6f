// The entry point `hearsay/wire`: the bytes of memberlist and Serf, for tools that read or write
// them.

export type { Acknowledgement, Ahead, Reach } from './acknowledgement.ts'
export { type Author, authorIn, nameAuthor, withoutAuthor } from './authors.ts'
export { decodeCaseMessage } from './case-messages.ts'
export { crc32 } from './crc32.ts'
export { decodeEventMessage } from './event-messages.ts'
export { decodeKeyMessage } from './key-messages.ts'
export * from './limits.ts'
export {
  LINK_FRAME_BYTES_MAX,
  LINK_LENGTH_BYTES,
  LINK_PLAIN_BYTES_MAX,
  LINK_SHARERS_MAX,
  LinkFrames,
  type LinkPiece,
} from './link-frames.ts'
export {
  decodeGreeting,
  encodeGreeting,
  type Greeting,
  isGreeting,
  REFUSALS_MAX,
} from './link-messages.ts'
export { deflate, Inflater, type InflateStatus } from './lzw.ts'
export {
  type Ack,
  type Alive,
  type Dead,
  decodeMessage,
  encodeMessage,
  type IndirectPing,
  type Message,
  type Nack,
  type NodeState,
  type Ping,
  type PushPull,
  type StreamError,
  type StreamMessage,
  type Suspect,
  TAG,
  type User,
  type UserStream,
} from './messages.ts'
export {
  decodeOwnMessage,
  encodeOwnMessage,
  encodeViewReply,
  OWN_TAG,
  type OwnMessage,
  type ReceiptReply,
  type ReceiptRequest,
  type ViewReply,
  type ViewRequest,
  type ViewRow,
} from './own-messages.ts'
export { PacketCodec, type Unpacked } from './packet.ts'
export { type Cipher, KEY_ID_BYTES, Keyring, keyId, keyProblem, NONCE_BYTES } from './sealing.ts'
export { type CheckContext, checkMessage, checkNodeState, isName } from './semantics.ts'
export {
  decodeSerfMessage,
  encodeSerfMessage,
  SERF_TAG,
  type SerfEvent,
  type SerfEventSlot,
  type SerfJoin,
  type SerfLeave,
  type SerfMessage,
  type SerfQuery,
  type SerfResponse,
  type SerfState,
} from './serf-messages.ts'
export type { WireSettings } from './settings.ts'
export * from './state-limits.ts'
export {
  /** @deprecated The name of `FEED_BYTES_MAX` in earlier releases. */
  FEED_BYTES_MAX as STREAM_BYTES_HELD_MAX,
  /** @deprecated The name of `FEED_KEYS_MAX` in earlier releases. */
  FEED_KEYS_MAX as STREAM_KEYS_MAX,
  /** @deprecated The name of `FEEDS_HELD_MAX` in earlier releases. */
  FEEDS_HELD_MAX as STREAMS_HELD_MAX,
  /** @deprecated The name of `GAPS_HELD_MAX` in earlier releases. */
  GAPS_HELD_MAX as ISLANDS_HELD_MAX,
  /** @deprecated The name of `GAPS_MAX` in earlier releases. */
  GAPS_MAX as ISLANDS_MAX,
} from './state-limits.ts'
export {
  deltaItem,
  /** @deprecated The name of `deltaItem` in earlier releases. */
  deltaItem as segmentItem,
  encodeBeats,
  encodeChunk,
  /** @deprecated The name of `encodeMissing` in earlier releases. */
  encodeMissing as encodeRoll,
  encodeMissing,
  /** @deprecated The name of `encodeMissingQuestion` in earlier releases. */
  encodeMissingQuestion as encodeRollQuestion,
  encodeMissingQuestion,
  encodeSync,
  type Fingerprint,
  type HashRange as PlaceRange,
  isStateMessage,
} from './state-messages.ts'
export type { EntryKind, FeedHash as Place, StateEntry, VersionRange } from './state-parts.ts'
export * from './state-public.ts'
export {
  /** @deprecated The name of `Delta` in earlier releases. */
  type Delta as Segment,
  /** @deprecated The name of `encodeDelta` in earlier releases. */
  encodeDelta as encodeSegment,
  /** @deprecated The name of `FeedRecord` in earlier releases. */
  type FeedRecord as StreamRecord,
} from './state-public.ts'
export { packStream, type StreamOptions, type StreamRead, StreamReader } from './stream.ts'
export { decodeTags, encodeTags, hasTags } from './tags.ts'
