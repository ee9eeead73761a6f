// Tests the real clock with alarms beyond the limit of the platform's timers.

import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { realClock } from '../../src/host/base/clock.ts'

const DAY_MS = 86_400_000
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }))
afterEach(() => void vi.useRealTimers())

test('an alarm in more than 24.8 days fires at its time, not immediately', () => {
  const clock = realClock()
  const ring = vi.fn()
  clock.alarm(ring).set(clock.now() + 60 * DAY_MS)
  vi.advanceTimersByTime(60 * DAY_MS - 1)
  expect(ring).not.toHaveBeenCalled()
  vi.advanceTimersByTime(2)
  expect(ring).toHaveBeenCalledOnce()
})

test('an alarm without a time never fires', () => {
  const ring = vi.fn()
  realClock().alarm(ring).set(Number.POSITIVE_INFINITY)
  expect(vi.getTimerCount()).toBe(0)
})
