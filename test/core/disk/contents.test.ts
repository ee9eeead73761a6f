// The contents of a state file.

import { expect, test } from 'vitest'
import { FileContents } from '../../../src/core/disk/contents.ts'

test('a file may have more records than a function may have arguments', () => {
  const book = new FileContents({ name: 'a', label: '' }, { generation: 1, ceilingMs: 0 })
  const value = Uint8Array.of(1)
  for (let version = 1; version <= 150_000; version++) {
    book.apply({
      record: 'entry',
      channel: 1,
      generation: 1,
      kind: 'set',
      key: `${version}`,
      version,
      value,
      endsMs: undefined,
    })
  }
  expect(book.file(0).length).toBeGreaterThan(150_000 * 10)
})
