// A step of `hearsay up` that reports its progress may take any time, and fails when the progress stops.

import { expect, test } from 'vitest'
import type { CommandContext } from '../../src/agent/command.ts'
import { judgedByProgress } from '../../src/agent/demo/scenes.ts'
import { until } from '../../src/agent/demo/until.ts'

const BOUND_MS = 3000

/** Waits for a count of 20, with a check each second of an invented clock. */
async function waitFor(countAt: (second: number) => number) {
  let second = 0
  const context = {
    io: { nowMs: () => second * 1000 },
    print: { progress() {}, endProgress() {} },
    signal: new AbortController().signal,
  } as unknown as CommandContext
  const wait = { text: '', boundMs: BOUND_MS, context, pollMs: 0, progress: () => countAt(second) }
  const isDone = await until(wait, async () => countAt(++second) === 20)
  const { ok } = judgedByProgress('join', isDone ? second * 1000 : undefined, BOUND_MS)
  return { ok, second }
}

test('a step that advances slowly succeeds after many times its limit', async () => {
  expect(await waitFor((second) => Math.floor(second / 2))).toEqual({ ok: true, second: 40 })
})

test('a step fails once its progress has stopped for longer than the limit', async () => {
  expect(await waitFor((second) => Math.min(second, 10))).toEqual({ ok: false, second: 14 })
})

test('a count that falls and rises again is no progress', async () => {
  expect(await waitFor((second) => second % 2)).toEqual({ ok: false, second: 5 })
})
