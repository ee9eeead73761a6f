// The join of the feeds of several state files.

import { expect, test } from 'vitest'
import { JoinedCopies, type KeptCopy } from '../../src/core/index.ts'

function copy(base: number, versionByKey: Record<string, number>, more = {}): KeptCopy {
  const entries = Object.entries(versionByKey).map(([key, version]) => ({
    ...{ key, version, value: Uint8Array.of(version), endsMs: undefined },
    kind: 'set' as const,
  }))
  return { name: 'a', generation: 1, channel: 1, base, gcFloor: 0, entries, ...more }
}

test.each([
  ['equal files hold each value once', copy(1, { x: 1 }), copy(1, { x: 1 }), copy(1, { x: 1 })],
  ['a later write wins', copy(1, { x: 1 }), copy(2, { x: 2 }), copy(2, { x: 2 })],
  ['a forgotten deletion wins', copy(2, { x: 1, y: 2 }), copy(3, { y: 2 }), copy(3, { y: 2 })],
  [
    'writes behind a gap stay',
    copy(1, { x: 1, z: 5 }),
    copy(2, { x: 1, y: 2, z: 4 }),
    copy(2, { x: 1, y: 2, z: 5 }),
  ],
  [
    'an empty feed keeps its day',
    copy(1, { x: 1 }),
    copy(2, {}, { emptyDay: 7, gcFloor: 2 }),
    copy(2, {}, { emptyDay: 7, gcFloor: 2 }),
  ],
])('%s, in either order', (_, one, other, expected) => {
  for (const files of [
    [one, other],
    [other, one],
  ]) {
    const joined = new JoinedCopies()
    for (const file of files) joined.add([file])
    expect(joined.copies).toEqual([expected])
  }
})
