// One step of the kernel: takes an input, passes it to the handlers, and returns the effects. Drops
// packets that are invalid or over the budget before a handler sees them.
//
// A step handles its input, lets the services finish, and then flushes the outbox. Invariant: the time
// never goes back, and only a tick runs timers. After a pause, the next packet may be the awaited
// answer, so no other input may judge a timeout.

import type { Address } from '../base/address.ts'
import { assert } from '../base/assert.ts'
import type { Command, CommandId, Effect, Input, Millis } from '../contract/io.ts'
import type { Message } from '../wire/messages.ts'
import { checkMessage } from '../wire/semantics.ts'
import { perform } from './commands.ts'
import { due, receive, type Source } from './handlers.ts'
import { warnOfKeyUse } from './key-use.ts'
import { takeJoinPacket } from './members/join-packets.ts'
import { endLeaveIfSent } from './members/leaving.ts'
import { handleLateTick, probeIndirectly } from './members/probing.ts'
import { logForeign } from './port/foreign-clusters.ts'
import { senderOf } from './port/message-sender.ts'
import { isOutside } from './port/networks.ts'
import type { News } from './port/news.ts'
import { drop, type Parts, type Service, type Timer, tellServices } from './port/parts.ts'
import { closed, opened, received } from './streams.ts'

/** Beyond the budget, one packet in this many is still decrypted. */
const OVERLOAD_SAMPLE = 16

const STEP_ENDED: News = { kind: 'step-ended' }

export function step(parts: Parts, now: Millis, input: Input): readonly Effect[] {
  // If the clock steps back, the time of the core stays the same, so that decisions remain valid.
  parts.now = Math.max(now, parts.now)
  if (input.kind === 'tick') {
    noteLateness(parts, input.backlogMs)
    runTimers(parts)
    warnOfKeyUse(parts)
  } else {
    take(parts, input)
  }
  endLeaveIfSent(parts)
  tellServices(parts, STEP_ENDED)
  const { effects } = parts
  parts.outbox.flush(effects)
  // Kept until the next step, they would outlive the young generation of the heap.
  parts.effects = []
  return effects
}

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
      return tellServices(parts, input)
  }
}

function takeCommand(parts: Parts, id: CommandId, command: Command): void {
  const { kind } = command
  const table: Service<Parts>['commands'] =
    parts.services.find(({ commands }) => commands?.[kind])?.commands ?? perform
  const act = table?.[kind]
  assert(act !== undefined, 'the kernel or one of its services takes each command')
  act(parts, command as never, id)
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
  if (takeJoinPacket(parts, from, messages)) return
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
function noteLateness(parts: Parts, backlogMs = 0): void {
  const { timers, config, rules, now } = parts
  parts.lagMs = Math.max(0, now - timers.next)
  tellServices(parts, { kind: 'tick', lagMs: parts.lagMs })
  if (!rules.allowsForPauses || !parts.started || config.probeIntervalMs === 0) return
  handleLateTick(parts, parts.lagMs)
  parts.awareness.noteInputLag(now, Math.max(parts.lagMs, backlogMs))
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
