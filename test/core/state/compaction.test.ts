// Merging the slots of ended process runs, and writing to a key with thousands of writers.

import { expect, test } from 'vitest'
import { cancelEarlierAdds, coveredBy, mergeSlots } from '../../../src/core/state/compaction.ts'
import { NO_STAMP } from '../../../src/core/state/lattices/clock.ts'
import { counter } from '../../../src/core/state/lattices/counter.ts'
import { element, formerOwn } from '../../../src/core/state/lattices/element.ts'
import { applyOp } from '../../../src/core/state/lattices/index.ts'
import { encodeTable, tableOf } from '../../../src/core/state/lattices/tables.ts'

function rowOf(run: number, up = 1, down = 0) {
  return { name: `worker-${String(run).padStart(5, '0')}`, generation: 1000 + run, up, down }
}

const slotOf = (...row: Parameters<typeof rowOf>) => encodeTable([rowOf(...row)])
const runs = (count: number) => Array.from({ length: count }, (_, run) => run)

test('of 5000 slots, as many are merged as make a valid slot', () => {
  const merged = mergeSlots(
    runs(5000).map((run) => slotOf(run)),
    [],
  )
  expect([counter.isSlot(merged), tableOf(merged).length]).toEqual([true, 910])
})

test('a slot with a higher number than the merged one is not covered', () => {
  const merged = encodeTable([rowOf(1, 5, 1), rowOf(2, 5, 1), rowOf(3, 5, 1)])
  const slots = new Map([
    ['same', slotOf(1, 5, 1)],
    ['more added', slotOf(2, 6, 1)],
    ['more subtracted', slotOf(3, 5, 2)],
  ])
  expect(coveredBy(merged, slots)).toEqual(['same'])
})

test('the add that stays is the latest one that is not cancelled', () => {
  const slots = new Map(runs(3).map((run) => [run, slotOf(run)]))
  const joined = encodeTable([rowOf(0), rowOf(1), rowOf(2, 1, 1)])
  expect([...cancelEarlierAdds(joined, slots)]).toEqual([[0, slotOf(0, 1, 1)]])
})

/** An element that 10,000 runs have added. All adds but the first and the last are cancelled. */
const LONG = encodeTable(runs(10_000).map((run) => rowOf(run, 1, Number(run % 9999 !== 0))))

test('an element that 10,000 runs have added can be removed, with the adds cancelled last', () => {
  const actor = { name: 'a', generation: 1 }
  const context = { joined: LONG, own: undefined, actor, dot: 2, stamp: NO_STAMP, wallMs: 0 }
  const applied = applyOp(element, { lattice: 'element', kind: 'remove' }, context)
  const bytes = applied.kind === 'slot' ? applied.bytes : LONG
  expect(element.read(element.merge(LONG, bytes), 0)).toBeUndefined()
  expect(element.covers(bytes, slotOf(9500))).toBe(true)
})

test('a writer of such an element goes on from the slot that covers its own', () => {
  const covering = encodeTable([rowOf(7, 1, 1), rowOf(8, 1, 1)])
  expect(formerOwn(rowOf(7), LONG, [slotOf(0), covering])).toEqual(covering)
})
