// The contract between the core and its host: inputs, effects, notices for the application, and
// commands. The core reads no clock and owns no socket; see docs/internals/architecture.md.

import type { Address } from '../base/address.ts'
import type { Kept, KeptCopy } from '../disk/contents.ts'
import type { KeptRecord } from '../disk/records.ts'
import type { KeyChange } from '../state/entry.ts'
import type {
  CustomRules,
  LatticeKind,
  SlotOp,
  SlotPlace,
  SlotValue,
} from '../state/lattices/index.ts'
import type { Shortage } from '../state/room.ts'
import type { Greeting } from '../wire/link-messages.ts'
import type { WireSettings } from '../wire/settings.ts'
import type { TunnelHello } from '../wire/tunnel-hello.ts'
import type { Evidence } from './evidence.ts'
import type { KeyCommand, KeyNotice, KeyOutcome } from './key-io.ts'
import type { LeafCommand } from './leaf-commands.ts'
import type { Receipt, ViewAnswer } from './member-answers.ts'
import type { Change, MemberView, Status } from './member-view.ts'
import type { MetaCommand } from './meta-commands.ts'
import type { StateCommand } from './state-commands.ts'
import type { SharedChange, StateReads } from './state-io.ts'

export type * from './key-io.ts'
export type * from './member-answers.ts'
export type * from './member-view.ts'
export type { Quorum } from './state-commands.ts'
export type * from './state-io.ts'

export type {
  CustomRules,
  Evidence,
  Kept,
  KeptRecord,
  KeyChange,
  LatticeKind,
  Shortage,
  SlotOp,
  SlotPlace,
  SlotValue,
}

/** A point in time or a span in milliseconds. Points come from the host's monotonic clock. */
export type Millis = number

/** Identifies a TCP connection. Dialled ones have odd ids, accepted ones even ids. */
export type StreamId = number

/** Identifies a command. Given by the host; the outcome comes back as a `done` notice with the same id. */
export type CommandId = number

/** Everything that goes into the core. */
export type Input =
  | { readonly kind: 'packet'; readonly from: Address; readonly bytes: Uint8Array }
  | { readonly kind: 'opened'; readonly stream: StreamId; readonly peer: Address }
  | { readonly kind: 'received'; readonly stream: StreamId; readonly bytes: Uint8Array }
  /** The stream ended, was reset, or could not be dialled; `reason` says which. */
  | { readonly kind: 'closed'; readonly stream: StreamId; readonly reason: CloseReason }
  | { readonly kind: 'sendFailed'; readonly to: Address; readonly reason: string }
  | { readonly kind: 'command'; readonly id: CommandId; readonly command: Command }
  /** Wall clock minus `now`; sent at the start and when it moves by more than 10 ms. */
  | { readonly kind: 'wall'; readonly offsetMs: Millis }
  /** The deadline has come; `now` shows the core how late. */
  | {
      readonly kind: 'tick'
      /** For how long the host has read packets without reaching the last one. */
      readonly backlogMs?: Millis
    }

/** Why a stream has closed. `end`: the other side closed in good order. The rest are failures. */
export type CloseReason = 'end' | 'refused' | 'unreachable' | 'timeout' | 'reset' | 'limit'

/** Everything that the core asks its host to do. */
export type Effect =
  | { readonly kind: 'send'; readonly to: Address; readonly bytes: Uint8Array }
  | { readonly kind: 'open'; readonly stream: StreamId; readonly to: Address }
  | { readonly kind: 'write'; readonly stream: StreamId; readonly bytes: Uint8Array }
  /** Flushes what was written, then ends. No `closed` input follows. */
  | { readonly kind: 'close'; readonly stream: StreamId }
  | { readonly kind: 'notify'; readonly notice: Notice }
  /** Records to be kept on disk, in this order. Sent only after a `restore`. */
  | { readonly kind: 'keep'; readonly records: readonly KeptRecord[] }

