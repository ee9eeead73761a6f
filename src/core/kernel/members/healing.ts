// Reconnects the parts of a cluster after a partition: pings failed members, and exchanges member
// tables with those that answer. The ping contains the member's name, so that another node that now
// has the address does not answer.
//
// A lost member is pinged by packet, then perhaps by stream, and joined after an ack. A round has a
// budget of three exchanges; only the wait for a crashed member adds to it. When a partition ends, all
// lost members answer at once, and the first table already brings them back.
//
// This is the only search for a failed member. The healer's rounds start it, and `awaitRestart` does so
// just after a crash. host/members/seed-search.ts has another rule: it joins any node at a seed's address.

import type { Address } from '../../base/address.ts'
import { encodeMessage, type NodeState } from '../../wire/messages.ts'
import { checkNodeState } from '../../wire/semantics.ts'
import { openPing, openPushPull } from '../port/dialling.ts'
import { factOf, log, type Parts } from '../port/parts.ts'
import { pingMessage } from '../port/views.ts'
import type { Waiting } from '../swim/pending-pings.ts'
import type { Failed } from '../tables/lost-members.ts'
import { applyVerdict } from './verdicts.ts'

/** On average, this many members of the cluster ping each failed member in a round. */
const ASKERS = 8
/**
 * Limits of a round: table exchanges, of which the first usually brings back all members, and
 * streams to members that do not answer packets.
 */
const BUDGET = { joins: 3, streams: 2 }

type LostPing = Extract<Waiting, { kind: 'lost' }>

/** Returns the pings of this round: one for each address where a chosen failed member may be. */
export function chooseLost(parts: Parts): readonly LostPing[] {
  const { members, departed, config, random, now } = parts
  const { lost } = departed
  for (const row of members.rows) {
    if (row.countsAsLeft) lost.remove(row.name)
    else if (row.status === 'dead' && row.known) lost.add(row)
  }
  // The smaller side of a partition keeps all: one side that pings is enough to reconnect.
  const isMajority = factOf(parts, 'isMajority') === true
  if (isMajority) lost.expireShortLived(now)
  const chosen = lost.choose(now, config.healIntervalMs, {
    random,
    isMajority,
    share: ASKERS / members.livingCount,
    hasAddress: (failed) => addressesOf(parts, failed).length > 0,
  })
  return chosen.flatMap((failed) =>
    addressesOf(parts, failed).map(
      (to) => ({ kind: 'lost', name: failed.name, to, by: 'packet' }) as const,
    ),
  )
}

/**
 * Returns the last address of a failed member and the earlier addresses of its name, because the
 * last holder may have been an impostor. Leaves out addresses that living members have now.
 */
function addressesOf({ members, departed }: Parts, { name, address }: Failed): readonly Address[] {
  return [address, ...departed.formerly(name)].filter(
    ({ key }) => members.findByAddress(key)?.isGone !== false,
  )
}

/** Whether the member is still lost, and no living member has the address. */
function isMissing({ members, departed }: Parts, { name, to }: LostPing): boolean {
  if (!departed.lost.has(name) || members.find(name)?.countsAsLeft === true) return false
  return members.findByAddress(to.key)?.isGone !== false
}

/** Starts a round: pings the chosen members. */
export function pingLost(parts: Parts, pings: readonly LostPing[]): void {
  parts.healBudget = { ...BUDGET }
  for (const ping of pings) send(parts, ping)
}

/** A crashed member is pinged for this many probe intervals, about as long as a suspicion would take. */
const RESTART_TRIES = 10

/**
 * Pings a crashed member, and again after a probe interval. Its process may restart at once, and the
 * first member of a cluster has no seeds to join.
 */
export function awaitRestart(parts: Parts, name: string, tries = 0): void {
  const { config, departed, members, membership, now, timers } = parts
  const member = members.find(name)
  const isOver = tries === RESTART_TRIES || membership.leaving || config.healIntervalMs === 0
  if (isOver || member?.hasCrashed !== true || member.countsAsLeft) return
  departed.lost.add(member)
  parts.healBudget.joins ||= 1
  send(parts, { kind: 'lost', name, to: member.address, by: 'packet' })
  const timer = { kind: 'restart', name, tries: tries + 1 } as const
  timers.set(`restart:${name}`, now + config.probeIntervalMs, timer)
}

function send(parts: Parts, ping: LostPing): void {
  const { pendingPings, outbox, timers, config, now, members } = parts
  const seqNo = pendingPings.expectUnlike(ping, now)
  if (seqNo === undefined) return
  const request = encodeMessage(pingMessage(members.self, ping.name, seqNo))
  if (ping.by === 'packet') outbox.send(ping.to, request, { bare: true })
  else openPing(parts, ping.to, seqNo, request)
  const withinMs = ping.by === 'packet' ? config.probeTimeoutMs : config.tcpTimeoutMs
  timers.set(`ack:${seqNo}`, now + withinMs, { kind: 'ack', seqNo })
}

/**
 * Handles a missing ack. If no lost member has answered in this round, the network may drop
 * packets, so it sends the ping over a stream.
 */
export function lostTimedOut(parts: Parts, ping: LostPing): void {
  const budget = parts.healBudget
  const hasJoined = budget.joins < BUDGET.joins
  if (ping.by === 'stream' || hasJoined || budget.streams === 0) return
  if (parts.membership.leaving || !parts.config.tcpPings || !isMissing(parts, ping)) return
  budget.streams--
  send(parts, { ...ping, by: 'stream' })
}

/**
 * Joins a failed member that answered, unless it is back already or the round's limit is reached.
 */
export function lostAnswered(parts: Parts, ping: LostPing): void {
  const budget = parts.healBudget
  if (parts.membership.leaving || budget.joins === 0 || !isMissing(parts, ping)) return
  budget.joins--
  const { name, to: address } = ping
  openPushPull(parts, {
    kind: 'push-pull',
    join: true,
    target: { address, seed: name },
    ended: (outcome) => {
      if ('nodes' in outcome) return believe(parts, name, outcome.nodes)
      const fields = { name, address: String(address), ...outcome }
      log(parts, 'warn', `heal:${name}`, NO_TABLE, fields)
    },
  })
}

const NO_TABLE =
  'a member that had failed answers pings, but cannot be joined: check its TCP port and firewall'

/**
 * Accepts the member's own row of the table without a further ping, which could be lost. The member
 * has just answered under this name.
 */
function believe(parts: Parts, name: string, nodes: readonly NodeState[]): void {
  const row = nodes.find((one) => one.name === name && one.state === ALIVE)
  if (row === undefined || !parts.departed.lost.has(name)) return
  if (checkNodeState(row, parts.check) !== undefined) return
  const verdict = parts.membership.alive({ ...row, node: name }, parts.now, {
    invited: true,
    verified: true,
  })
  applyVerdict(parts, verdict, name, { how: 'push-pull', via: name })
}

/** The state of a living member in a push/pull. */
const ALIVE = 0
