// A short run of the broadcast challenge of `npm run bench glomers`, in virtual time. With 100 ms between
// members, ring neighbours must not repeat offers whose answers are still on their way.

import { expect, test } from 'vitest'
import { runBroadcast } from '../../bench/glomers/broadcast.ts'

test('25 distant members need fewer than 20 messages for each operation', () => {
  const challenge = { nodes: 25, latencyMs: 100, rate: 100, forMs: 4000, partitions: false }
  const { lost, messagesPerRequest, exactMs } = runBroadcast({ ...challenge, seed: 1 })
  expect(lost).toBe(0)
  expect(messagesPerRequest).toBeLessThan(20)
  expect(exactMs.at(-1)).toBeLessThan(600)
})
