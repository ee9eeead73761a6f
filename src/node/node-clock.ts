// The clock of a node, on Node's own timers. A test may install fake timers while a node runs, and remove them with all
// that they hold. An alarm among those would never ring, and neither would the time limits behind it.

import { clearTimeout, setImmediate, setTimeout } from 'node:timers'
import type { RealClockOptions } from '../host/base/clock.ts'
import { type Clock, realClock } from '../host/index.ts'

/** Taken at the import, since some fakes also replace the exports of `node:timers`. */
const TIMERS = { clearTimeout, setImmediate, setTimeout }

/**
 * Node counts from the start of the present millisecond. So every second timer would ring early, and wake the
 * process once more a millisecond later.
 */
function setTimeoutOnce(run: () => void, delayMs: number) {
  return TIMERS.setTimeout(run, delayMs >= 100 && delayMs <= 60_000 ? delayMs + 1 : delayMs)
}

export function nodeClock(options?: Pick<RealClockOptions, 'isIdle'>): Clock {
  const { performance } = process.getBuiltinModule('node:perf_hooks')
  return realClock({ ...options, timers: { ...TIMERS, setTimeout: setTimeoutOnce, performance } })
}
