// The hybrid logical clock (Kulkarni et al. 2014) that orders writes of shared keys. A new stamp is
// the wall time, or just above the latest stamp given or received, if that is higher.

/** Hybrid logical time: Unix milliseconds, then a counter of 16 bits. */
export interface Stamp {
  readonly ms: number
  readonly counter: number
}

export const DAY_MS = 24 * 3_600_000
/** A stamp may be this far ahead of the wall clock. */
export const DRIFT_MAX_MS = 60_000
/** The highest counter. The next stamp is in the next millisecond. */
export const COUNTER_MAX = 0xffff
/** 48 bits: the year 10889. */
export const STAMP_MS_MAX = 2 ** 48 - 1

/** Lower than every stamp. */
export const NO_STAMP: Stamp = { ms: 0, counter: 0 }

/** Positive if `one` is later, negative if `other` is. */
export function compareStamps(one: Stamp, other: Stamp): number {
  return one.ms === other.ms ? one.counter - other.counter : one.ms - other.ms
}

export function laterOf(one: Stamp | undefined, other: Stamp | undefined): Stamp | undefined {
  return one === undefined || (other !== undefined && compareStamps(other, one) > 0) ? other : one
}

/** Whether a stamp is so far ahead of the wall clock that its write has to wait. */
export function isTooFarAhead({ ms }: Stamp, wallMs: number): boolean {
  return ms > wallMs + DRIFT_MAX_MS
}

export class HybridClock {
  /** The latest stamp given or received. It is set back after stamps in the future that no member has accepted. */
  last = NO_STAMP

  /** The next stamp; undefined if it would be too far ahead of the wall clock. */
  next(wallMs: number): Stamp | undefined {
    const stamp = after(this.last, Math.floor(wallMs))
    if (isTooFarAhead(stamp, wallMs)) return undefined
    this.last = stamp
    return stamp
  }

  /** Records a received stamp: later ones of this clock are above it. */
  observe(stamp: Stamp): void {
    if (compareStamps(stamp, this.last) > 0) this.last = stamp
  }
}

function after({ ms, counter }: Stamp, wallMs: number): Stamp {
  if (wallMs > ms) return { ms: wallMs, counter: 0 }
  if (counter < COUNTER_MAX) return { ms, counter: counter + 1 }
  return { ms: ms + 1, counter: 0 }
}
