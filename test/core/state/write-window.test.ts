// A window grows by the bytes on the network, and not by those in a queue.

import { expect, test } from 'vitest'
import { SOCKET_BYTES, WriteWindow } from '../../../src/core/state/write-window.ts'

test.each([
  ['a distant neighbour', 100, 100, 9800],
  ['a distant neighbour that has fallen behind', 100, 1000, 980],
  ['a near neighbour', 1, 1, 0],
  ['a near neighbour that is busy', 1, 100, 0],
])('a receipt of %s widens the window for one round trip', (_, pingMs, tookMs, addedBytes) => {
  const window = new WriteWindow()
  window.confirm(10_000, 0, tookMs, pingMs)
  expect(window.sizeBytes(tookMs)).toBe(SOCKET_BYTES + addedBytes)
  expect(window.sizeBytes(tookMs + pingMs)).toBe(SOCKET_BYTES)
})
