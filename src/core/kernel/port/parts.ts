// The context that all handlers share: the parts of the core, the time of the present step, and
// functions to count, log and report. Built by assemble.ts.

import type { Random } from '../../base/random.ts'
import type { Timers } from '../../base/timers.ts'
import type { TokenBucket } from '../../base/token-bucket.ts'
import type { Config } from '../../contract/config.ts'
import type { Refusal } from '../../contract/counter-names.ts'
import type { CommandId, Effect, Millis, Notice, Obstacle, Outcome } from '../../contract/io.ts'
import type { EventLog } from '../../events/log/events.ts'
import type { ReplicationState, StateTask } from '../../replication/replication-state.ts'
import type { SerfSide } from '../../serf/serf-data.ts'
import type { PacketCodec } from '../../wire/packet.ts'
import type { CheckContext } from '../../wire/semantics.ts'
import type { WireSettings } from '../../wire/settings.ts'
import type { Awareness } from '../swim/awareness.ts'
import type { Members } from '../swim/members.ts'
import type { Membership } from '../swim/membership.ts'
import type { OwnNameConflict } from '../swim/own-name-conflict.ts'
import type { PendingPings } from '../swim/pending-pings.ts'
import type { ProbeRound } from '../swim/probe.ts'
import type { Draining } from '../tables/backlog.ts'
import type { Departed } from '../tables/departed.ts'
import type { EvidenceLog } from '../tables/evidence-log.ts'
import type { JoinFlood } from '../tables/join-flood.ts'
import type { Questions } from '../tables/open-queries.ts'
import type { Exchanges } from '../tables/open-streams.ts'
import type { Seeds } from '../tables/seeds.ts'
import type { Counters, LogGate } from './counters.ts'
import type { Outbox } from './outbox.ts'
import type { ViewChecksum } from './views.ts'

/** The timers of the core, by `kind`; handlers.ts connects them to code. */
export type Timer =
  | { readonly kind: 'probe-tick' }
  | { readonly kind: 'probe-direct'; readonly seqNo: number }
  | { readonly kind: 'probe-end'; readonly seqNo: number }
  /** No ack for a relay, a ping command or a check of a name's holder. */
  | { readonly kind: 'ack'; readonly seqNo: number }
  /** A relayed ping has no ack yet: send a nack to its asker. */
  | { readonly kind: 'nack'; readonly seqNo: number }
  | { readonly kind: 'suspicion'; readonly name: string }
  /** A round of a crash check has ended. */
  | { readonly kind: 'crash'; readonly seqNo: number }
  /** A crashed member may have restarted by now. */
  | { readonly kind: 'restart'; readonly name: string; readonly tries: number }
  /** The next round about another address that has our name. */
  | { readonly kind: 'own-name-conflict' }
  | { readonly kind: 'refute' }
  | { readonly kind: 'gossip' }
  | { readonly kind: 'eager'; readonly urgency: 'urgent' | 'calm' }
  | { readonly kind: 'push-pull' }
  /** A member has not answered the question for its checksum. */
  | { readonly kind: 'compare'; readonly name: string }
  | { readonly kind: 'early-push-pull' }
  | { readonly kind: 'join-batch' }
  | { readonly kind: 'heal' }
  | { readonly kind: 'seeds' }
  /** The next addresses may be dialled, even if earlier ones have not answered. */
  | { readonly kind: 'join' }
  | { readonly kind: 'stream'; readonly stream: number }
  | { readonly kind: 'stream-hard'; readonly stream: number }
  /** Continues long work, such as inflating and merging. */
  | { readonly kind: 'work' }
  | { readonly kind: 'leave'; readonly id: CommandId }
  | { readonly kind: 'leave-intent' }
  /** A leaving node still has messages of its own to send. */
  | { readonly kind: 'drain'; readonly draining: Draining }
  /** Removes a member that was still here when Serf asked for it. */
  | { readonly kind: 'prune'; readonly name: string }
  | { readonly kind: 'question'; readonly id: number }
  /** No member has sent the Lamport time of events yet, after this many tries. */
  | { readonly kind: 'event-clock'; readonly tries: number }
  /** Sends a digest of events, and asks for missing ones. */
  | { readonly kind: 'events' }
  /** Sends our waiting events of a stream. */
  | { readonly kind: 'batches' }
  | { readonly kind: 'state'; readonly task: StateTask }

