// The context of a step. `Port` is what the kernel offers its services, `Service` is what they offer
// the kernel, and `Parts` adds the fields that only the kernel uses.
//
// There is one such object for each node. Each service keeps its data in one more field of it, which
// no type of the kernel names.

import type { LogGate } from '../../base/log-gate.ts'
import type { Random } from '../../base/random.ts'
import type { Timers } from '../../base/timers.ts'
import type { TokenBucket } from '../../base/token-bucket.ts'
import type { Config } from '../../contract/config.ts'
import type { Refusal } from '../../contract/counter-names.ts'
import type {
  Command,
  CommandId,
  Effect,
  Millis,
  Notice,
  Obstacle,
  Outcome,
} from '../../contract/io.ts'
import type { PacketCodec } from '../../wire/packet.ts'
import type { CheckContext } from '../../wire/semantics.ts'
import type { WireSettings } from '../../wire/settings.ts'
import type { Awareness } from '../swim/awareness.ts'
import type { Member } from '../swim/member.ts'
import type { Members } from '../swim/members.ts'
import type { Membership } from '../swim/membership.ts'
import type { OwnNameConflict } from '../swim/own-name-conflict.ts'
import type { PendingPings } from '../swim/pending-pings.ts'
import type { ProbeRound, Sweep } from '../swim/probe.ts'
import type { Rules } from '../swim/rules.ts'
import type { CrashFlood } from '../tables/crash-flood.ts'
import type { Departed } from '../tables/departed.ts'
import type { EvidenceLog } from '../tables/evidence-log.ts'
import type { JoinFlood } from '../tables/join-flood.ts'
import type { Questions } from '../tables/open-queries.ts'
import type { Exchange, Exchanges } from '../tables/open-streams.ts'
import type { Seeds } from '../tables/seeds.ts'
import type { Counters } from './counters.ts'
import type { Facts, LeaveStep, News } from './news.ts'
import type { Outbox } from './outbox.ts'
import type { ViewChecksum } from './views.ts'

/** The timers of the kernel, by `kind`; handlers.ts connects them to code. */
export type Timer =
  | { readonly kind: 'probe-tick' }
  | { readonly kind: 'probe-direct'; readonly seqNo: number }
  | { readonly kind: 'probe-end'; readonly seqNo: number }
  | { readonly kind: 'sweep' }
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
  | { readonly kind: 'join-batch' | 'crash-list' }
  | { readonly kind: 'heal' }
  | { readonly kind: 'seeds' }
  /** The next addresses may be dialled, even if earlier ones have not answered. */
  | { readonly kind: 'join' }
  | { readonly kind: 'stream'; readonly stream: number }
  | { readonly kind: 'stream-hard'; readonly stream: number }
  /** Continues long work, such as inflating and merging. */
  | { readonly kind: 'work' }
  | { readonly kind: 'leave'; readonly id: CommandId }
  | { readonly kind: 'question'; readonly id: number }
  /** A timer of a service, which brings its own code. */
  | { readonly kind: 'service'; readonly run: () => void }

export interface Port {
  /** In the order in which they get news and messages. */
  readonly services: readonly Service[]
  readonly config: Config
  readonly rules: Rules
  readonly random: Random
  readonly counters: Counters
  readonly timers: Timers<Timer>
  /** Label, keys and options that packets and streams share. */
  readonly wire: WireSettings
  /** Depends on our own address, which may change. */
  check: CheckContext
  readonly members: Members
  readonly membership: Membership
  readonly departed: Departed
  readonly evidenceLog: EvidenceLog
  readonly outbox: Outbox
  readonly viewChecksum: ViewChecksum
  readonly exchanges: Exchanges
  readonly seeds: Seeds
  readonly joinFlood: JoinFlood
  readonly crashFlood: CrashFlood
  readonly questions: Questions
  /** Reasons why other members do not accept us or our events; changed by readiness-blockers.ts alone. */
  readonly obstacles: Map<Obstacle['kind'], Obstacle>
  readonly awareness: Awareness
  readonly budgets: Budgets
  readonly logGate: LogGate
  /** The time of the present step. */
  now: Millis
  /** Wall clock minus `now`. */
  wallOffsetMs: Millis
  started: boolean
  /** The phase of our gossip ticks within the interval. */
  gossipPhase: Millis
  /** The effects of the present step so far. */
  effects: Effect[]
}

