// Measures the spread of writes, for statistics only: which members lack ours, how long until all hold
// one, and how long those of others take to arrive. The last is the difference between the writer's
// stamp and our clock, without copied values and writes from before our start.

import type { Laggard } from '../contract/io.ts'
import { wallMs } from '../kernel/port/parts.ts'
import { reachOf } from '../state/digest.ts'
import { compareStamps, type Stamp } from '../state/lattices/clock.ts'
import { slotPlace } from '../state/lattices/index.ts'
import { register, writerOf } from '../state/lattices/register.ts'
import type { Writings } from '../state/stability.ts'
import type { Delta } from '../wire/state-parts.ts'
import { partnerNames } from './partners.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

type Uses = 'own' | 'stats' | 'count'

/** Begins to measure a write, unless another one is being measured. */
export function measureWrite(parts: StateFacts<'own' | 'stats'>): void {
  parts.state.stability.written(() => writingsOf(parts), parts.now)
}

/** Ends the measurement if all members hold the write. */
export function measureStability(parts: StateFacts<Uses>): void {
  const isHeldByAll = (writings: Writings) => membersWithout(parts, writings).next().done === true
  parts.state.stability.check(isHeldByAll, parts.now)
}

/** The members that are not known to hold all writes of this node, and how many each lacks. */
export function laggardsOf(parts: StateFacts<'own' | 'count'>): readonly Laggard[] {
  return [...membersWithout(parts, writingsOf(parts))]
}

function* membersWithout(
  parts: StateFacts<'own' | 'count'>,
  writings: Writings,
): Generator<Laggard> {
  const { state } = parts
  for (const name of [...partnerNames(parts), ...state.counted.removable]) {
    const writes = writings.reduce((sum, { generation, base }, channel) => {
      const own = state.ownFeed(channel)
      // Members do not acknowledge a feed of an earlier generation any more.
      return own?.feed.generation === generation ? sum + Math.max(0, base - own.heldBy(name)) : sum
    }, 0)
    if (writes > 0) yield { name, writes }
  }
}

function writingsOf({ state }: StateFacts<'own'>): Writings {
  return [reachOf(state.owned?.feed), reachOf(state.shared?.feed)]
}

// ---- writes of other members ------------------------------------------------------------

/** Counters by the delay that they stand for. */
const SEEN_WITHIN = [
  ['state_seen_within_10ms_total', 10],
  ['state_seen_within_30ms_total', 30],
  ['state_seen_within_100ms_total', 100],
  ['state_seen_within_300ms_total', 300],
  ['state_seen_within_1s_total', 1000],
  ['state_seen_within_3s_total', 3000],
  ['state_seen_within_10s_total', 10_000],
  ['state_seen_within_30s_total', 30_000],
] as const

/** Counts an applied delta with its latest stamp. */
export function countDelay(parts: LocalParts<'skew' | 'count'>, delta: Delta, latest: Stamp): void {
  const { state, counters, now } = parts
  const ageMs = wallMs(parts) - latest.ms
  state.ahead.note(-ageMs, now)
  if (ageMs > now - state.startedMs || !isByItsOwner(delta, latest)) return
  counters.add('state_seen_total')
  for (const [name, withinMs] of SEEN_WITHIN) if (ageMs <= withinMs) counters.add(name)
}

/** Whether the latest stamp is that of the feed's writer, and not of a copied value. */
function isByItsOwner({ name, generation, entries }: Delta, latest: Stamp): boolean {
  const entry = entries.findLast(({ key, value }) => {
    const isSet = slotPlace(key)?.lattice === 'register' && !register.isTombstone(value, 0)
    const stamp = isSet ? register.stampOf(value) : undefined
    return stamp !== undefined && compareStamps(stamp, latest) === 0
  })
  const writer = entry && writerOf(entry.value)
  return writer?.name === name && writer.generation === generation
}
