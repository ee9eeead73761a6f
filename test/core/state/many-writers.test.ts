// A shared value with hundreds of writers: its join is right, and the work grows with the writers.

import { expect, test, vi } from 'vitest'
import { ByteReader } from '../../../src/core/base/bytes.ts'
import { Random } from '../../../src/core/base/random.ts'
import { compareActors } from '../../../src/core/state/lattices/actors.ts'
import { NO_STAMP } from '../../../src/core/state/lattices/clock.ts'
import { counter } from '../../../src/core/state/lattices/counter.ts'
import { applyOp, Lattices, type SlotOp, slotKey } from '../../../src/core/state/lattices/index.ts'
import { multi } from '../../../src/core/state/lattices/multi.ts'
import {
  encodeTable,
  isAdd,
  mergeTables,
  rowIn,
  type Table,
  tableOf,
  totalsOf,
} from '../../../src/core/state/lattices/tables.ts'
import { Slots } from '../../../src/core/state/slots.ts'

function rowOf(writer: number, up = 1, down = 0) {
  return { name: `wörker-${writer >> 1}`, generation: 1 + (writer % 2), up, down }
}

test('merging single rows into a long join gives the bytes of the whole table', () => {
  const random = new Random(7)
  let table: Table = []
  let joined = encodeTable(table)
  for (let step = 0; step < 1200; step++) {
    const row = rowOf(random.below(200), 1 + random.below(20_000), random.below(20_000))
    const before = joined
    table = mergeTables(table, [row])
    joined = counter.merge(before, encodeTable([row]))
    expect(Buffer.compare(joined, encodeTable(table))).toBe(0)
    const sum = table.reduce((total, { up, down }) => total + up - down, 0)
    expect(counter.read(joined, 0)).toEqual({ kind: 'counter', value: sum })
    expect(totalsOf(joined).adds).toBe(table.filter(isAdd).length)
    expect(rowIn(joined, row)).toEqual(table.find((one) => compareActors(one, row) === 0))
    expect(counter.covers(before, encodeTable([row]))).toBe(Buffer.compare(before, joined) === 0)
  }
  expect(tableOf(joined)).toEqual(table)
})

test('a write to a long join does not decode the rows of other writers again', () => {
  const slots = Array.from({ length: 200 }, (_, writer) => encodeTable([rowOf(writer)]))
  const joined = slots.reduce((one, other) => counter.merge(one, other))
  const slot = encodeTable([rowOf(9, 2)])
  const bytesRead = vi.spyOn(ByteReader.prototype, 'u8')
  const value = counter.read(counter.merge(joined, slot), 0)
  const count = bytesRead.mock.calls.length
  bytesRead.mockRestore()
  expect(value).toEqual({ kind: 'counter', value: 201 })
  expect(count).toBeLessThan(50)
})

test('joining 512 slots anew reads each of them nine times', () => {
  const slots = new Slots(new Lattices())
  const space = { lattice: 'counter', map: 'visits' } as const
  const key = slotKey({ ...space, key: '' })
  for (let writer = 0; writer < 512; writer++) {
    slots.follow(
      `${writer}`,
      [{ kind: 'set', key, version: 2, value: encodeTable([rowOf(writer)]) }],
      0,
    )
  }
  const merge = vi.spyOn(counter, 'merge')
  const changes = slots.rejoin(space)
  const rows = merge.mock.calls.flat().flatMap((bytes) => tableOf(bytes))
  merge.mockRestore()
  expect([changes, rows.length]).toEqual([[], 9 * 512])
})

test('the checksum of a counter does not depend on how often it is read', () => {
  const key = slotKey({ lattice: 'counter', map: 'visits', key: '' })
  const [often, once] = [new Slots(new Lattices()), new Slots(new Lattices())]
  const sums = new Set<number>()
  for (let writer = 0; writer < 10; writer++) {
    const change = { kind: 'set', key, version: 2, value: encodeTable([rowOf(writer)]) } as const
    for (const slots of [often, once]) slots.follow(`${writer}`, [change], 0)
    sums.add(often.sum)
  }
  expect([once.sum, sums.size]).toEqual([often.sum, 10])
})

test.each([
  ['4096 writers', 'w'],
  ['64 KiB of names', 'a-worker-with-a-long-name-'],
])('a multi key can be deleted after concurrent writes have exceeded %s', (_, prefix) => {
  const apply = (op: SlotOp, writer: number, joined?: Uint8Array) => {
    const actor = { name: `${prefix}${writer}`, generation: writer }
    const context = { joined, own: undefined, actor, dot: 1, stamp: NO_STAMP, wallMs: 0 }
    const applied = applyOp(multi, op, context)
    return applied.kind === 'slot' ? applied.bytes : undefined
  }
  const set = { lattice: 'multi', kind: 'set', value: Uint8Array.of(1) } as const
  const remove = { lattice: 'multi', kind: 'delete' } as const
  // Each group of 500 writers overwrites all earlier ones, until there is no room.
  let joined: Uint8Array = Uint8Array.of(0)
  for (let from = 1; apply(set, from, joined) !== undefined; from += 500) {
    const slots = Array.from({ length: 500 }, (_, at) => apply(set, from + at) ?? joined)
    joined = multi.merge(apply(remove, 0, joined) ?? joined, slots.reduce(multi.merge))
  }
  expect(multi.isSlot(joined)).toBe(false)
  expect(multi.read(multi.merge(joined, apply(remove, 0, joined) ?? joined), 0)).toBeUndefined()
})
