// Whether a write that a delete has missed came before its call, when its lead is shorter than a round trip.

import { expect, test } from 'vitest'
import { WaitGroup } from '../../../src/host/base/async/waiting.ts'
import { WriteTimes, type WriteTimesParts } from '../../../src/host/state/write-times.ts'
import { ManualClock } from '../../../src/testing/index.ts'

const ROUND_TRIP_MS = 60
const write = { name: 'writer', channel: 1, generation: 1, version: 1 }

/** `holder` reports a lead of 20 ms. The writer reports its own, from `answersAtMs` on; without it, the writer has failed. */
async function verdictOf(
  writer?: { leadMs: number; answersAtMs: number; hasForgotten?: boolean },
  endsAtMs = Number.POSITIVE_INFINITY,
): Promise<boolean | string> {
  const clock = new ManualClock(0)
  const waits = new WaitGroup(clock)
  const request = async (to: string) => {
    clock.jump(ROUND_TRIP_MS)
    return {
      text: JSON.stringify([to === 'writer' ? [writer?.leadMs, writer?.hasForgotten] : [20]]),
    }
  }
  const paths = {
    isLate: () => clock.now() < (writer?.answersAtMs ?? 0),
    unlessDoubted: (_: string, asking: unknown) => asking,
  }
  const isLivingPeer = (name: string) => name === 'holder' || writer !== undefined
  const parts = { clock, request, onRequest() {}, reads: { marks: () => [] } }
  const links = { paths, isLivingPeer, canReach: () => true }
  const times = new WriteTimes({ ...parts, links } as unknown as WriteTimesParts, waits)
  const rest = () => ({ timeoutMs: Math.max(0, 5000 - clock.now()) })
  let verdict: boolean | string | undefined
  void times
    .isEarlier({ slotKey: 'key', write, call: times.now() }, ['holder'], rest)
    .catch(({ message }) => message)
    .then((one) => (verdict = one))
  while (verdict === undefined) {
    await new Promise(setImmediate)
    if (clock.now() < endsAtMs) clock.run(100)
    else waits.end(new Error('the node has left'))
  }
  return verdict
}

test.each([
  [0, false],
  [20, true],
])('a late writer with a lead of %i ms decides, and not the holder', async (leadMs, isEarlier) => {
  expect(await verdictOf({ leadMs, answersAtMs: 1000 })).toBe(isEarlier)
})

test.each([
  ['has failed', undefined],
  ['has forgotten when it saw the delete', { leadMs: 20, answersAtMs: 1000, hasForgotten: true }],
  ['stays silent', { leadMs: 0, answersAtMs: 60_000 }],
])('the delete rejects if the writer %s', async (_, writer) => {
  expect(await verdictOf(writer)).toContain('writer gave no answer')
})

test('the wait for a late writer ends with the node', async () => {
  expect(await verdictOf({ leadMs: 0, answersAtMs: 60_000 }, 1000)).toBe('the node has left')
})