/** A state machine with one method for its inputs and one deadline for its timers. */
export interface Machine {
  /** When the next tick is due; Infinity if there is nothing to wait for. */
  readonly deadline: Millis
  /** Applies one input. Early or extra ticks have no effect. Never re-entered. */
  step(now: Millis, input: Input): readonly Effect[]
}

/** Synchronous reads of a core. They change nothing. */
export interface Reads {
  /** Ourselves, members, and dead or left ones that are still remembered (at most 10 000, 24 h). */
  memberViews(): readonly MemberView[]
  memberView(name: string): MemberView | undefined
  /** The other living members that run hearsay. */
  peerNames(countMax?: number): readonly string[]
  /** The evidence about a member, as it was recorded, at most 64 entries; empty if unknown. */
  evidence(name: string): readonly Evidence[]
  /** The ring neighbours to which the host should keep a connection; see the command `link-lost`. */
  watched(): readonly string[]
  /** The further time that this node gives an answer while it is busy in a large cluster; otherwise 0. */
  patienceMs(): Millis
  /** While this node is behind with its input, a shorter silence is no reason for a repair; otherwise 0. */
  graceMs(now: Millis): Millis
  /** The addresses to join that have neither answered nor failed yet. */
  dialled(): readonly JoinTarget[]
  /** Members that are alive or suspect, including ourselves. */
  readonly size: number
  /** The same without suspects. */
  readonly aliveCount: number
  /**
   * The members of which a majority is more than half: ourselves, the other living ones, and failed ones that no
   * new member has replaced.
   */
  readonly clusterSize: number
  /** Our own health score (Lifeguard): 0 is healthy, at most awarenessMaxMultiplier − 1. */
  readonly health: number
  /** The checksum of our view, as in `ViewAnswer`. */
  viewChecksum(): number
  /** Our own user messages that have not entered the transmit queue, while another member could receive them. */
  readonly unsent: number
  /** Our writes of shared keys that no living member has acknowledged. */
  readonly unconfirmedWrites: number
  /** Messages that wait to be sent: about membership, and user messages. */
  queued(): { readonly membership: number; readonly user: number }
  readonly state: StateReads
  /** Label, keys and cipher, for streams that the host keeps. */
  readonly wire: WireSettings
  /** Every counter by its stable name, e.g. `packets_sent_total`, `rx_drop_label_total`. */
  counters(): Readonly<Record<string, number>>
}

// ---- commands ---------------------------------------------------------------------

