// Gives each host its own moment within the probe interval. Nodes of one host probe at that moment, and their other
// periodic timers join it, so that the processor wakes up less often.

import type { Address } from './address.ts'

/** The distance of that moment from a multiple of the interval. */
export function probePhaseMs(advertise: Address, probeIntervalMs: number): number {
  // The multiplication spreads neighbouring addresses over the interval.
  const host = advertise.ip.reduce((sum, byte) => ((sum + byte) * 40_503) % 65_536, 0)
  return (host / 65_536) * probeIntervalMs
}
