// Long queues stop growing before the heap is full.

import v8 from 'node:v8'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createNode } from '../../src/index.ts'
import { fullBytesOf } from '../../src/node/heap.ts'

const MIB = 1_048_576

test.each([
  [304, '--max-old-space-size=256', 192],
  [448, '--max-old-space-size=900 --max_old_space_size=256', 192],
  [4144, '', 3696],
])('a heap of %d MiB with the flags "%s" is full at %d MiB', (limit, flags, full) => {
  expect(fullBytesOf(limit * MIB, flags)).toBe(full * MIB)
})

test('a full heap refuses calls in long queues only, until it has room again', async () => {
  const node = await createNode({ bind: '127.0.0.1:0', logger: false })
  onTestFinished(() => node.close())
  const heap = v8.getHeapStatistics()
  const reading = vi
    .spyOn(v8, 'getHeapStatistics')
    .mockReturnValue({ ...heap, used_heap_size: heap.heap_size_limit })
  onTestFinished(() => reading.mockRestore())
  node.onRequest('slow', () => new Promise(() => {}))
  const codesOf = (name: string) =>
    Promise.all(
      Array.from({ length: 400 }, () =>
        node.request({}, name, '', { timeoutMs: 1 }).catch(({ code }) => code),
      ),
    )
  for (const name of ['slow', 'absent']) {
    const codes = await codesOf(name)
    expect([codes[100], codes[399]]).toEqual(['HEARSAY_TIMEOUT', 'HEARSAY_QUEUE_FULL'])
  }
  const rooms = Array.from({ length: 400 }, (_, at) => node.topic(`room ${at}`).subscribe(() => {}))
  await expect(Promise.all(rooms)).rejects.toThrow('the heap is nearly full')
  reading.mockRestore()
  expect(await codesOf('slow')).not.toContain('HEARSAY_QUEUE_FULL')
})

test('a publisher with a full heap keeps no long list, and sends that member every topic', async () => {
  const options = { bind: '127.0.0.1:0', logger: false } as const
  await using subscriber = await createNode({ name: 'a', ...options })
  await Promise.all(
    Array.from({ length: 400 }, (_, at) => subscriber.topic(`room ${at}`).subscribe(() => {})),
  )
  await using publisher = await createNode({ name: 'b', join: subscriber.address, ...options })
  const heap = v8.getHeapStatistics()
  const reading = vi
    .spyOn(v8, 'getHeapStatistics')
    .mockReturnValue({ ...heap, used_heap_size: heap.heap_size_limit })
  onTestFinished(() => reading.mockRestore())
  expect(await publisher.topic('room 399').subscribers()).toEqual(['a'])
  const before = publisher.metrics().link_messages_sent_total ?? 0
  expect(await publisher.topic('other').publish('')).toEqual({ taken: [], failed: [] })
  expect(publisher.metrics().link_messages_sent_total).toBeGreaterThan(before)
})