export interface Parts {
  readonly config: Config
  readonly random: Random
  readonly counters: Counters
  readonly timers: Timers<Timer>
  readonly codec: PacketCodec
  /** Label, keys and options that packets and streams share. */
  readonly wire: WireSettings
  /** Depends on our own address, which may change. */
  check: CheckContext
  readonly members: Members
  readonly membership: Membership
  readonly departed: Departed
  readonly pendingPings: PendingPings
  readonly awareness: Awareness
  readonly evidenceLog: EvidenceLog
  readonly outbox: Outbox
  readonly viewChecksum: ViewChecksum
  readonly exchanges: Exchanges
  readonly seeds: Seeds
  readonly joinFlood: JoinFlood
  readonly events: EventLog
  readonly serf: SerfSide
  readonly questions: Questions
  readonly state: ReplicationState
  /** Reasons why other members do not accept us or our events; changed by readiness-blockers.ts alone. */
  readonly obstacles: Map<Obstacle['kind'], Obstacle>
  readonly budgets: Budgets
  readonly logGate: LogGate
  /** The time of the present step. */
  now: Millis
  /** Wall clock minus `now`. */
  wallOffsetMs: Millis
  /** How late the last tick was. */
  lagMs: Millis
  probe: ProbeRound | undefined
  /** Changes with our keyring; undefined until it is first needed. */
  keyEdition: number | undefined
  /** Another address at which members hold our own name. */
  ownNameConflict: OwnNameConflict | undefined
  started: boolean
  /** The `leave` command that ends when our leave message was sent often enough. */
  leaveId: CommandId | undefined
  /** The highest accusation that we have not refuted yet, because refutations are limited. */
  unanswered: { readonly incarnation: number; readonly by: string } | undefined
  /** When the member table last changed. */
  changedMs: Millis
  /** When the changes began after which member tables are compared. */
  changesSinceMs: Millis
  /** The phase of our gossip ticks within the interval. */
  gossipPhase: Millis
  /** The effects of the present step so far. */
  effects: Effect[]
}

/**
 * Limits per second for work that other hosts can cause, so that a flood cannot keep this node
 * busy.
 */
export interface Budgets {
  readonly refutations: TokenBucket
  readonly relays: TokenBucket
  readonly answers: TokenBucket
  /** Eager sends of new rumors. */
  readonly urgent: TokenBucket
  readonly calm: TokenBucket
  /** Packets decrypted, and how often too many of them lower our health. */
  readonly packets: TokenBucket
  readonly overload: TokenBucket
  readonly earlyPushPull: TokenBucket
  /** Rows sent to new nodes. Beyond it, this node refers them to other members. */
  readonly joinRows: TokenBucket
  /** Packets with events that other members have missed. */
  readonly repairs: TokenBucket
}

/** The time of the wall clock, as Unix time. */
export function wallMs({ now, wallOffsetMs }: Pick<Parts, 'now' | 'wallOffsetMs'>): Millis {
  return now + wallOffsetMs
}

/** Sends a notice to the host. */
export function notify(parts: Pick<Parts, 'effects'>, notice: Notice): void {
  parts.effects.push({ kind: 'notify', notice })
}

/** Reports the outcome of a command to the host. */
export function done(parts: Pick<Parts, 'effects'>, id: CommandId, outcome: Outcome): void {
  notify(parts, { kind: 'done', id, outcome })
}

type Level = 'debug' | 'info' | 'warn' | 'error'

/** Logs a line, at most one for each `reason` in 10 s. */
export function log(
  parts: Pick<Parts, 'effects' | 'logGate' | 'now'>,
  level: Level,
  reason: string,
  message: string,
  fields: Readonly<Record<string, string | number | boolean>> = {},
): void {
  const held = parts.logGate.open(reason, parts.now)
  if (held === undefined) return
  const more = held > 0 ? { ...fields, heldBack: held } : fields
  notify(parts, { kind: 'log', level, message, fields: more })
}

/** Counts a received message that is dropped. */
export function drop(parts: Pick<Parts, 'counters'>, reason: Refusal): void {
  parts.counters.add(`rx_drop_${reason}_total`)
}
