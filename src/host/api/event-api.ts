// The types for members and events that applications receive.

import type { EvictionReason, Evidence } from '../../core/index.ts'

/**
 * The status of a member, as a node sees it. `suspect`: it did not answer and may still object.
 * `failed`: it has crashed, or did not object in time. `left`: it left on purpose.
 */
export type MemberStatus = 'alive' | 'suspect' | 'failed' | 'left'

/** A member as it was when you asked; frozen. */
export interface Member {
  /** Unique in the cluster. */
  readonly name: string
  /** `10.0.0.1:7946` or `[2001:db8::1]:7946`. */
  readonly address: string
  /** The address without the port. */
  readonly host: string
  /** UDP and TCP port for gossip. */
  readonly port: number
  /** `alive`, `suspect`, `failed` or `left`. */
  readonly status: MemberStatus
  /** A counter that the member raises to object to a suspicion. */
  readonly incarnation: number
  /** Facts that the member announces about itself, such as its role. */
  readonly tags: Readonly<Record<string, string>>
  /** The bytes that carry the tags; the raw bytes of a member without tags. */
  readonly meta: Uint8Array
  /** Protocol versions: PMin, PMax, PCur, DMin, DMax, DCur. */
  readonly versions: readonly number[]
  /** True if it announces hearsay. False for memberlist, Serf, and nodes with raw `meta`. */
  readonly hearsay: boolean
  /** True for the node that you asked. */
  readonly self: boolean
  /** Unix time of the last change of status. */
  readonly sinceMs: number
  /** Last measured round trip. */
  readonly rttMs: number | undefined
  /**
   * The phi value (suspicion level) of its state loop; above 8 it counts as silent. Needs
   * `stateBeat`.
   */
  readonly phi: number | undefined
  /** Unix time at which this node last received a packet from it. */
  readonly seenMs: number | undefined
  /**
   * While it is suspect: the time it has left to object, how many members have confirmed the first accuser, and how
   * many confirmations make that time shortest.
   */
  readonly suspicion:
    | { readonly remainingMs: number; readonly confirmations: number; readonly needed: number }
    | undefined
}

/** Which members to list; all conditions must hold. */
export interface MemberFilter {
  /** One status, or several. */
  readonly status?: MemberStatus | readonly MemberStatus[]
  /** Tags that the member must have, with these values. */
  readonly tags?: Readonly<Record<string, string>>
  /** A name, or a pattern for names. */
  readonly name?: string | RegExp
}

/** The reasons for the status of a member. */
export interface Why {
  /** The member as it is now. */
  readonly member: Member
  /** One sentence: its status and since when. */
  readonly verdict: string
  /** The checks that led to it, as this node recorded them; the last 64 are kept. Times are Unix time. */
  readonly evidence: readonly (Evidence & { readonly text: string })[]
  /** The likely cause and the next step. */
  readonly advice: string
}

/** An event in the cluster. `kind` is its type, `atMs` the Unix time. */
export type NodeEvent =
  /** A member joined. `rejoin`: it was here before. */
  | {
      readonly kind: 'member-join'
      readonly atMs: number
      readonly member: Member
      readonly rejoin: boolean
    }
  /** A member changed its tags or its address, restarted before it had failed, or is `alive` again after a suspicion. */
  | { readonly kind: 'member-update'; readonly atMs: number; readonly member: Member }
  /** A member did not answer. It may still object. After a crash, `member-failed` follows at once. */
  | {
      readonly kind: 'member-suspect'
      readonly atMs: number
      readonly member: Member
      readonly why: Why
    }
  /** A member failed: it has crashed, or did not object to the suspicion in time. */
  | {
      readonly kind: 'member-failed'
      readonly atMs: number
      readonly member: Member
      readonly why: Why
    }
  /** A suspected member answered: a false alarm, or a quick restart. Follows the `member-update`. */
  | {
      readonly kind: 'member-refuted'
      readonly atMs: number
      readonly member: Member
      readonly why: Why
    }
  /** A member left on purpose; a node that leaves receives its own, too. */
  | { readonly kind: 'member-leave'; readonly atMs: number; readonly member: Member }
  /** `members()` no longer lists a member that had failed or left: usually after a day, or after `remove`. */
  | { readonly kind: 'member-forget'; readonly atMs: number; readonly member: Member }
  /**
   * An event of the application, sent by `broadcast`. This node receives its own as well: then `author`
   * is `node.name`. `from` is only the member that passed the event on.
   */
  | {
      readonly kind: 'user'
      readonly atMs: number
      readonly name: string
      readonly payload: Uint8Array
      /** The payload as text, if it is UTF-8. */
      readonly text: string
      /** `ltime-name`: identifies the event in the whole cluster. */
      readonly id: string
      /** The member that passed it on to this node; empty for events of this node. */
      readonly from: string
      /** The member that sent it; undefined if a Serf agent sent it. */
      readonly author?: string | undefined
    }
  /**
   * The clock of another node is far ahead. Its writes to shared maps wait here until the clocks are
   * close again; from a day on they are refused, own keys too. At most one event in 10 s for a node.
   */
  | {
      readonly kind: 'clock-skew'
      readonly atMs: number
      readonly node: string
      readonly aheadMs: number
    }
  /**
   * A member answers pings, but its state loop has been silent for long. Once for each silence, and only
   * with the option `stateBeat`.
   */
  | {
      readonly kind: 'state-silent'
      readonly atMs: number
      readonly node: string
      readonly phi: number
      readonly silentMs: number
    }
  /**
   * The absent member `node` no longer counts for majorities and tombstones here. `by` is this node. An ordinary leave
   * does not cause this event, nor does a new member that takes the place of a failed one.
   */
  | {
      readonly kind: 'evicted'
      readonly atMs: number
      readonly node: string
      readonly generation: number
      readonly reason: EvictionReason
      readonly by: string
    }
  /**
   * This node has dropped some of its own shared writes, for example because the others ended its ephemeral keys during
   * a long absence. Set those again. The fields count the shared keys that it has written.
   */
  | {
      readonly kind: 'resync'
      readonly atMs: number
      readonly kept: number
      readonly dropped: number
    }
  /**
   * Keys may have another owner, because these members own keys from now on, own none any more, or have other
   * tags or handlers. It names this node when one of its leases for keys has ended.
   * `events()` delivers it only if `kinds` names it.
   */
  | {
      readonly kind: 'owners-change'
      readonly atMs: number
      readonly members: readonly string[]
    }
  /**
   * Events are missing: this loop or the listeners were too slow, or this node is cut off, or was away until no member held them. Read `members()`
   * again, and clear caches that depend on events of the application. With `topics`, messages of these topics may be
   * missing instead. Their number is unknown, so `missed` is 0.
   */
  | {
      readonly kind: 'gap'
      readonly atMs: number
      readonly missed: number
      readonly topics?: readonly string[]
    }

/** The kinds of events, for `on` and `events`. */
export type NodeEventKind = NodeEvent['kind']
/** The event of one kind: `EventOfKind<'user'>`. */
export type EventOfKind<K extends NodeEventKind> = Extract<NodeEvent, { kind: K }>
