// Held and taken keys count in the budget, and calls are refused before it is used up.

import { expect, test } from 'vitest'
import { useBudget } from '../budget-rig.ts'
import { settled } from './rig.ts'

const MIB = 1_048_576

test.each(['lock', 'once'] as const)(
  'calls of %s with new keys are refused while many sections hang, and work after them',
  async (kind) => {
    const budget = useBudget(2 * MIB)
    await using cluster = await settled({ nodes: 1 })
    const ends: (() => void)[] = []
    const hang = () => new Promise<void>((end) => ends.push(end))
    const codes: string[] = []
    for (let at = 0; at < 600; at++) {
      const [{ lock, once }, key] = [cluster.node('n1'), `key ${at}`]
      const call = kind === 'lock' ? lock(key, hang) : once(key, hang, { ttlMs: 3_600_000 })
      call.catch(({ code }: { code: string }) => codes.push(code))
      if (at % 10 === 0) await cluster.run(10)
    }
    await cluster.run(10)
    expect(new Set(codes)).toEqual(new Set(['HEARSAY_QUEUE_FULL']))
    expect(ends.length).toBeGreaterThan(200)
    expect(budget.bytes).toBeLessThan(2 * MIB)
    for (const end of ends) end()
    await cluster.run(100)
    expect(await cluster.complete(cluster.node('n1').lock('next', () => 1))).toBe(1)
  },
)

test('taken keys are refused within the budget, stay taken, and make room when they expire', async () => {
  const budget = useBudget(MIB / 4)
  await using cluster = await settled({ nodes: 1 })
  const claim = (key: string) =>
    cluster.complete(
      cluster
        .node('n1')
        .claim(key, { ttlMs: 60_000 })
        .catch(({ code }) => code),
    )
  let taken = 0
  while (taken < 1000 && (await claim(`key ${taken}`)) === true) taken++
  expect(taken).toBeGreaterThan(250)
  expect(budget.bytes).toBeLessThan(MIB / 4)
  expect([await claim('new'), await claim('key 0')]).toEqual(['HEARSAY_NO_ROOM', false])
  await cluster.run(61_000)
  expect(await claim('new')).toBe(true)
})

test('a batch of claims whose votes together exceed the budget succeeds in portions', async () => {
  const budget = useBudget(8 * MIB)
  await using cluster = await settled({ nodes: 1 })
  const claims = Array.from({ length: 1500 }, (_, at) =>
    cluster.node('n1').claim(`mail ${at}`, { ttlMs: 30_000 }),
  )
  expect(budget.bytes).toBeLessThan(8 * MIB)
  expect(new Set(await cluster.complete(Promise.all(claims)))).toEqual(new Set([true]))
  expect(budget.bytes).toBeLessThan(MIB)
})
