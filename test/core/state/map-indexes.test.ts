// Tests the order and the count of the keys of a map: they agree with a look at all rows, and need none.

import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { Lattices, slotKey } from '../../../src/core/state/lattices/index.ts'
import type { SlotContext } from '../../../src/core/state/lattices/lattice.ts'
import { applyToRegister, isLease, register } from '../../../src/core/state/lattices/register.ts'
import { KeyCount, KeyOrder } from '../../../src/core/state/map-indexes.ts'
import { type SlotRow, Slots } from '../../../src/core/state/slots.ts'

const SPACE = { lattice: 'register', map: 'm' } as const
const EMPTY = new Uint8Array(0)

interface Life {
  readonly endsMs?: number | undefined
  readonly lease?: boolean
}

function slotOf(name: string, ms: number, life: Life | 'deleted'): Uint8Array {
  const context = { actor: { name, generation: 1 }, stamp: { ms, counter: 0 } } as SlotContext
  if (life === 'deleted') return applyToRegister({ lattice: 'register', kind: 'delete' }, context)
  return applyToRegister({ lattice: 'register', kind: 'set', value: EMPTY, ...life }, context)
}

const text = fc.string({ unit: fc.constantFrom('a', 'b', '\uffff'), maxLength: 3 })
const time = fc.nat(5)
const life = fc.record({ endsMs: fc.option(time, { nil: undefined }), lease: fc.boolean() })
const write = fc.record({
  key: text,
  feed: fc.constantFrom('x', 'y'),
  life: fc.oneof(life, fc.constantFrom('deleted' as const, 'forgotten' as const)),
})
const read = fc.record({ prefix: text, atMs: time, hidesLeases: fc.boolean() })

test('lists and counts agree with all rows, whatever is written and wherever the clock goes', async () => {
  const steps = fc.array(fc.oneof({ arbitrary: write, weight: 3 }, read), { size: 'large' })
  const property = fc.property(steps, (all) => {
    const slots = new Slots(new Lattices())
    for (const [version, step] of all.entries()) {
      if ('feed' in step) {
        const key = slotKey({ key: `k${step.key}`, ...SPACE })
        if (step.life === 'forgotten') slots.drop(key, [step.feed], 0)
        else {
          const value = slotOf(step.feed, version, step.life)
          slots.follow(step.feed, [{ kind: 'set', key, version, value }], 0)
        }
        continue
      }
      const [rows, prefix] = [[...slots.rows], `k${step.prefix}`]
      const keys = rows.map(({ key }) => key).filter((key) => key.startsWith(prefix))
      expect(slots.of(SPACE, prefix).map(({ key }) => key)).toEqual(keys.sort())
      const isHidden = ({ joined = EMPTY }: SlotRow) => step.hidesLeases && isLease(joined)
      const isSet = ({ joined = EMPTY }: SlotRow) => !register.isTombstone(joined, step.atMs)
      const seen = rows.filter((row) => isSet(row) && !isHidden(row))
      expect(slots.count('m', step.atMs, step.hidesLeases ? isHidden : undefined)).toBe(seen.length)
    }
  })
  await fc.assert(property)
})

/** Rows that count each look at their key or value. */
function countedRows(length: number, life: Life = {}) {
  const [counter, joined] = [{ looks: 0 }, slotOf('x', 1, life)]
  const rowOf = (key: string) => ({
    rules: register,
    get key() {
      counter.looks++
      return key
    },
    get joined() {
      counter.looks++
      return joined
    },
  })
  return { counter, rowOf, rows: Array.from({ length }, (_, at) => rowOf(`user:${at}:`)) }
}

test('a prefix among 8,000 keys looks at a few of them, also after a write', () => {
  const { counter, rowOf, rows } = countedRows(8000)
  const order = new KeyOrder(rows)
  order.withPrefix('')
  counter.looks = 0
  order.add(rowOf('user:17:cart'))
  expect(order.withPrefix('user:17:')).toHaveLength(2)
  expect(counter.looks).toBeLessThan(100)
})

test.each([{}, { endsMs: 10 }])('a count of 8,000 keys reads only the written one: %o', (life) => {
  const { counter, rowOf, rows } = countedRows(8000, life)
  const count = new KeyCount(rows)
  counter.looks = 0
  count.follow(rowOf('new'), undefined)
  expect([count.at(5), counter.looks]).toEqual([8001, 1])
})

test('keys that expire are counted anew only once one has ended', () => {
  const { rowOf, rows } = countedRows(8000, { endsMs: 10 })
  const count = new KeyCount(rows)
  count.at(1)
  using scans = vi.spyOn(Map.prototype, 'values')
  count.follow(rowOf('new'), undefined)
  const counts = [count.at(5), count.at(9), count.at(10), count.at(11)]
  expect([scans.mock.calls.length, counts]).toEqual([1, [8001, 8001, 0, 0]])
})

test('an order that nobody reads is given up before it has doubled', () => {
  const { rowOf, rows } = countedRows(10)
  const order = new KeyOrder(rows)
  order.withPrefix('')
  for (let at = 0; at < 5; at++) {
    order.add(rowOf(`new:${at}`))
    order.noteRemoval()
  }
  expect(order.isOutdated).toBe(false)
  order.noteRemoval()
  expect(order.isOutdated).toBe(true)
})
