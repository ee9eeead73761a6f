// The budget of hearsay's tables follows the limit of the heap, and not its use.

import v8 from 'node:v8'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createNode } from '../../src/index.ts'
import { nodeBudget, oldBytesOf } from '../../src/node/heap.ts'

const MIB = 1_048_576
const OPTIONS = { label: 'test', bind: '127.0.0.1:0', logger: false } as const
const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at))

test.each([
  [304, '--max-old-space-size=256', 256],
  [448, '--max-old-space-size=900 --max_old_space_size=256', 256],
  [448, '--max-heap-size=448,--max-semi-space-size=64', 256],
  [640, '--max_semi_space_size=100', 256],
  [4144, '', 3952],
])('a heap of %d MiB with the flags "%s" has an old space of %d MiB', (limit, flags, old) => {
  expect(oldBytesOf(limit * MIB, flags)).toBe(old * MIB)
})

test('a heap that the application has filled causes no refusal', async () => {
  await using node = await createNode(OPTIONS)
  const heap = v8.getHeapStatistics()
  const reading = vi
    .spyOn(v8, 'getHeapStatistics')
    .mockReturnValue({ ...heap, used_heap_size: heap.heap_size_limit })
  onTestFinished(() => reading.mockRestore())
  node.onRequest('price', () => 4)
  expect(await Promise.all(times(400, () => node.request({}, 'price')))).toHaveLength(400)
  await Promise.all(times(400, (at) => node.topic(`room ${at}`).subscribe(() => {})))
})

test('the nodes of a process share the budget, and one that closes gives its part back', async () => {
  const [a, b] = [await createNode(OPTIONS), await createNode(OPTIONS)]
  const rest = nodeBudget()
  onTestFinished(() => Promise.all([a.close(), b.close(), rest.close()]).then(() => {}))
  const subscribe = (node: typeof a, at: number) => node.topic(`room ${at}`).subscribe(() => {})
  for (let at = 0; at < 2000; at++) await subscribe(a, at)
  for (let at = 0; at < 128; at++) await subscribe(b, at)
  const probe = rest.part()
  for (let at = 0; at < 128; at++) probe.add(0)
  while (!probe.isFull) rest.add(MIB / 4)
  await expect(subscribe(b, 128)).rejects.toThrow("hearsay's share of the heap is nearly used up")
  await a.close()
  await subscribe(b, 128)
})
