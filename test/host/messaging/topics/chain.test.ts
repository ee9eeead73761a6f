// The linked list of kept messages.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Chain, type Linked } from '../../../../src/host/messaging/topics/chain.ts'

interface Item extends Linked<Item> {
  readonly id: number
}

test('a chain keeps the same items in the same order as a set', async () => {
  const steps = fc.array(fc.tuple(fc.boolean(), fc.nat(4)))
  await fc.assert(
    fc.property(steps, (all) => {
      const items = [0, 1, 2, 3, 4].map(
        (id): Item => ({ id, earlier: undefined, later: undefined }),
      )
      const [chain, set] = [new Chain<Item>(), new Set<Item>()]
      for (const [adds, id] of all) {
        const item = items[id] ?? expect.fail()
        if (!adds || set.has(item)) expect(chain.remove(item)).toBe(set.delete(item))
        else {
          chain.append(item)
          set.add(item)
        }
      }
      expect(chain.takeAll().map(({ id }) => id)).toEqual([...set].map(({ id }) => id))
      expect(chain.first).toBeUndefined()
    }),
  )
})
