// The wire formats, for the layers above the core. `public.ts` has the part that the package exports.

export { authorIn, nameAuthor, withoutAuthor } from './authors.ts'
export { crc32 } from './crc32.ts'
export * from './limits.ts'
export {
  LINK_FRAME_BYTES_MAX,
  LINK_LENGTH_BYTES,
  LINK_PLAIN_BYTES_MAX,
  LINK_SHARERS_MAX,
  LinkFrames,
} from './link-frames.ts'
export { decodeGreeting, encodeGreeting, type Greeting, REFUSALS_MAX } from './link-messages.ts'
export { deflate, Inflater } from './lzw.ts'
export {
  type Alive,
  type Dead,
  decodeMessage,
  encodeMessage,
  type Message,
  type NodeState,
  type Ping,
  type PushPull,
  type StreamMessage,
} from './messages.ts'
export { decodeOwnMessage, encodeOwnMessage, OWN_TAG } from './own-messages.ts'
export { PacketCodec } from './packet.ts'
export { type Cipher, KEY_ID_BYTES, Keyring, keyId, keyProblem, NONCE_BYTES } from './sealing.ts'
export { type CheckContext, checkMessage, checkNodeState } from './semantics.ts'
export { decodeSerfMessage, encodeSerfMessage } from './serf-messages.ts'
export type { WireSettings } from './settings.ts'
export * from './state-limits.ts'
export {
  decodeStateMessage,
  deltaItem,
  encodeBeats,
  encodeChunk,
  encodeItem,
  encodeMissing,
  encodePull,
  encodeRumor,
  encodeSync,
  type SyncItem,
} from './state-messages.ts'
export { type Delta, encodeDelta, type FeedRecord, type StateEntry } from './state-parts.ts'
export { packStream, type StreamRead, StreamReader } from './stream.ts'
export { decodeTags, encodeTags } from './tags.ts'
export { decodeMarks, encodeMarks } from './write-marks.ts'
