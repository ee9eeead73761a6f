// The wait for an awaited payload passes a holder over quickly only if it is silent, and no other member is late.

import { expect, test, vi } from 'vitest'
import {
  AWAITED_SILENT_MS,
  unlessSilent,
} from '../../../../src/host/messaging/large-events/silence.ts'
import type { Links } from '../../../../src/host/network/links/links.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

const LATE_AFTER_MS = 12
const WORK_MS = 1000

test.each([
  { holder: 'still sends', isSending: true, isOnlyLate: true, outcome: 'ended', afterMs: WORK_MS },
  {
    holder: 'alone is silent',
    isSending: false,
    isOnlyLate: true,
    outcome: 'silent',
    afterMs: 4 * LATE_AFTER_MS,
  },
  {
    holder: 'is silent like others',
    isSending: false,
    isOnlyLate: false,
    outcome: 'silent',
    afterMs: AWAITED_SILENT_MS,
  },
])('the wait for a holder that $holder is $outcome after $afterMs ms', async (row) => {
  const clock = new ManualClock(0)
  const lateness = { hasOnly: () => row.isOnlyLate }
  const links = {
    paths: { lateAfterMs: () => LATE_AFTER_MS, isLate: () => false, lateness },
    silentMs: () => (row.isSending ? 0 : clock.now()),
    ping: vi.fn(),
    send() {},
  }
  const work = new Promise<void>((resolve) => clock.alarm(resolve).set(WORK_MS))
  const holder = { name: 'b', silentMs: AWAITED_SILENT_MS }
  const waiting = unlessSilent({ clock, links: links as unknown as Links }, holder, work)
  const end = waiting.then((outcome) => ({ outcome, afterMs: clock.now() }))
  for (let atMs = 0; atMs < WORK_MS; atMs++) {
    clock.run(1)
    await new Promise(setImmediate)
  }
  expect(row).toMatchObject(await end)
  expect(links.ping).toHaveBeenCalledOnce()
})
