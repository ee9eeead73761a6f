// Tests the index that finds the watches of a key.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { PrefixIndex } from '../../../src/host/state/prefix-index.ts'

const text = fc.string({ unit: fc.constantFrom('a', 'b', '😀'), maxLength: 3 })
const step = fc.record({ isAdded: fc.boolean(), prefix: text, id: fc.nat(2), key: text })

test('after any additions and deletions, a key finds exactly the items whose prefix begins it', async () => {
  const property = fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
    const index = new PrefixIndex<string>()
    const prefixByItem = new Map<string, string>()
    for (const { isAdded, prefix, id, key } of steps) {
      const item = `${id} ${prefix}`
      if (isAdded) index.add(prefix, item)
      else index.delete(prefix, item)
      if (isAdded) prefixByItem.set(item, prefix)
      else prefixByItem.delete(item)
      const expected = [...prefixByItem].filter(([, one]) => key.startsWith(one))
      expect(index.matching(key).toSorted()).toEqual(expected.map(([one]) => one).sort())
      expect(index.isEmpty).toBe(prefixByItem.size === 0)
    }
    expect(index.items.toSorted()).toEqual([...prefixByItem.keys()].sort())
  })
  await fc.assert(property, { seed: 16, numRuns: 100 })
})
