// The core as a state machine: takes one input at a time, passes it to the handlers, and returns
// effects. Keeps the time of the step; makes no decisions itself.

import type { Address } from './base/address.ts'
import type { Config } from './contract/config.ts'
import type {
  Command,
  CommandId,
  Effect,
  Evidence,
  Input,
  Machine,
  MemberView,
  Millis,
  Reads,
  StateReads,
} from './contract/io.ts'
import { assemble, type CoreParts } from './kernel/assemble.ts'
import { perform } from './kernel/commands.ts'
import { due, receive, type Source } from './kernel/handlers.ts'
import { keyUse, warnOfKeyUse } from './kernel/key-use.ts'
import { watchedMembers } from './kernel/members/crash-checks.ts'
import { endLeaveIfSent } from './kernel/members/leaving.ts'
import { handleLateTick, probeIndirectly } from './kernel/members/probing.ts'
import { logForeign } from './kernel/port/foreign-clusters.ts'
import { senderOf } from './kernel/port/message-sender.ts'
import { isOutside } from './kernel/port/networks.ts'
import { drop, type Parts, type Timer } from './kernel/port/parts.ts'
import { viewOf } from './kernel/port/views.ts'
import { closed, opened, received } from './kernel/streams.ts'
import { writeFeeds } from './replication/disk-records.ts'
import { retryAllEarlyFeeds } from './replication/early-feeds.ts'
import { unconfirmedWrites } from './replication/handing-over.ts'
import { keepMs } from './replication/partners.ts'
import { readsOf } from './replication/state-reads.ts'
import { noteOverload } from './replication/tasks.ts'
import { setWall } from './replication/wall-clock.ts'
import type { Message } from './wire/messages.ts'
import { checkMessage } from './wire/semantics.ts'
import type { WireSettings } from './wire/settings.ts'

/** Beyond the budget, one packet in this many is still decrypted. */
const OVERLOAD_SAMPLE = 16

/** The protocol as a state machine: inputs with their time go in, effects come out. */
export class Core implements Machine, Reads {
  readonly config: Config
  readonly state: StateReads
  readonly wire: WireSettings
  readonly #parts: Parts