/** A request of the application to the core. */
export type Command =
  /**
   * The state of earlier runs of this node, from the host's disk. Sent before `start` if the host
   * keeps state; from then on `keep` effects contain the records to keep. Without `kept`,
   * the disk serves processes of any name, and gets only shared feeds.
   */
  | { readonly kind: 'restore'; readonly kept?: Kept | undefined }
  /** Merges the shared feeds of another process's state file; outcome `absorbed`. */
  | { readonly kind: 'state-absorb'; readonly copies: readonly KeptCopy[] }
  /** The generation that a `keep` effect asked for is on disk. */
  | { readonly kind: 'life'; readonly generation: number }
  /** Starts gossiping. The first command of every node, except for `restore`. A random `runId` shows the members a quick restart. */
  | { readonly kind: 'start'; readonly runId?: number | undefined }
  /** Compares label and key with the node at an address; outcome `seed-checked`. `tellsLabels` takes longer, and can find `other-label`. */
  | { readonly kind: 'check-seed'; readonly address: Address; readonly tellsLabels?: boolean }
  /**
   * The present addresses of configured seeds, which replace earlier addresses of the same seeds.
   * They are joined now, and retried without end. Outcome `joined` for the dialled addresses, or `ok`
   * if there were none.
   */
  | {
      readonly kind: 'seeds'
      readonly seeds: readonly JoinTarget[]
      /** Other seeds are still being resolved, and a command for them follows. */
      readonly more?: boolean
      /** Seeds that have no address any more. */
      readonly unresolved?: readonly string[]
    }
  /** Sets the address at which others reach us, under the next incarnation; outcome `ok`. */
  | { readonly kind: 'move'; readonly address: Address }
  /** Push/pull with each target, which has `connectMs` to accept the connection; outcome `joined`. */
  | { readonly kind: 'join'; readonly targets: readonly JoinTarget[]; readonly connectMs?: Millis }
  /** Announces our leave and waits until it was sent often enough; outcome `ok` or `timeout`. */
  | { readonly kind: 'leave'; readonly timeoutMs: Millis }
  /** Sends a Serf user event to all members; outcome `event` or `too-large`. */
  | {
      readonly kind: 'broadcast'
      readonly name: string
      readonly payload: Uint8Array
      readonly coalesce: boolean
      /** Waits until a second member holds it, if there is one; the outcome can also be `timeout`. */
      readonly acks?: EventAcks | undefined
    }
  /** Gossips a raw memberlist user message to all members; outcome `ok`, `too-large`. */
  | { readonly kind: 'gossip'; readonly payload: Uint8Array }
  /** Sends a raw memberlist user message to one member, by packet or stream. */
  | {
      readonly kind: 'send'
      readonly to: string
      readonly payload: Uint8Array
      readonly reliable: boolean
    }
  /** Removes a dead or left member from this node; outcome `ok`, `alive`, `unknown`. */
  | { readonly kind: 'remove'; readonly name: string }
  /** Measures the round trip to a member; outcome `rtt`, `unknown`, `timeout`. */
  | { readonly kind: 'ping'; readonly name: string; readonly timeoutMs: Millis }
  /** The connection to a `watched` member was closed: checks whether its process has ended. Outcome `ok`, at once. */
  | { readonly kind: 'link-lost'; readonly name: string }
  | LeafCommand
  | MetaCommand
  /** Asks every member that announces hearsay for its view; outcome `views`. */
  | { readonly kind: 'ask-views'; readonly timeoutMs: Millis }
  /** Asks members for their evidence about another one; outcome `case`. */
  | {
      readonly kind: 'ask-case'
      readonly about: string
      readonly names: readonly string[]
      readonly timeoutMs: Millis
    }
  /** Asks members when and from whom they first received an event; outcome `coverage`. */
  | { readonly kind: 'ask-event'; readonly event: EventId; readonly timeoutMs: Millis }
  | KeyCommand
  | StateCommand

/** How a broadcast waits for a second member. */
export interface EventAcks {
  readonly timeoutMs: Millis
  /** The caller sends it as soon as its last call has ended, so no further event would come to fill its packet. */
  readonly isInTurn: boolean
}

/** An address to join, and the seed as the user wrote it, for messages. */
export interface JoinTarget {
  readonly address: Address
  readonly seed: string
}

/** Identifies a user event, as in Serf. */
export interface EventId {
  readonly ltime: bigint
  readonly name: string
}

