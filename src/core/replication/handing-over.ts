// Before this node leaves, waits until a few other members hold all its writes.

import type { Millis } from '../io.ts'
import { isSharing, partnerNames, partnerTest } from './partners.ts'
import type { StateParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

/** The number of members that must hold the writes, or all if there are fewer. */
const HOLDERS_MAX = 3
const LOOK_EVERY_MS = 50
/** Time until other members are asked. */
const ASK_EVERY_MS = 500

/** Calls `then` once enough members hold all writes, at the latest after `waitMs`. */
export function handOverThen(parts: StateParts, waitMs: Millis, then: () => void): void {
  if (isSafe(parts)) return then()
  parts.state.handover = { untilMs: parts.now + waitMs, askedMs: Number.NEGATIVE_INFINITY, then }
  handoverTick(parts)
}

/** Checks again, and asks more members if necessary. */
export function handoverTick(parts: StateParts): void {
  const { state, now } = parts
  const { handover } = state
  if (handover === undefined) return
  if (isSafe(parts) || now >= handover.untilMs) {
    state.handover = undefined
    return handover.then()
  }
  if (now - handover.askedMs >= ASK_EVERY_MS) {
    handover.askedMs = now
    const asked = parts.members.pick(HOLDERS_MAX, partnerTest(parts))
    for (const { name } of asked) state.newcomers.add(name)
    expectTask(parts, 'sync', now)
  }
  expectTask(parts, 'flush', now + LOOK_EVERY_MS)
}

function isSafe(parts: StateParts): boolean {
  const { state, config } = parts
  if (!isSharing(parts) || config.stateSyncIntervalMs === 0) return true
  const others = partnerNames(parts)
  const needed = Math.min(HOLDERS_MAX, others.length)
  const feeds = [
    { owned: state.owned, known: state.acknowledged },
    { owned: state.shared, known: state.sharedAcknowledged },
  ]
  return feeds.every(({ owned, known }) => {
    if (owned === undefined) return true
    const { generation, replica } = owned.feed
    const holds = others.filter((name) => known.of(name, generation) >= replica.base)
    return holds.length >= needed
  })
}
