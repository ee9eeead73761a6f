// The example of a nightly job: three processes want to run it, and one of them does.

import { expect, test } from 'vitest'
import { Copy } from './support/copy.ts'

const copy = new Copy('nightly')

test('each report is written by one of three processes', async () => {
  await using nightly = copy.start(copy.steps[0], { EVERY_S: '1' })
  await nightly.prints(/left it to/, 6)
  const times = await nightly.prints(/wrote the report of (\S+)/, 3)
  expect(new Set(times).size).toBe(times.length)
})
