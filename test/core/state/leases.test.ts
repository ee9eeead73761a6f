// Tests which leases belong to which process run.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Leases } from '../../../src/core/state/leases.ts'

const actor = fc.record({ name: fc.constantFrom('a', 'b'), generation: fc.nat(2) })
const binding = fc.record({
  slotKey: fc.constantFrom('x', 'y', 'z'),
  writer: fc.option(actor, { nil: undefined }),
})

test('a key is bound to its latest writer only', async () => {
  await fc.assert(
    fc.property(fc.array(binding), (bindings) => {
      const leases = new Leases()
      const textBySlot = new Map<string, string>()
      for (const { slotKey, writer } of bindings) {
        leases.bind(slotKey, writer, 0)
        if (writer === undefined) textBySlot.delete(slotKey)
        else textBySlot.set(slotKey, `${slotKey} ${writer.name} ${writer.generation}`)
      }
      const held = ['a', 'b'].flatMap((name) =>
        leases.runsOf(name).flatMap(({ slotKeys, generation }) => {
          expect(slotKeys.size).toBeGreaterThan(0)
          return [...slotKeys].map((slotKey) => `${slotKey} ${name} ${generation}`)
        }),
      )
      expect(held.sort()).toEqual([...textBySlot.values()].sort())
    }),
  )
})

test('a run is returned with its first lease, and all its leases are hidden together', () => {
  const leases = new Leases()
  const writer = { name: 'a', generation: 7 }
  const run = leases.bind('x', writer, 0)
  expect(run).toBe(leases.find(writer))
  expect(leases.bind('y', writer, 0)).toBeUndefined()
  if (run !== undefined) run.hidden = 'failed'
  expect([leases.runOf('x')?.hidden, leases.runOf('y')?.hidden]).toEqual(['failed', 'failed'])
  leases.bind('y', undefined, 0)
  expect([leases.runOf('x')?.hidden, leases.runOf('y')?.hidden]).toEqual(['failed', undefined])
  expect(['x', 'y', 'other'].map((key) => leases.isHidden(key))).toEqual([true, false, false])
})
