// Implements `sync()`: catches up with enough members. It compares with each of them until both hold the
// same, and fetches everything from a member if comparisons alone do not get there.

import type { Command, CommandId } from '../io.ts'
import { done } from '../parts.ts'
import { ALL_SIXTEENTHS } from '../state/place.ts'
import type { Asked, SyncWait } from '../state/waits.ts'
import type { StateSync } from '../wire/state-messages.ts'
import { compareWith } from './anti-entropy.ts'
import { hasWaitedForMore, isMajority } from './equal-halves.ts'
import { findPartner, partnerNames } from './partners.ts'
import { startPull } from './pulls.ts'
import { membersNeeded, SPARE } from './quorum.ts'
import type { LocalParts, PullParts, StateFacts } from './state-parts.ts'
import { expectTask } from './tasks.ts'
import { exchangeWhole } from './whole-exchange.ts'

/** After so many comparisons, everything is fetched. */
const COMPARISONS = 3
/** Time until the next comparison after an answer with news. */
const AGAIN_MS = 20
/** Time until the next comparison without an answer. */
const UNANSWERED_MS = 250

/** Catches up with members; outcome `synced`. */
export function catchUp(
  parts: PullParts,
  { peers, timeoutMs }: Extract<Command, { kind: 'state-sync' }>,
  id: CommandId,
): void {
  // A majority includes this node; a number of peers does not.
  const needed = peers === 'majority' ? membersNeeded(parts, peers) - 1 : peers
  const spare = partnerNames(parts)
  parts.random.shuffle(spare)
  const times = { sinceMs: parts.now, spareMs: parts.now, untilMs: parts.now + timeoutMs }
  const members = { asked: new Map(), synced: [], spare }
  parts.state.waits.syncs.add({
    id,
    needed,
    isMajority: peers === 'majority',
    ...times,
    ...members,
  })
  catchUpTick(parts)
}

/** Asks the members that are due, and ends the waits whose timeout has passed. */
export function catchUpTick(parts: PullParts): void {
  const { syncs } = parts.state.waits
  let nextMs = Number.POSITIVE_INFINITY
  for (const wait of syncs) {
    if (settle(parts, wait)) continue
    if (parts.now >= wait.spareMs) askSpare(parts, wait)
    for (const [name, asked] of wait.asked) {
      if (asked.againMs <= parts.now) ask(parts, wait, name, asked)
      nextMs = Math.min(nextMs, asked.againMs)
    }
    nextMs = Math.min(nextMs, wait.untilMs)
  }
  if (syncs.size > 0) expectTask(parts, 'catch-up', nextMs)
}

/** Adds members until enough of those that are asked may answer. Some may be dead, and not yet found. */
function askSpare({ now }: StateFacts, wait: SyncWait): void {
  const answering = [...wait.asked.values()].filter(({ hasAnswered }) => hasAnswered)
  const lacking = wait.needed - wait.synced.length - answering.length
  for (const name of wait.spare.splice(0, Math.ceil(lacking * SPARE))) {
    wait.asked.set(name, { tries: 0, salt: 0, againMs: now, hasAnswered: false })
  }
  wait.spareMs = now + UNANSWERED_MS
}

function settle(parts: LocalParts, wait: SyncWait): boolean {
  const { config, state, now } = parts
  const synced = wait.synced.length
  const mayBeHalf = wait.isMajority && synced < wait.needed && hasWaitedForMore(parts, wait)
  const needed =
    mayBeHalf && isMajority(parts, [config.name, ...wait.synced]) ? synced : wait.needed
  if (synced < needed && now < wait.untilMs) return false
  if (state.waits.syncs.delete(wait)) done(parts, wait.id, { kind: 'synced', synced, needed })
  return true
}

/** Compares with a member, or fetches everything. A pull that cannot start now is tried again. */
function ask(parts: PullParts, wait: SyncWait, name: string, asked: Asked): void {
  const member = findPartner(parts, name)
  asked.againMs = parts.now + UNANSWERED_MS
  if (member === undefined) return
  if (asked.tries < COMPARISONS) {
    asked.tries++
    asked.salt = compareWith(parts, member, 'all')
    return
  }
  const finished = () => {
    const { store, earlyFeeds, isBehind } = parts.state
    if (isBehind) return exchangeWhole(parts, member, () => caughtUp(parts, wait, name))
    if (earlyFeeds.size === 0 && !store.isShort(parts.now)) return caughtUp(parts, wait, name)
    // Some of it may have been refused here, for lack of room or because of its stamps. So the next
    // comparison decides.
    asked.tries = 0
  }
  startPull(parts, member, { mask: ALL_SIXTEENTHS, unknownOwners: true, finished })
}

function caughtUp(parts: LocalParts, wait: SyncWait, name: string): void {
  if (wait.asked.delete(name)) wait.synced.push(name)
  settle(parts, wait)
}

/**
 * Handles the first answer to a comparison that this node began. Only equal stores count as caught up:
 * other answers may have several packets, some of which may be lost.
 */
export function noteAnswer(parts: LocalParts, sync: StateSync, name: string): void {
  const { hops, salt, equalMask } = sync
  if (hops !== 1) return
  const isEqual = equalMask === ALL_SIXTEENTHS
  for (const wait of parts.state.waits.syncs) {
    const asked = wait.asked.get(name)
    if (asked === undefined || asked.salt !== salt || asked.tries === 0) continue
    asked.hasAnswered = true
    if (isEqual) caughtUp(parts, wait, name)
    else {
      asked.againMs = parts.now + AGAIN_MS
      expectTask(parts, 'catch-up', asked.againMs)
    }
  }
}
