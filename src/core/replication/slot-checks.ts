// Checks the slots in a received delta before it is applied: each must be well-formed, and stamped at
// most a minute in the future. A feed with later stamps waits until its time has come.
//
// One such slot refuses the whole delta, since its range would cover the slot. An accepted stamp from
// the future would move our clock, and win over concurrent writes until then.

import type { Millis } from '../contract/io.ts'
import { drop, log, notify, wallMs } from '../kernel/port/parts.ts'
import { feedKeyOf, SHARED_CHANNEL } from '../state/feed-id.ts'
import {
  DAY_MS,
  DRIFT_MAX_MS,
  isTooFarAhead,
  laterOf,
  type Stamp,
} from '../state/lattices/clock.ts'
import { type Lattice, leaseHolder, slotPlace } from '../state/lattices/index.ts'
import { decodeLedger, isLedgerKey } from '../state/ledger.ts'
import { isPage } from '../state/room.ts'
import type { Delta, StateEntry } from '../wire/state-parts.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

type Uses = 'held' | 'skew' | 'gc'

/** Whether a generation or a beat is numbered more than a day in the future. */
export function isFutureGeneration(parts: StateFacts, generation: number): boolean {
  return generation > wallMs(parts) + DAY_MS
}

/** A delta that is accepted. */
export interface Checked {
  /** The latest stamp in the delta, if it has any. */
  readonly latest: Stamp | undefined
}

/** Checks a delta of a feed of shared keys. Undefined if any of it is refused. */
export function checkSlots(parts: LocalParts<Uses>, delta: Delta): Checked | undefined {
  const latest = latestStamp(parts, delta)
  if (latest === 'invalid') parts.state.store.refuse(feedKeyOf(delta), parts.now)
  else if (latest !== undefined && isTooFarAhead(latest, wallMs(parts)))
    postpone(parts, delta, latest)
  else return { latest }
  drop(parts, latest === 'invalid' ? 'state_slot' : 'state_skew')
  return undefined
}

/** The latest stamp in a delta; undefined if it has none, `invalid` if an entry is no valid slot. */
export function latestStamp(
  parts: StateFacts<'held' | 'gc'>,
  delta: Delta,
): Stamp | undefined | 'invalid' {
  let latest: Stamp | undefined
  for (const entry of delta.entries) {
    const rules = rulesOf(parts, entry)
    if (rules === 'invalid') return 'invalid'
    if (entry.kind !== 'set' || isLedgerKey(entry.key)) {
      parts.state.feedsToClean.add(feedKeyOf(delta))
    }
    if (rules?.kind === 'register' && isForeignLease(delta, entry)) return 'invalid'
    // The stamp of a page orders nothing, so presence works with any clock.
    if (isPage(entry.key) && leaseHolder(entry.value) !== undefined) continue
    latest = laterOf(latest, rules?.stampOf(entry.value))
  }
  return latest
}

/** The rules of a slot; undefined if it needs none, `invalid` if it is not valid. */
function rulesOf(
  { state }: StateFacts<'held'>,
  entry: StateEntry,
): Lattice | undefined | 'invalid' {
  const { key, kind, value, ttlMs } = entry
  if (ttlMs !== undefined || kind === 'expired') return 'invalid'
  if (isLedgerKey(key)) {
    return kind === 'deleted' || decodeLedger(key, value) !== undefined ? undefined : 'invalid'
  }
  const place = slotPlace(key)
  if (place === undefined) return 'invalid'
  if (kind === 'deleted') return undefined
  const rules = state.lattices.of(place.lattice, place.map)
  return rules.isSlot(value) ? rules : 'invalid'
}

/** A lease must name the run that writes it. */
function isForeignLease({ name, generation }: Delta, { value }: StateEntry): boolean {
  const holder = leaseHolder(value)
  return holder !== undefined && (holder.name !== name || holder.generation !== generation)
}

/** Refuses a feed until its stamps are acceptable, then fetches it again (wall-clock.ts). */
function postpone(parts: LocalParts<'held' | 'skew'>, delta: Delta, { ms }: Stamp): void {
  const { state, now, counters } = parts
  const waitMs = Math.min(RETRY_MS_MAX, ms - wallMs(parts) - DRIFT_MAX_MS)
  const { name, generation, channel } = delta
  const feed = feedKeyOf(delta)
  state.store.refuse(feed, now, Math.ceil(waitMs))
  if (state.earlyFeeds.has(feed) || state.earlyFeeds.size < EARLY_FEEDS_MAX) {
    state.earlyFeeds.set(feed, now + Math.ceil(waitMs), { name, generation, channel })
    expectTask(parts, 'early-feeds', state.earlyFeeds.next)
  }
  counters.add('state_stalls_total')
  noteEarly(parts, delta, ms)
}

/** Notes that a feed was refused because of this time. The next acknowledgement tells its writer. */
export function noteEarly(parts: LocalParts<'skew'>, delta: Delta, ms: Millis): void {
  const { name: node, generation, channel, upTo } = delta
  const { early, sharedEarly } = parts.state
  if (parts.members.find(node) !== undefined) {
    const refused = channel === SHARED_CHANNEL ? sharedEarly : early
    refused.note(node, { name: node, generation, channel, upTo, ms }, parts.now)
  }
  const aheadMs = ms - wallMs(parts)
  if (parts.logGate.open(`skew:${node}`, parts.now) === undefined) return
  notify(parts, { kind: 'clock-skew', node, aheadMs })
  const text =
    'writes of a member are from the future, so they wait: synchronize its clock and the one here'
  log(parts, 'warn', 'state-skew', text, { member: node, aheadMs: Math.round(aheadMs) })
}

/** A refused feed is tried again after at most this time: a clock may have been corrected. */
const RETRY_MS_MAX = 60_000
/** Most refused feeds with a timer. Anti-entropy finds the others. */
const EARLY_FEEDS_MAX = 256
