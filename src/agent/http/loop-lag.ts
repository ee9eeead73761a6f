// Measures the event-loop lag of the last minute: how late the timers of this process are.

import { type Histogram, monitorEventLoopDelay } from 'node:perf_hooks'

const RESOLUTION_MS = 100
const WINDOW_MS = 60_000

export interface LoopLag {
  readonly read: () => { readonly p99Ms: number; readonly maxMs: number }
  readonly close: () => void
}

/** Starts measuring; ten samples a second. */
export function measureLoopLag(): LoopLag {
  const histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS })
  histogram.enable()
  const timer = setInterval(() => histogram.reset(), WINDOW_MS)
  timer.unref()
  return {
    read: () => lagOf(histogram),
    close: () => {
      clearInterval(timer)
      histogram.disable()
    },
  }
}

/** The percentile leaves out the worst sample, since one long pause may be a sleep of the machine. */
export function lagOf(histogram: Histogram): ReturnType<LoopLag['read']> {
  const { count, max } = histogram
  // The histogram counts whole intervals. The part above the resolution is the lag.
  const lagMs = (nanoseconds: number) => Math.max(0, nanoseconds / 1e6 - RESOLUTION_MS)
  const percent = Math.min(99, (100 * (count - 1)) / count)
  return {
    p99Ms: count > 1 ? lagMs(histogram.percentile(percent)) : 0,
    maxMs: count > 0 ? lagMs(max) : 0,
  }
}
