// A read of a shared map decodes the stored bytes in place. Callers and their codecs must not notice that.

import { expect, test, vi } from 'vitest'
import { register } from '../../../src/core/state/lattices/register.ts'
import { codecs } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

const LONG = 'x'.repeat(100)

test('a key that several members have written is read without decoding its slot', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  for (const node of cluster.nodes) {
    await node.state.map('owners').set('k', { name: node.name }, { ttlMs: 60_000 })
    await cluster.run(100)
  }
  const owners = cluster.node('n1').state.map('owners')
  expect(owners.meta('k')?.slots).toBe(3)
  using read = vi.spyOn(register, 'read')
  expect([owners.get('k'), owners.has('k'), owners.size]).toEqual([{ name: 'n3' }, true, 1])
  expect(owners.get('k')).not.toBe(owners.get('k'))
  expect(read).not.toHaveBeenCalled()
})

test.each([
  ['of hearsay', codecs.bytes()],
  [
    'that returns its input',
    { encode: (bytes: Uint8Array) => bytes, decode: (b: Uint8Array) => b },
  ],
])('the bytes from a codec %s belong to the caller', async (_, codec) => {
  await using cluster = await simCluster({ nodes: 2 })
  const value = new Uint8Array(100).fill(7)
  await cluster.node('n1').state.map('files', { codec }).set('k', value)
  await cluster.run(100)
  for (const node of cluster.nodes) {
    const files = node.state.map('files', { codec })
    for (const bytes of [files.get('k'), files.values()[0], files.entries()[0]?.value]) {
      expect(bytes?.buffer.byteLength).toBe(100)
      bytes?.fill(0)
    }
    expect(files.get('k')).toEqual(value)
  }
})

test.each(['', 'ok', 'größe', '\ufeff', LONG, `${LONG}✓`])('the text %j returns', async (text) => {
  await using cluster = await simCluster({ nodes: 1 })
  const { state } = cluster.node('n1')
  for (const map of [state.map('json'), state.map('text', { codec: codecs.text() })]) {
    await map.set('k', text)
    expect(map.get('k')).toBe(text)
  }
})

test('a short value that is no UTF-8 makes get throw', async () => {
  await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
  const { state } = cluster.node('n1')
  await state.map('notes', { codec: codecs.bytes() }).set('k', Uint8Array.of(97, 0xc3))
  expect(() => state.map('notes', { codec: codecs.text() }).get('k')).toThrow('cannot read')
})
