// Tests that a node tells a scrape of its gossip port from a member with another label or key.

import { expect, onTestFinished, test } from 'vitest'
import { createNode } from '../../src/index.ts'
import { loggerInto } from '../host/fake-node.ts'

test.each([
  ['a label', { label: 'shop' }],
  ['a key', { keyring: [new Uint8Array(32).fill(1)] }],
  ['neither', {}],
])('a node with %s names a scrape as HTTP, and does not answer it', async (_, options) => {
  const lines: string[] = []
  const node = await createNode({ bind: '127.0.0.1:0', logger: loggerInto(lines), ...options })
  onTestFinished(node.close)
  for (const scheme of ['http', 'https'])
    await expect(fetch(`${scheme}://${node.address}/metrics`)).rejects.toThrow()
  const drops = Object.entries(node.metrics()).filter(
    ([name, count]) => name.startsWith('rx_drop') && count > 0,
  )
  expect(drops).toEqual([['rx_drop_http_total', 2]])
  expect(lines.join()).toContain('HTTP')
  expect(lines.join()).not.toMatch(/label|key/)
})
