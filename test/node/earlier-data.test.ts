// Tests that data folders of each stored format open whole. test/fixtures has one folder per format,
// written by a real node with a value of every type.

import { mkdtempSync, rmSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { jobHistory } from '../../src/adapters/once.ts'
import { codecs, createNode, type Node } from '../../src/index.ts'

const FORMAT_3_WRITTEN_MS = Date.parse('2027-01-05T17:50:00Z')

const open: Node[] = []
const folders: string[] = []

afterEach(async () => {
  await Promise.all(open.splice(0).map((node) => node.close()))
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

/** A node on a copy of the folder, as the one that wrote it. */
async function reopen(dataDir: string): Promise<Node> {
  const options = { name: 'keeper', label: 'kept', bind: '127.0.0.1:0' }
  const node = await createNode({ ...options, state: { dataDir, durability: 'fsync' } })
  open.push(node)
  return node
}

async function copyOf(format: number): Promise<string> {
  const folder = fileURLToPath(new URL(`../fixtures/format-${format}`, import.meta.url))
  const copy = mkdtempSync(join(tmpdir(), 'hearsay-earlier-'))
  folders.push(copy)
  // `cpSync` of Node.js 22 for Windows can end the process if a path is not ASCII.
  await cp(folder, copy, { recursive: true })
  return copy
}

test.each([1, 2, 3])('format %i is read with every value, and accepts new ones', async (format) => {
  const folder = await copyOf(format)
  const { state } = await reopen(folder)
  const own = state.of('keeper')
  expect(own.entries().map(({ key }) => key)).toEqual(['bytes', 'load', 'role'])
  expect(own.get('role')?.text).toBe('search')
  expect(own.get('bytes')?.value).toEqual(Uint8Array.of(0, 1, 254, 255))
  const config = state.map<unknown>('config')
  expect(config.entries().map(({ key, value }) => [key, value])).toEqual([
    ['größe', 'groß ✓'],
    ...(format > 1 ? [['has-guest', true]] : []),
    ['limit', 20],
  ])
  expect(state.map('notes', { codec: codecs.text() }).get('a')).toBe('plain text')
  expect(state.counter('visits').value).toBe(5)
  expect([...state.set('blocked').values()]).toEqual(['10.0.0.9'])
  expect(state.flag('migrated').isRaised).toBe(true)
  expect([state.max('peak').value, state.min('low').value]).toEqual([42, -3])
  expect(state.multi('draft').get('title')).toEqual(['one'])
  const many = state.map<unknown>('many')
  expect(many.entries().length).toBe(500)
  expect(many.get('key-499')).toEqual({ i: 499, text: 'x'.repeat(49) })

  await config.set('limit', 30)
  await open.pop()?.close()
  const again = await reopen(folder)
  expect(again.state.map('config').get('limit')).toBe(30)
  expect(again.state.map('many').entries().length).toBe(500)
})

test.each([2, 3])('format %i also keeps what a former member wrote and deleted', async (format) => {
  const { state } = await reopen(await copyOf(format))
  expect(state.map('guests').entries()).toMatchObject([{ key: 'kept', value: 'yes' }])
  expect(state.counter('guest-visits').value).toBe(3)
})

test('format 3 also keeps a finished job key, and the history of a scheduled job', async () => {
  // Both end some weeks after the file was written.
  vi.useFakeTimers({ now: FORMAT_3_WRITTEN_MS + 60_000, toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const node = await reopen(await copyOf(3))
  expect(await node.claim('welcome', { ttlMs: 1000 })).toBe(false)
  expect(await jobHistory(node, 'report')).toMatchObject({
    last: { member: 'keeper', result: 'succeeded' },
  })
})
