// Counts how long writes to shared maps take until they arrive, by the difference between the writer's
// clock and ours. Fetched and relayed writes do not count: they may be old. Only statistics use this.

import { wallMs } from '../kernel/port/parts.ts'
import { compareStamps, type Stamp } from '../state/lattices/clock.ts'
import { slotPlace } from '../state/lattices/index.ts'
import { register } from '../state/lattices/register.ts'
import type { Delta } from '../wire/state-parts.ts'
import type { LocalParts } from './state-parts.ts'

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
  for (const { key, value } of entries) {
    const read = slotPlace(key)?.lattice === 'register' ? register.read(value, 0) : undefined
    if (read?.kind !== 'register' || compareStamps(read.stamp, latest) !== 0) continue
    return read.writer.name === name && read.writer.generation === generation
  }
  return false
}