export interface Parts extends Port {
  readonly codec: PacketCodec
  readonly pendingPings: PendingPings
  /** How late the last tick was. */
  lagMs: Millis
  probe: ProbeRound | undefined
  sweep: Sweep | undefined
  /** Table exchanges and streams that the present round of the healer may still start. */
  healBudget: { joins: number; streams: number }
  /** Changes with our keyring; undefined until it is first needed. */
  keyEdition: number | undefined
  /** Another address at which members hold our own name. */
  ownNameConflict: OwnNameConflict | undefined
  /** The `leave` command that ends when our leave message was sent often enough. */
  leaveId: CommandId | undefined
  /** The highest accusation that we have not refuted yet, because refutations are limited. */
  unanswered: { readonly incarnation: number; readonly by: string } | undefined
  /** When this node last refuted an accusation. */
  refutedMs: Millis
  /** When the member table last changed. */
  changedMs: Millis
  /** When the changes began after which member tables are compared. */
  changesSinceMs: Millis
}

/** A service on top of the kernel. `Own` is the port together with the data of this service. */
export interface Service<Own extends Port = Port> {
  readonly commands?: Partial<Commands<Own, Command['kind']>>
  observe(parts: Own, news: News): void
  /** Handles a user message. False if it is not for this service. */
  receive(parts: Own, payload: Uint8Array, from: Member | undefined): boolean
  /** The same for a stream that another node has opened. The service then answers or ends it. */
  serve?(parts: Own, exchange: Exchange, payload: Uint8Array): boolean
  /** Finishes its work before the node leaves, and then calls `next`. */
  leave?(parts: Own, step: LeaveStep): void
  /** Drops the data of a member that an operator removes. False if there was none. */
  remove?(parts: Own, name: string): boolean
  readonly facts?: { readonly [Name in keyof Facts]?: (parts: Own) => Facts[Name] }
}

export type Commands<Own, Kind extends Command['kind']> = {
  readonly [K in Kind]: (parts: Own, command: Extract<Command, { kind: K }>, id: CommandId) => void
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
  /** Packets that news about members may take beside those of the ticks. */
  readonly memberNews: TokenBucket
  /** Packets decrypted, and how often too many of them lower our health. */
  readonly packets: TokenBucket
  readonly overload: TokenBucket
  readonly earlyPushPull: TokenBucket
  /** Rows sent to new nodes. Beyond it, this node refers them to other members. */
  readonly joinRows: TokenBucket
}

export function tellServices(parts: Port, news: News): void {
  for (const service of parts.services) service.observe(parts, news)
}

/** Asks the first service that knows this fact. */
export function factOf<Name extends keyof Facts>(parts: Port, name: Name): Facts[Name] | undefined {
  return parts.services.find(({ facts }) => facts?.[name])?.facts?.[name]?.(parts)
}

/** Sets a timer of a service, in place of the one with this key. */
export function setTimer(
  { timers }: Pick<Port, 'timers'>,
  key: string,
  at: Millis,
  run: () => void,
): void {
  timers.set(key, at, { kind: 'service', run })
}

export const DONE: Outcome = { kind: 'ok' }

/** The time of the wall clock, as Unix time. */
export function wallMs({ now, wallOffsetMs }: Pick<Port, 'now' | 'wallOffsetMs'>): Millis {
  return now + wallOffsetMs
}

/** Sends a notice to the host. */
export function notify(parts: Pick<Port, 'effects'>, notice: Notice): void {
  parts.effects.push({ kind: 'notify', notice })
}

/** Reports the outcome of a command to the host. */
export function done(parts: Pick<Port, 'effects'>, id: CommandId, outcome: Outcome): void {
  notify(parts, { kind: 'done', id, outcome })
}

type Level = 'debug' | 'info' | 'warn' | 'error'

/** Logs a line, at most one for each `reason` in 10 s. */
export function log(
  parts: Pick<Port, 'effects' | 'logGate' | 'now'>,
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
export function drop(parts: Pick<Port, 'counters'>, reason: Refusal): void {
  parts.counters.add(`rx_drop_${reason}_total`)
}
