// Tests the detection time of crashes that the agent prints at the start.

import { expect, test } from 'vitest'
import { detectionTimes } from '../../src/agent/detection.ts'

const lan = { probeIntervalMs: 1000, suspicionMult: 4 }

test('five members with LAN defaults detect a crash in about 7 seconds, at most 14', () => {
  const { usualMs, worstMs } = detectionTimes({ members: 5, ...lan })
  expect(Math.round(usualMs / 100)).toBe(66)
  expect(worstMs).toBe(14_000)
})

test('no crash is detected without probes or without other members', () => {
  expect(detectionTimes({ ...lan, members: 5, probeIntervalMs: 0 }).worstMs).toBe(Infinity)
  expect(detectionTimes({ ...lan, members: 1 }).worstMs).toBe(Infinity)
})

test('more members prolong the suspicion, and never shorten the usual detection time', () => {
  const usual = [2, 5, 25, 100].map((members) => detectionTimes({ ...lan, members }).usualMs)
  expect(usual).toEqual([...usual].sort((a, b) => a - b))
})
