// Repeated warnings are limited by their text and their subject.

import { expect, test } from 'vitest'
import { z } from 'zod'
import { mayWarn, ONCE } from '../../../../src/host/base/warning-limit.ts'
import { pair } from '../../contract/table.ts'

test('a subject appears once a minute, whatever other subjects, texts and logs do', () => {
  const log = {}
  const at = (ms: number) => mayWarn(log, 'refused', 'clicks', ms)
  expect([0, 59_999, 60_000, 60_001].map(at)).toEqual([true, false, true, false])
  expect(mayWarn(log, 'refused', 'orders', 60_001)).toBe(true)
  expect(mayWarn(log, 'dropped', 'clicks', 60_001)).toBe(true)
  expect(mayWarn({}, 'refused', 'clicks', 60_001)).toBe(true)
})

test.each([
  [60_000, [20, 20]],
  [ONCE, [1000, 0]],
])('with an interval of %d ms, two floods of subjects give %j lines', (everyMs, counts) => {
  const log = {}
  const flood = (ms: number) =>
    Array.from({ length: 5000 }).filter((_, at) => mayWarn(log, 'refused', `${at}`, ms, everyMs))
  expect([flood(0).length, flood(60_000).length]).toEqual(counts)
})

test('a noisy topic does not hide the refused messages of another', async () => {
  await using rig = await pair()
  const { cluster, node, other } = rig
  for (const name of ['clicks', 'clicks', 'orders']) {
    await cluster.complete(node.topic(name, { schema: z.number() }).subscribe(() => {}))
    await cluster.complete(other.topic(name).publish({}))
  }
  expect(rig.lines.map((line) => line.match(/topic (\w+)/)?.[1])).toEqual(['clicks', 'orders'])
})