/** The answer to a command. */
export type Outcome =
  | { readonly kind: 'ok' }
  | {
      readonly kind: 'joined'
      readonly reached: readonly string[]
      readonly failures: readonly JoinFailure[]
    }
  /** This many members hold a write, including ourselves; too few after a timeout, and then some that lack it. */
  | {
      readonly kind: 'acknowledged'
      readonly acked: number
      readonly needed: number
      readonly lacking?: readonly string[]
    }
  /** We hold everything that this many other members held. */
  | { readonly kind: 'synced'; readonly synced: number; readonly needed: number }
  | { readonly kind: 'event'; readonly event: EventId }
  | { readonly kind: 'rtt'; readonly rttMs: Millis }
  /** Without `isWhole`, some feeds were left out, so the file is still needed. */
  | { readonly kind: 'absorbed'; readonly isWhole: boolean }
  /** `other-key`: it has our label too. `closed`: it is busy, or no node. `silent`: it is blocked. */
  | {
      readonly kind: 'seed-checked'
      readonly finding:
        | 'same-key'
        | 'other-key'
        | 'other-label'
        | 'closed'
        | 'silent'
        | 'refused'
        | 'unreachable'
    }
  | {
      readonly kind: 'views'
      readonly answers: readonly ViewAnswer[]
      readonly silent: readonly string[]
    }
  /** The members' own evidence, with times in our machine time. */
  | {
      readonly kind: 'case'
      readonly evidence: readonly Evidence[]
      readonly silent: readonly string[]
    }
  | {
      readonly kind: 'coverage'
      readonly answers: readonly Receipt[]
      readonly missing: readonly string[]
      readonly silent: readonly string[]
    }
  | {
      readonly kind: 'too-large'
      /** The part of a piece of state that is too large. */
      readonly what?: 'key' | 'element' | 'value'
      readonly sizeBytes: number
      readonly maxBytes: number
      /** The packet size from which the limit follows. */
      readonly packetBytesMax?: number
    }
  /** This many messages wait already, which is the limit. */
  | { readonly kind: 'full'; readonly maxWaiting?: number }
  /** Our state has reached a limit. */
  | { readonly kind: 'no-room'; readonly what: Shortage }
  /** A shared key has too many writers, or the sum of a counter would exceed 2⁵³−1. */
  | { readonly kind: 'too-many' }
  /** Our clock, or that of a member whose writes we accepted, is ahead of the wall clock. */
  | { readonly kind: 'clock-ahead'; readonly aheadMs: Millis }
  /**
   * This many members refuse our writes as too far ahead of their clocks. They are most of the
   * others, or the only one. `aheadMs` is the median of the differences that they report.
   */
  | { readonly kind: 'unheard'; readonly members: number; readonly aheadMs: Millis }
  /** With raw meta we do not announce hearsay, so no member would accept our state. */
  | { readonly kind: 'unannounced' }
  | { readonly kind: 'alive' }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'timeout' }
  | { readonly kind: 'leaving' }
  | KeyOutcome

/** A seed that could not be joined, with the reason. */
export interface JoinFailure {
  readonly seed: string
  readonly address: Address
  /**
   * `silent`: closed without an answer, as after a wrong label or key. `key`: an answer under
   * another key, or encrypted on one side only. `self`: our own address.
   */
  readonly reason: CloseReason | 'silent' | 'key' | 'version' | 'garbage' | 'error' | 'self'
  readonly detail: string
  /** It has accepted the connection, and then not answered in time. */
  readonly isBlocked?: true
}

/** A reason why other members do not accept this node or its events although it has joined. */
export type Obstacle =
  /** The other members have our name at another address, and refuse ours. */
  | { readonly kind: 'name-taken'; readonly holder: Address }
  /** No member has sent us the logical time of events yet, so ours would count as old. */
  | { readonly kind: 'event-clock' }

// ---- notices ----------------------------------------------------------------------

