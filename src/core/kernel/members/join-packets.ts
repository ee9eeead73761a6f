// Takes the packets in which joins travel along the tree; join-sending.ts sends them.
//
// A newcomer is part of the tree as soon as its seed has answered, so packets can overtake its first table.
// They wait for that table. Otherwise the newcomer would serve its subtree from a table that lacks it.

import type { Address } from '../../base/address.ts'
import type { Alive, Message } from '../../wire/messages.ts'
import { checkMessage } from '../../wire/semantics.ts'
import { decodeJoinsHead } from '../../wire/table-messages.ts'
import { drop, type Parts } from '../port/parts.ts'
import { WHOLE_RING } from '../port/tree.ts'
import type { Verdict } from '../swim/statements.ts'
import type { JoinPacket } from '../tables/join-flood.ts'
import { passJoinsOn } from './join-sending.ts'
import { expectBatches, holdJoins } from './join-spread.ts'
import { addressOf } from './name-checks.ts'
import { applyVerdict } from './verdicts.ts'

const EARLY_MAX = 128

/** Returns false for any other packet. */
export function takeJoinPacket(parts: Parts, from: Address, messages: readonly Message[]): boolean {
  const [head] = messages
  const span = head?.kind === 'user' ? decodeJoinsHead(head.payload)?.span : undefined
  if (span === undefined) return false
  const rows = messages.filter((message) => message.kind === 'alive')
  const packet = { from, span, rows, atMs: parts.now }
  const { early } = parts.joinFlood
  if (hasTable(parts)) merge(parts, packet)
  else if (early.push(packet) > EARLY_MAX) early.shift()
  return true
}

function hasTable({ exchanges, members }: Parts): boolean {
  return members.hasPeers && exchanges.merges[0]?.quiet !== true
}

/** Takes the packets that have waited for a table. An old one could bring back a forgotten member. */
export function takeEarlyJoins(parts: Parts): void {
  const { config, joinFlood, now } = parts
  if (!hasTable(parts)) return
  for (const packet of joinFlood.early.splice(0))
    if (now - packet.atMs < config.gossipToTheDeadMs) merge(parts, packet)
}

function merge(parts: Parts, { from, span, rows }: JoinPacket): void {
  const { members } = parts
  for (const row of rows) {
    const reason = checkMessage(row, parts.check)
    if (reason !== undefined) {
      drop(parts, reason)
      continue
    }
    // The tree spreads only joins. A newer incarnation of a known member needs gossip.
    const quiet = members.find(row.node) === undefined
    applyVerdict(parts, judgeAlive(parts, row, from), row.node, { how: 'packet', from, quiet })
  }
  expectBatches(parts)
  if (span === 0) return
  const joins = rows.slice(Number(rows.length > 1)).flatMap(({ node }) => members.find(node) ?? [])
  if (span === WHOLE_RING) holdJoins(parts, joins, { isRoot: true })
  else passJoinsOn(parts, joins, span)
}

/** Judges an alive message in any packet. A stranger may announce only itself. */
export function judgeAlive(parts: Parts, alive: Alive, from: Address): Verdict {
  const isFromStranger = () => !isKnownSource(parts, from, addressOf(parts, alive))
  return parts.membership.alive(alive, parts.now, { isFromStranger })
}

/** Whether a member sends from this address, or the subject of the message itself. */
function isKnownSource({ members }: Parts, from: Address, subject: Address): boolean {
  if (from.equals(subject) || members.findByAddress(from.key) !== undefined) return true
  for (const { answersFrom } of members.rows) if (answersFrom === from.host) return true
  return false
}
