// The entry point `hearsay/core`: the core as a state machine without I/O, and its contract.

export { Address, type AddressKey, addressKey, ipText, ipv4, isMappedIpv4 } from './base/address.ts'
export { AssertionError, assert } from './base/assert.ts'
export { concat, equalBytes } from './base/bytes.ts'
export {
  BeatHistory,
  type NormalRules,
  type PhiRules,
  phiExponential,
  phiNormal,
} from './base/phi.ts'
export { Random } from './base/random.ts'
export {
  type Application,
  type Config,
  type CoreOptions,
  checkTunables,
  defaultOf,
  LIST_ITEMS_MAX,
  makeConfig,
  type Network,
  type OptionName,
  optionTable,
  type Profile,
  type Tunables,
} from './contract/config.ts'
export { HearsayError, type HearsayErrorCode, type HearsayErrorDetails } from './contract/errors.ts'
export type * from './contract/io.ts'
export type {
  /** @deprecated The name of `AgreementView` in earlier releases. */
  AgreementView as SweepView,
  /** @deprecated The name of `Quorum` in earlier releases. */
  Quorum as Acks,
} from './contract/io.ts'
export {
  announcesHearsay,
  announcesLeaf,
  HEARSAY_TAG,
  hearsayVersion,
  MARK,
  metaOfTags,
  sizeOfTags,
  withOffers,
} from './contract/meta.ts'
export { stateMetrics } from './contract/state-figures.ts'
export { Core } from './core.ts'
export {
  FileContents,
  /** @deprecated The name of `FileContents` in earlier releases. */
  FileContents as Book,
  type KeptCopy,
  type KeptFeed,
  /** @deprecated The name of `KeptFeed` in earlier releases. */
  type KeptFeed as KeptStream,
} from './disk/contents.ts'
export { encodeFrame } from './disk/frames.ts'
export {
  type CopyId,
  type CopyRecord,
  type DiskOwner,
  encodeRecord,
  type KeptEntry,
} from './disk/records.ts'
export { type Recovery, recover } from './disk/recovery.ts'
export {
  type DiskJob,
  type Durability,
  WriteQueue,
  /** @deprecated The name of `WriteQueue` in earlier releases. */
  WriteQueue as Scribe,
} from './disk/write-queue.ts'
export { TOPIC_EVENT } from './events/log/events.ts'
export { type CoreParts, wireSettings } from './kernel/assemble.ts'
export { KEY_MESSAGES_MAX } from './kernel/key-use.ts'
export { pushPullIntervalMs } from './kernel/members/periodic-repair.ts'
export { checkContext } from './kernel/port/networks.ts'
export { crashCheckMs } from './kernel/swim/crash-check.ts'
export { confirmationsNeeded, suspicionLengthMs, suspicionMinMs } from './kernel/swim/suspicion.ts'
export { transmitLimit } from './kernel/tables/transmit-queue.ts'
export { ClusterSize, type Headcount } from './majority/cluster-size.ts'
export { majorityOf } from './majority/majority.ts'
export { SILENT_PHI } from './state/heartbeats.ts'
export { type Lattice, Lattices, slotKey, slotPlace } from './state/lattices/index.ts'
export { tableOf } from './state/lattices/tables.ts'
export { decodeLedger } from './state/ledger.ts'
export type { Cipher } from './wire/sealing.ts'
export { encodeTunnelHello } from './wire/tunnel-hello.ts'
export { type Turn, turnsOf, withStep } from './with-step.ts'