/** Everything that the core reports to its host, including events for the application. */
export type Notice =
  | {
      readonly kind: 'member'
      readonly change: Change
      readonly member: MemberView
      /** True for a `join` of a member that was here before and has been gone since. */
      readonly rejoin: boolean
      /**
       * The evidence for the change, oldest first. Given for `suspect`, `failed`, and the `update`
       * of a member that refutes a suspicion.
       */
      readonly evidence: readonly Evidence[]
    }
  | {
      readonly kind: 'event'
      readonly event: EventId
      readonly payload: Uint8Array
      readonly coalesce: boolean
      /** The member whose packet brought it; empty if it is our own. */
      readonly from: string
      /** Its author; undefined if a Serf agent did not name it. */
      readonly author?: string | undefined
      /** Tells the process runs of its author apart. */
      readonly run?: number | undefined
      /** The encoded write marks of its author. */
      readonly marks?: Uint8Array | undefined
    }
  | KeyNotice
  /** Events of a member that no other member holds any more. */
  | { readonly kind: 'events-missed'; readonly author: string; readonly missed: number }
  /** Only the reserved tag of a member has changed, which is no event for applications. */
  | { readonly kind: 'marks'; readonly member: MemberView }
  /** An event with messages of topics. Those of one author come in their order, some long after `sentMs`. */
  | {
      readonly kind: 'topic-event'
      readonly marks?: Uint8Array | undefined
      readonly author: string
      readonly from: string
      readonly payload: Uint8Array
      readonly sentMs: Millis
    }
  /** Such events from before this time will not come. */
  | { readonly kind: 'topic-events-missed'; readonly beforeMs: Millis }
  /** Changed keys of a member, or of our own. */
  | {
      readonly kind: 'state'
      readonly node: string
      /** The generation of the member that wrote them. Versions start again with each. */
      readonly generation: number
      readonly changes: readonly KeyChange[]
    }
  /** Keys of shared maps whose values have changed. */
  | { readonly kind: 'shared'; readonly changes: readonly SharedChange[] }
  /** An absent member no longer counts for majorities and tombstones. `by` is this node. */
  | {
      readonly kind: 'evicted'
      readonly node: string
      readonly generation: number
      readonly reason: EvictionReason
      readonly by: string
    }
  /** This node has dropped some of its own shared writes, such as leases that others have ended. */
  | { readonly kind: 'resync'; readonly kept: number; readonly dropped: number }
  /** A member that is not gone has sent no beat of its state loop for long; reported once. */
  | {
      readonly kind: 'state-silent'
      readonly node: string
      readonly phi: number
      readonly silentMs: Millis
    }
  /**
   * A member writes timestamps of the future to shared maps, so these writes wait. From one day
   * ahead on, all its writes are refused, including its own keys. Rate limited.
   */
  | { readonly kind: 'clock-skew'; readonly node: string; readonly aheadMs: Millis }
  /** The slots that a generation of a member has added to shared maps; only with `trace` on. */
  | {
      readonly kind: 'slots'
      readonly node: string
      readonly generation: number
      readonly changes: readonly KeyChange[]
    }
  /** How far we hold a feed of a member; only with `trace` on, for the checkers. */
  | {
      readonly kind: 'replica'
      readonly node: string
      readonly generation: number
      /** 0: the member's own keys; 1: its part of shared maps. */
      readonly channel: number
      readonly base: number
      readonly gcFloor: number
    }
  /** We have dropped a generation's part of shared maps; only with `trace` on. */
  | { readonly kind: 'dropped'; readonly node: string; readonly generation: number }
  /** A raw memberlist user message. */
  | {
      readonly kind: 'message'
      readonly payload: Uint8Array
      readonly from: Address
      /** The member that sent it, if it is known. */
      readonly member?: string | undefined
    }
  /** A member wants to keep this stream for messages. From now on its inputs belong to the host. */
  | { readonly kind: 'link'; readonly stream: StreamId; readonly hello: Greeting }
  /** The same for a stream that carries packets in place of UDP. */
  | { readonly kind: 'tunnel'; readonly stream: StreamId; readonly hello: TunnelHello }
  /** A member has not answered the direct ping of a probe in time. */
  | { readonly kind: 'ping-missed'; readonly name: string }
  | {
      readonly kind: 'conflict'
      readonly name: string
      readonly holder: Address
      readonly other: Address
    }
  | { readonly kind: 'done'; readonly id: CommandId; readonly outcome: Outcome }
  /** The first of the present obstacles has changed; undefined if none is left. */
  | { readonly kind: 'obstacle'; readonly obstacle: Obstacle | undefined }
  /** Asks the host to resolve the configured seeds again, and to send a `seeds` command. */
  | { readonly kind: 'seeds-wanted' }
  /** A line for the log; already rate limited (one for each reason in 10 s, with a count). */
  | {
      readonly kind: 'log'
      readonly level: 'debug' | 'info' | 'warn' | 'error'
      readonly message: string
      readonly fields: Readonly<Record<string, string | number | boolean>>
    }
  /** A row changed; only with `trace` on, for the checkers of the simulator. */
  | {
      readonly kind: 'transition'
      readonly subject: string
      readonly from: Status | 'unknown'
      readonly to: Status | 'forgotten'
      readonly incarnation: number
      readonly cause: string
    }

/**
 * Why an absent member no longer counts. `left`: it had failed, and then its leave arrived. `failed`: a deployment
 * has ended, or `stateEvictAfterMs` is over. `removed`: an operator removed it here.
 */
export type EvictionReason = 'left' | 'failed' | 'removed'
