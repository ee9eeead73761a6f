// Implements `sync()`: catches up with enough members. It compares with each of them until both hold the
// same, and fetches everything from a member if comparisons alone do not get there.

import type { Command, CommandId } from '../io.ts'
import { notify } from '../parts.ts'
import { ALL_SIXTEENTHS } from '../state/digest.ts'
import type { Asked, FetchWait } from '../state/waits.ts'
import type { Member } from '../swim/member.ts'
import type { StateSync } from '../wire/state-messages.ts'
import { compareWith } from './anti-entropy.ts'
import { partnerNames, partnerTest } from './partners.ts'
import { startPull } from './pulls.ts'
import { membersNeeded } from './quorum.ts'
import type { StateParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'
import { exchangeWhole } from './whole-exchange.ts'

/** After so many comparisons, everything is fetched. */
const COMPARISONS = 3
/** Time until the next comparison after an answer with news. */
const AGAIN_MS = 20
/** Time until the next comparison without an answer. */
const UNANSWERED_MS = 250

/** Catches up with members; outcome `synced`. */
export function fetchState(
  parts: StateParts,
  { peers, timeoutMs }: Extract<Command, { kind: 'state-sync' }>,
  id: CommandId,
): void {
  // A majority includes this node; a number of peers does not.
  const needed = peers === 'majority' ? membersNeeded(parts, peers) - 1 : peers
  const partners = partnerNames(parts)
  parts.random.shuffle(partners)
  const wait: FetchWait = {
    needed,
    untilMs: parts.now + timeoutMs,
    asked: new Map(),
    synced: 0,
    finished: (result) =>
      notify(parts, { kind: 'done', id, outcome: { kind: 'synced', ...result } }),
  }
  parts.state.waits.fetches.add(wait)
  for (const name of partners.slice(0, Math.ceil(needed * SPARE))) {
    wait.asked.set(name, { tries: 0, salt: 0, againMs: parts.now })
  }
  fetchTick(parts)
}

const SPARE = 1.25

/** Asks the members that are due, and ends the waits whose timeout has passed. */
export function fetchTick(parts: StateParts): void {
  const { fetches } = parts.state.waits
  let nextMs = Number.POSITIVE_INFINITY
  for (const wait of fetches) {
    if (settle(parts, wait)) continue
    for (const [name, asked] of wait.asked) {
      if (asked.againMs <= parts.now) ask(parts, { wait, name, asked })
      nextMs = Math.min(nextMs, asked.againMs)
    }
    nextMs = Math.min(nextMs, wait.untilMs)
  }
  if (fetches.size > 0) expectTask(parts, 'fetch', nextMs)
}

function settle(parts: StateParts, wait: FetchWait): boolean {
  const { synced, needed } = wait
  if (synced < needed && parts.now < wait.untilMs) return false
  parts.state.waits.fetches.delete(wait)
  wait.finished({ synced, needed })
  return true
}

interface Question {
  readonly wait: FetchWait
  readonly name: string
  readonly asked: Asked
}

function ask(parts: StateParts, { wait, name, asked }: Question): void {
  const member = parts.members.find(name)
  asked.againMs = parts.now + UNANSWERED_MS
  if (member === undefined || !partnerTest(parts)(member)) return
  if (asked.tries < COMPARISONS) {
    asked.tries++
    asked.salt = compareWith(parts, member, 'all')
    return
  }
  pullAll(parts, member, { wait, name, asked })
}

/** Fetches everything from a member; tries again if too many fetches run already. */
function pullAll(parts: StateParts, member: Member, { wait, name, asked }: Question): void {
  const finished = () => {
    const { store, earlyFeeds, isBehind } = parts.state
    if (isBehind) return exchangeWhole(parts, member, () => caughtUp(parts, wait, name))
    if (earlyFeeds.size === 0 && !store.isShort(parts.now)) return caughtUp(parts, wait, name)
    // Some of it may have been refused here, for lack of room or because of its stamps. So the next
    // comparison decides.
    asked.tries = 0
  }
  startPull(parts, member, { mask: ALL_SIXTEENTHS, spreads: false, unknownOwners: true, finished })
}

function caughtUp(parts: StateParts, wait: FetchWait, name: string): void {
  if (wait.asked.delete(name)) wait.synced++
  if (parts.state.waits.fetches.has(wait)) settle(parts, wait)
}

/**
 * Handles the first answer to a comparison that this node began. Only equal stores count as caught up:
 * other answers may have several packets, some of which may be lost.
 */
export function noteAnswer(
  parts: StateParts,
  { hops, salt, equalMask }: StateSync,
  name: string,
): void {
  if (hops !== 1) return
  const isEqual = equalMask === ALL_SIXTEENTHS
  for (const wait of parts.state.waits.fetches) {
    const asked = wait.asked.get(name)
    if (asked === undefined || asked.salt !== salt || asked.tries === 0) continue
    if (isEqual) caughtUp(parts, wait, name)
    else {
      asked.againMs = parts.now + AGAIN_MS
      expectTask(parts, 'fetch', asked.againMs)
    }
  }
}
