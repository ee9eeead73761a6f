// Waits that share one alarm.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Deadlines } from '../../../../src/host/base/deadline.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

test('entries expire on time and in order, unless they were removed', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(20), fc.boolean()), { size: 'medium' }), (rows) => {
      const clock = new ManualClock()
      const expired: number[][] = []
      const entries = rows.map(([ms, stays], id) => {
        const expire = () => void expired.push([id, clock.now()])
        return { id, stays, expire, deadlineMs: clock.now() + ms, heapIndex: 0 }
      })
      for (const entry of entries) Deadlines.of(clock).add(entry)
      for (const entry of entries) if (!entry.stays) Deadlines.of(clock).remove(entry)
      clock.run(21)
      const due = entries.filter(({ stays }) => stays).sort((a, b) => a.deadlineMs - b.deadlineMs)
      expect(expired).toEqual(due.map(({ id, deadlineMs }) => [id, deadlineMs]))
    }),
  )
})