  constructor(config: Config, given: CoreParts) {
    this.config = config
    this.#parts = assemble(config, given)
    this.state = readsOf(this.#parts)
    this.wire = this.#parts.wire
  }

  get deadline(): Millis {
    return this.#parts.timers.next
  }

  step(now: Millis, input: Input): readonly Effect[] {
    const parts = this.#parts
    // If the clock steps back, the time of the core stays the same, so that decisions remain valid.
    parts.now = Math.max(now, parts.now)
    parts.effects = []
    if (input.kind === 'tick') {
      noteLateness(parts)
      runTimers(parts)
      warnOfKeyUse(parts)
    } else {
      // Timeouts are judged only in ticks: after a pause, the next packet may be the awaited
      // answer.
      take(parts, input)
    }
    endLeaveIfSent(parts)
    writeFeeds(parts)
    parts.outbox.flush(parts.effects)
    return parts.effects
  }

  // ---- reads ------------------------------------------------------------------------

  get health(): number {
    return this.#parts.awareness.score
  }

  memberViews(): readonly MemberView[] {
    const views = [...this.#parts.members.rows].filter((row) => row.known).map(viewOf)
    for (const view of this.#parts.departed.views) {
      if (this.#parts.members.find(view.name) === undefined) views.push(view)
    }
    return views
  }

  memberView(name: string): MemberView | undefined {
    const row = this.#parts.members.find(name)
    return row?.known === true ? viewOf(row) : this.#parts.departed.find(name)
  }

  evidence(name: string): readonly Evidence[] {
    return [...this.#parts.evidenceLog.about(name)]
  }

  watched(): readonly string[] {
    return watchedMembers(this.#parts).map(({ name }) => name)
  }

  viewChecksum(): number {
    return this.#parts.viewChecksum.value
  }

  get unconfirmedWrites(): number {
    return unconfirmedWrites(this.#parts)
  }

  get unsent(): number {
    return this.#parts.outbox.backlog.size + this.#parts.events.batcher.size
  }

  queued(): { readonly membership: number; readonly user: number } {
    const { membership, queuedUser } = this.#parts.outbox
    return { membership: membership.size, user: queuedUser + this.#parts.events.batcher.size }
  }

  counters(): Readonly<Record<string, number>> {
    return { ...this.#parts.counters.all(), ...keyUse(this.#parts) }
  }

  /** Members that are alive or suspect, ourselves included. */
  get size(): number {
    return this.#parts.members.livingCount
  }

  get clusterSize(): number {
    return this.#parts.state.counted.sizeAt(this.#parts.now, keepMs(this.#parts))
  }
}

// ---- one step -------------------------------------------------------------------------

function take(parts: Parts, input: Exclude<Input, { kind: 'tick' }>): void {
  switch (input.kind) {
    case 'packet':
      return takePacket(parts, input.from, input.bytes)
    case 'opened':
      return opened(parts, input.stream, input.peer)
    case 'received':
      return received(parts, input.stream, input.bytes)
    case 'closed':
      return closed(parts, input.stream, input.reason)
    case 'sendFailed':
      return sendFailed(parts, input)
    case 'command':
      return takeCommand(parts, input.id, input.command)
    case 'wall':
      setWall(parts, input.offsetMs)
      retryAllEarlyFeeds(parts)
  }
}

function takeCommand<K extends Command['kind']>(
  parts: Parts,
  id: CommandId,
  command: Extract<Command, { kind: K }>,
): void {
  const act = perform[command.kind as K] as (
    parts: Parts,
    command: Extract<Command, { kind: K }>,
    id: CommandId,
  ) => void
  act(parts, command, id)
}

function takePacket(parts: Parts, from: Address, bytes: Uint8Array): void {
  const { counters, members } = parts
  counters.add('packets_received_total')
  counters.add('packet_bytes_received_total', bytes.length)
  if (isOutside(parts, from)) return
  if (parts.config.keyring.length > 0 && !isWithinBudget(parts, from)) return
  const unpacked = parts.codec.unpack(bytes)
  const { messages, drops } = unpacked
  for (const reason of drops) drop(parts, reason)
  if (drops.length > 0) logForeign(parts, from, unpacked)
  const member = senderOf(members, from, messages)
  if (member !== undefined) member.seenMs = parts.now
  for (const message of messages)
    takeMessage(parts, message, { from, member, sizeBytes: bytes.length })
}

function takeMessage<K extends Message['kind']>(
  parts: Parts,
  message: Extract<Message, { kind: K }>,
  source: Source,
): void {
  const reason = checkMessage(message, parts.check)
  if (reason !== undefined) return drop(parts, reason)
  const handle = receive[message.kind as K] as (
    parts: Parts,
    message: Extract<Message, { kind: K }>,
    source: Source,
  ) => void
  handle(parts, message, source)
}

/**
 * Whether to decrypt a packet, since failed decryption costs more than successful. Beyond the
 * budget, only packets from the address of the member under probe are decrypted, and a sample of
 * the others: before decryption, only the source address is known.
 */
function isWithinBudget(parts: Parts, from: Address): boolean {
  if (parts.probe?.member.address.equals(from) === true) return true
  if (parts.budgets.packets.spend(parts.now)) return true
  drop(parts, 'overload')
  // A node with too many packets also misses answers. That lowers its own health, not that of
  // others.
  if (parts.budgets.overload.spend(parts.now)) parts.awareness.add(1)
  return parts.counters.get('rx_drop_overload_total') % OVERLOAD_SAMPLE === 0
}

/** Handles a packet that the operating system could not send: its ack need not be awaited. */
function sendFailed(
  parts: Parts,
  { to, reason }: Extract<Input, { readonly kind: 'sendFailed' }>,
): void {
  parts.counters.add('packets_failed_total')
  // An unsent ping says nothing about the member, but a refused port does.
  if (reason !== 'ECONNREFUSED') parts.pendingPings.dropChecks(to)
  if (parts.probe?.member.address.equals(to) === true) probeIndirectly(parts)
}

/**
 * Handles a late wake-up. Answers may have been missed, which is not the fault of other members.
 */
function noteLateness(parts: Parts): void {
  const { timers, config, now } = parts
  parts.lagMs = Math.max(0, now - timers.next)
  noteOverload(parts, parts.lagMs)
  if (config.strict || !parts.started || config.probeIntervalMs === 0) return
  handleLateTick(parts, parts.lagMs)
}

function runTimers(parts: Parts): void {
  for (;;) {
    const next = parts.timers.take(parts.now)
    if (next === undefined) return
    runTimer(parts, next.timer, next.at)
    // Long work continues in the next step, so that packets are handled in between.
    if (next.timer.kind === 'work') return
  }
}

function runTimer<K extends Timer['kind']>(
  parts: Parts,
  timer: Extract<Timer, { kind: K }>,
  at: Millis,
): void {
  const act = due[timer.kind as K] as (
    parts: Parts,
    timer: Extract<Timer, { kind: K }>,
    dueMs: Millis,
  ) => void
  act(parts, timer, at)
}
