// The parts of replicated state in one node. Their code is in `../state/`; the files in this folder connect
// them.

import { Timers } from '../base/timers.ts'
import { Budget } from '../counters.ts'
import type { Millis } from '../io.ts'
import type { Agreement } from '../state/agreement.ts'
import { AnsweredPulls } from '../state/answered-pulls.ts'
import { Beats } from '../state/beats.ts'
import { HybridClock, type Stamp } from '../state/clock.ts'
import { CountedMembers } from '../state/counted-members.ts'
import type { FeedId } from '../state/feed-id.ts'
import { HeldVersions } from '../state/held-versions.ts'
import { InvalidMessages } from '../state/invalid-messages.ts'
import { Lattices } from '../state/lattices/index.ts'
import { Leases } from '../state/leases.ts'
import { Overload } from '../state/overload.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import { PeerClocks } from '../state/peer-clocks.ts'
import { Pulls } from '../state/pulls.ts'
import { RecentMaximum } from '../state/recent-maximum.ts'
import { RecentValues } from '../state/recent-values.ts'
import type { RoomFor } from '../state/room.ts'
import { RumorPool } from '../state/rumor-pool.ts'
import { Slots } from '../state/slots.ts'
import { Stability } from '../state/stability.ts'
import { type Feed, Store } from '../state/store.ts'
import { Waits } from '../state/waits.ts'
import {
  ISLANDS_HELD_MAX,
  STATE_BYTES_HELD_MAX,
  STATE_KEYS_HELD_MAX,
  STREAM_BYTES_HELD_MAX,
  STREAM_KEYS_MAX,
  STREAMS_HELD_MAX,
} from '../wire/state-limits.ts'
import type { Delta } from '../wire/state-parts.ts'
import type { DiskProgress } from './disk-progress.ts'

/** The timers of replicated state; handlers.ts connects them to code. */
export type StateTask =
  | 'tell'
  | 'tell-again'
  | 'pass-on'
  | 'sync'
  | 'expire'
  | 'leases'
  | 'collect'
  | 'acks'
  | 'fetch'
  | 'pull'
  | 'forget'
  | 'flush'
  | 'relief'
  | 'stalls'

export interface EarlyFeed {
  readonly feed: string
  /** Its writer. */
  readonly node: string
}

/** A delta that was refused because its stamps are in the future. */
export interface Early extends FeedId {
  readonly upTo: number
  /** The latest stamp, or the generation, by the clock of the writer. */
  readonly ms: number
}

export interface Handover {
  /** The leave continues then at the latest. */
  readonly untilMs: Millis
  /** When other members were last asked to take our writes. */
  askedMs: Millis
  readonly then: () => void
}

/** The conditions under which a delta is accepted. */
export interface Acceptance {
  /** Accepts own keys of unknown members as well. */
  readonly unknownOwners: boolean
  readonly roomFor: RoomFor
}

/** One fetched part that is being applied. */
export interface FetchedPart extends Acceptance {
  readonly deltas: readonly Delta[]
  /** Its deltas are passed on as rumors. */
  readonly spreads: boolean
  /** Called once all of it is applied. */
  readonly finished: () => void
  /** The index of the next delta, and the progress if it is large. */
  at: number
  slicing: Slicing | undefined
}

/** The progress with a large delta: entries checked, and applied. */
export interface Slicing {
  checked: number
  applied: number
  latest: Stamp | undefined
}

