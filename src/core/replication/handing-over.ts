// Before this node leaves, waits until other members hold all its writes.
//
// A few holders are not enough, since they may be leaving too. So it waits for each of the next
// members on the ring that answers. A large delta counts only once it is complete: if all members
// shared the budget for pulls, none might finish in time. So three at a time are preferred, and fetch
// outside that budget.
//
// The wait ends when no member is awaited, or after its share of the time limit. Earlier hand-overs run
// while the application finishes its work. The last one refuses new writes, so none can follow the last
// acknowledgement.

import type { Millis } from '../contract/io.ts'
import type { Member } from '../kernel/swim/member.ts'
import { askForAcknowledgement, compareWith } from './anti-entropy.ts'
import { isSharing, partnerTest } from './partners.ts'
import type { Group, Handover } from './replication-state.ts'
import type { PacketParts, StateFacts } from './state-parts.ts'
import { expectTask, hurrySpread } from './tasks.ts'

type Uses = Exclude<Group, 'ring'>

const RECEIVERS_MAX = 32
const PREFERRED_MAX = 3
/** With so many holders, this node does not wait for members that have been silent for `SILENT_MS`. */
const HOLDERS_MIN = 3
const SILENT_MS = 500
const CHECK_EVERY_MS = 50
const COMPARE_EVERY_MS = 200
/** The share of the time limit that the wait may take; the larger one while members fetch. */
const SHARE = 0.5
const FETCHING_SHARE = 0.8

/** The last hand-over has `then`, which it calls once the others hold all writes, or the time is over. */
export function handOver(parts: PacketParts<Uses>, timeoutMs: Millis, then?: () => void): void {
  const { state, now: sinceMs } = parts
  for (const owned of [state.owned, state.shared]) if (owned) hurrySpread(parts, owned)
  const check = () => {
    const share = parts.now < handover.fetchedMs + SILENT_MS ? FETCHING_SHARE : SHARE
    const awaited = awaitedMembers(parts, handover)
    if (awaited.length > 0 && parts.now < sinceMs + share * timeoutMs)
      return ask(parts, handover, awaited)
    state.handover = undefined
    then?.()
  }
  const times = {
    sinceMs,
    comparedMs: Number.NEGATIVE_INFINITY,
    fetchedMs: Number.NEGATIVE_INFINITY,
  }
  const isLast = then !== undefined
  const handover: Handover = { check, isLast, answered: new Set(), preferred: [], ...times }
  state.handover = handover
  check()
}

/** The members that lack writes, first those that have answered. */
function awaitedMembers(
  parts: StateFacts<'own'>,
  { answered, sinceMs }: Handover,
): readonly Member[] {
  const { state, config, now } = parts
  if (!isSharing(parts) || config.stateSyncIntervalMs === 0) return []
  const receivers = partnersInRingOrder(parts).slice(0, RECEIVERS_MAX)
  const lacking = receivers.filter(({ name }) =>
    [state.owned, state.shared].some((own) => own && own.heldBy(name) < own.feed.replica.base),
  )
  const answering = lacking.filter(({ name }) => answered.has(name))
  const skipsSilent = now >= sinceMs + SILENT_MS && receivers.length - lacking.length >= HOLDERS_MIN
  return skipsSilent ? answering : [...new Set([...answering, ...lacking])]
}

function ask(parts: PacketParts<Uses>, handover: Handover, awaited: readonly Member[]): void {
  const compares = parts.now >= handover.comparedMs + COMPARE_EVERY_MS
  if (compares) handover.comparedMs = parts.now
  handover.preferred = awaited.slice(0, PREFERRED_MAX)
  for (const member of awaited) {
    if (compares && handover.preferred.includes(member)) compareWith(parts, member)
    else askForAcknowledgement(parts, member)
  }
  expectTask(parts, 'handover', parts.now + CHECK_EVERY_MS)
}

/** Counts the writes of shared keys that no living member has acknowledged; 0 if this node is the last one. */
export function unconfirmedWrites(parts: StateFacts<'held' | 'own'>): number {
  const { shared } = parts.state
  if (shared === undefined || parts.config.stateSyncIntervalMs === 0) return 0
  const held = partnersInRingOrder(parts).map(({ name }) => shared.heldBy(name))
  if (held.length === 0) return 0
  // Leases end with this node anyway.
  const entries = [...shared.feed.replica.above(Math.max(...held))]
  return entries.filter(({ key }) => parts.state.leases.runOf(key) === undefined).length
}

function partnersInRingOrder(parts: StateFacts): readonly Member[] {
  return [...parts.members.fromSelf()].filter(partnerTest(parts))
}
