// What the two sides of a large transfer record about it.

import { expect, test } from 'vitest'
import { FORGET_EVERY_MS } from '../../../src/core/replication/tasks.ts'
import { AnsweredPulls } from '../../../src/core/state/answered-pulls.ts'
import { Inventory } from '../../../src/core/state/inventory.ts'
import type { Delta } from '../../../src/core/wire/state-parts.ts'

test('a transfer ends a second after its last chunk', () => {
  const answered = new AnsweredPulls()
  expect(answered.isBusy(0)).toBe(false)
  answered.noteTransfer(50_000)
  expect([50_999, 51_000].map((ms) => answered.isBusy(ms))).toEqual([true, false])
})

test('endless transfers leave time for forgetting, longer than between two of its tries', () => {
  const answered = new AnsweredPulls()
  const bySecond = Array.from({ length: 30 }, (_, second) => {
    answered.noteTransfer(second * 1000)
    return answered.isBusy(second * 1000) ? 'x' : '.'
  })
  expect(bySecond.join('')).toBe(`${'x'.repeat(15)}${'.'.repeat(7)}${'x'.repeat(8)}`)
  expect(bySecond.join('')).toContain('.'.repeat(Math.ceil(FORGET_EVERY_MS / 1000) + 1))
})

function deltaOf(key: string, range: Pick<Delta, 'above' | 'upTo' | 'whole'>): Delta {
  const value = Uint8Array.of(1)
  const entries = [{ key, version: range.upTo, kind: 'set', value, ttlMs: undefined } as const]
  return { name: 'a', generation: 1, channel: 1, gcVersion: 0, aboveGaps: [], ...range, entries }
}

test('a full sync declines a feed after its third snapshot', () => {
  const inventory = new Inventory()
  const isDeclinedAfter = (whole: boolean) => {
    inventory.add(deltaOf('x', { above: 0, upTo: 1, whole }))
    return inventory.records[0]?.isDeclined
  }
  expect([true, false, true, true].map(isDeclinedAfter)).toEqual([false, false, false, true])
})

test('a full sync adds later deltas of a feed, but a snapshot replaces the earlier ones', () => {
  const inventory = new Inventory()
  const keys = () => inventory.feeds.flatMap(({ versionByKey }) => [...versionByKey.keys()])
  inventory.add(deltaOf('x', { above: 0, upTo: 1, whole: true }))
  inventory.add(deltaOf('y', { above: 1, upTo: 2, whole: false }))
  expect(keys()).toEqual(['x', 'y'])
  inventory.add(deltaOf('z', { above: 0, upTo: 5, whole: true }))
  expect(keys()).toEqual(['z'])
})