export interface ReplicationState {
  readonly store: Store
  /** The versions of our own keys that other members hold. */
  readonly acknowledged: HeldVersions
  /** The versions of our shared keys that other members hold. */
  readonly sharedAcknowledged: HeldVersions
  readonly rumors: RumorPool
  readonly pulls: Pulls
  /** Fetched parts that are not applied yet. */
  readonly fetchedParts: FetchedPart[]
  /** Fetches of other members that are being answered. */
  readonly answeredPulls: AnsweredPulls
  /** Bytes of state a second that go out in datagrams. */
  readonly egress: Budget
  /** Bytes of state a second that others may fetch. */
  readonly catchUp: Budget
  /** Whether the event loop is late, so that some work is postponed. */
  readonly overload: Overload
  /** Comparisons that are answered a second. */
  readonly answers: Budget
  /** How often a new generation may begin: two nodes with one name must not race. */
  readonly claims: Budget
  /** The feed of own keys, once there is one. */
  owned: OwnFeed | undefined
  /** Channels that wait for a new generation. */
  readonly renewing: Set<number>
  /** What is on disk, with the option `dataDir`. */
  disk: DiskProgress | undefined
  /** The feed of shared keys of this run, once there is one. */
  shared: OwnFeed | undefined
  /** The version up to which members of an earlier release have taken it over. */
  ended: number
  readonly lattices: Lattices
  /** All shared keys: their slots and merged values. */
  readonly slots: Slots
  /** When shared keys expire, by `slotKey`, in wall clock time. */
  readonly slotEnds: Timers<string>
  /** Shared keys that are bound to runs of members. */
  readonly leases: Leases
  readonly clock: HybridClock
  /** The latest stamp of another member. */
  receivedStampMs: Millis
  readonly peerClocks: PeerClocks
  /** The last question for the time of others; answers carry the same salt. */
  clockQuestion: { readonly salt: number; readonly atMs: Millis }
  /** The wall clock of this machine minus machine time. */
  machineOffsetMs: Millis
  /** How far recent stamps of others were ahead of our clock. */
  readonly ahead: RecentMaximum
  /** By member, the last refused delta of own keys, and of shared keys. */
  readonly early: RecentValues<Early>
  readonly sharedEarly: RecentValues<Early>
  /** When this node started. */
  startedMs: Millis
  /** Refused feeds, and when to fetch them again. */
  readonly earlyFeeds: Timers<EarlyFeed>
  /** Commands that wait for a quorum: writes, and `sync()`. */
  readonly waits: Waits
  /** The members that count for majorities and tombstones. */
  readonly counted: CountedMembers
  /** The agreement that is being reached, and the time of the last complete one. */
  agreement: Agreement | undefined
  agreedMs: Millis
  /** This node lacks writes whose tombstones others have forgotten. */
  isBehind: boolean
  /** When this node last forgot a slot. */
  forgotMs: Millis
  /** Until then, feeds that are empty since this day or longer are dropped for lack of room. */
  droppedEarly: { readonly day: number; readonly untilMs: Millis }
  /** When a member last returned that may lack a feed of own keys. */
  readonly wokenMs: WeakMap<Feed, Millis>
  /** Whether the log says that members of an earlier release keep this one from forgetting. */
  hasLoggedMixed: boolean
  /** How often everything may be fetched because checksums differ. */
  readonly repairs: Budget
  /** Feeds with entries of earlier releases. */
  readonly legacyFeeds: Set<string>
  readonly stability: Stability
  /** The last comparison that this node began for the present agreement. */
  opening:
    | { readonly salt: number; readonly name: string; readonly agreement: Agreement }
    | undefined
  /** While leaving: what happens once other members hold our feeds. */
  handover: Handover | undefined
  /** Members to compare with in this round; newcomers come first. */
  partners: string[]
  readonly newcomers: Set<string>
  /** When a feed last changed, or a comparison found a difference. */
  differedMs: Millis
  /** When the last rumors were sent. */
  spreadMs: Millis
  /** Bytes a second for writes that go to all members directly. */
  readonly toAll: Budget
  /** How often packets may go to neighbours, and whose turn it is. */
  readonly passes: Budget
  turn: number
  /** By neighbour: feeds for which it waits for a receipt. */
  readonly receipts: Map<string, Set<string>>
  /** Members that send invalid messages. */
  readonly invalidMessages: InvalidMessages
  /** Heartbeats of state loops, and when our last one was sent. */
  readonly beats: Beats
  beatMs: Millis
}

const EGRESS_BYTES_PER_SECOND = 262_144
const CATCH_UP_BYTES_PER_SECOND = 8 * 1_048_576

/** The state of a node that has just started. */
export function makeReplicationState(): ReplicationState {
  const lattices = new Lattices()
  return {
    store: new Store({
      feedKeysMax: STREAM_KEYS_MAX,
      feedBytesMax: STREAM_BYTES_HELD_MAX,
      feedsMax: STREAMS_HELD_MAX,
      keysMax: STATE_KEYS_HELD_MAX,
      bytesMax: STATE_BYTES_HELD_MAX,
      islandsMax: ISLANDS_HELD_MAX,
    }),
    acknowledged: new HeldVersions(),
    sharedAcknowledged: new HeldVersions(),
    rumors: new RumorPool(),
    pulls: new Pulls(),
    fetchedParts: [],
    answeredPulls: new AnsweredPulls(),
    egress: new Budget(EGRESS_BYTES_PER_SECOND, EGRESS_BYTES_PER_SECOND),
    catchUp: new Budget(CATCH_UP_BYTES_PER_SECOND, CATCH_UP_BYTES_PER_SECOND),
    overload: new Overload(),
    answers: new Budget(100, 50),
    claims: new Budget(3, 0.1),
    owned: undefined,
    renewing: new Set(),
    disk: undefined,
    shared: undefined,
    ended: Number.POSITIVE_INFINITY,
    lattices,
    slots: new Slots(lattices),
    slotEnds: new Timers(),
    leases: new Leases(),
    clock: new HybridClock(),
    receivedStampMs: 0,
    peerClocks: new PeerClocks(),
    clockQuestion: { salt: 0, atMs: Number.NEGATIVE_INFINITY },
    machineOffsetMs: 0,
    ahead: new RecentMaximum(),
    early: new RecentValues(),
    sharedEarly: new RecentValues(),
    startedMs: 0,
    earlyFeeds: new Timers(),
    stability: new Stability(),
    waits: new Waits(),
    counted: new CountedMembers(),
    agreement: undefined,
    agreedMs: Number.NEGATIVE_INFINITY,
    isBehind: false,
    forgotMs: Number.NEGATIVE_INFINITY,
    droppedEarly: { day: 0, untilMs: Number.NEGATIVE_INFINITY },
    wokenMs: new WeakMap(),
    hasLoggedMixed: false,
    repairs: new Budget(3, 1 / 60),
    legacyFeeds: new Set(),
    opening: undefined,
    handover: undefined,
    partners: [],
    newcomers: new Set(),
    differedMs: Number.NEGATIVE_INFINITY,
    spreadMs: Number.NEGATIVE_INFINITY,
    toAll: new Budget(EGRESS_BYTES_PER_SECOND / 4, EGRESS_BYTES_PER_SECOND / 2),
    passes: new Budget(4, 10),
    turn: 0,
    receipts: new Map(),
    invalidMessages: new InvalidMessages(),
    beats: new Beats(),
    beatMs: 0,
  }
}
