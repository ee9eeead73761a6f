// Corrects the clock by which shared keys expire. Their ends are Unix times, so members must agree on
// the time much more closely than stamps and generations require (wall-clock.ts).

import { equalBytes } from '../base/bytes.ts'
import type { Millis } from '../contract/io.ts'
import { log } from '../kernel/port/parts.ts'
import { withEnd } from '../state/lattices/register.ts'
import { ANSWER_MS, TOLERANCE_MS } from '../state/peer-clocks.ts'
import { writeEntry } from './own-writes.ts'
import { isSharing, partnerNames } from './partners.ts'
import { reportRows } from './reactions.ts'
import { expiryClockMs, type LocalParts } from './state-parts.ts'

type Uses = 'held' | 'own' | 'time' | 'skew' | 'gc' | 'push' | 'sync' | 'stats' | 'count'

/** Follows a change of this machine's clock, or the answer of a member. `beforeMs` is the time until now. */
export function correctExpiryClock(
  parts: LocalParts<Uses>,
  beforeMs: Millis,
  cause: 'wall' | 'answer',
) {
  const { state, now } = parts
  const others = partnerNames(parts).length
  const agreedMs = state.peerClocks.agreedAheadMs(others) ?? state.expiryAheadMs
  const byMs = agreedMs - state.expiryAheadMs
  if (state.peerClocks.isEnough(others)) state.clockCheckedMs ??= now
  if (Math.abs(byMs) >= TOLERANCE_MS) {
    state.expiryAheadMs = agreedMs
    // A later correction may follow a suspension of this machine, during which keys must go on aging.
    const isFirstCheck = now - (state.clockCheckedMs ?? now) < ANSWER_MS
    if (cause === 'answer' && isFirstCheck && isSharing(parts)) moveOwnEnds(parts, beforeMs, byMs)
    if (Math.abs(agreedMs) >= LOGGED_MS)
      log(parts, 'warn', 'state-expiry-clock', CORRECTED, { aheadMs: -agreedMs })
  }
  if (beforeMs - expiryClockMs(parts) >= TOLERANCE_MS) reportUnexpired(parts, beforeMs)
  if (cause === 'answer') logSplit(parts, state.peerClocks.splitMs(others))
}

const LOGGED_MS = 1000
const CORRECTED =
  'the clock of this machine differs from other members, so keys with a time to live go by theirs: synchronize the clocks'
const SPLIT =
  'the clocks of the members differ and none has a majority, so keys with a time to live end too early or too late: synchronize the clocks'

/**
 * Corrects the keys that this run wrote before it had the time of the others. They keep their stamps,
 * so they win over no further write.
 */
function moveOwnEnds(parts: LocalParts<Uses>, beforeMs: Millis, byMs: Millis): void {
  const { shared, slots } = parts.state
  if (shared === undefined) return
  for (const { key, value } of [...shared.feed.replica.entries]) {
    const row = slots.find(key)
    if (row?.joined === undefined || !equalBytes(row.joined, value)) continue
    const endsMs = row.rules.endsAt(value)
    const isOverForAll = endsMs <= Math.min(beforeMs, beforeMs + byMs)
    if (endsMs === Number.POSITIVE_INFINITY || isOverForAll) continue
    // The write is confirmed already, so no limit may refuse it.
    writeEntry(
      parts,
      shared,
      { key, value: withEnd(value, Math.max(0, endsMs + byMs)) },
      'restoring',
    )
  }
}

/** Reports the keys that readers see again, because the clock has gone back from `beforeMs`. */
function reportUnexpired(parts: LocalParts<Uses>, beforeMs: Millis): void {
  const atMs = expiryClockMs(parts)
  const changes = [...parts.state.slots.rows].flatMap((row) => {
    const endsMs = row.joined === undefined ? 0 : row.rules.endsAt(row.joined)
    return endsMs > atMs && endsMs <= beforeMs ? { row, before: undefined, after: row.joined } : []
  })
  reportRows(parts, changes)
}

function logSplit(parts: LocalParts<'skew'>, apartMs: Millis | undefined): void {
  const { state } = parts
  if (apartMs !== undefined && !state.hasLoggedSplit)
    log(parts, 'warn', 'state-clocks-split', SPLIT, { apartMs })
  state.hasLoggedSplit = apartMs !== undefined
}
