// Tests that the fast reader and writer of a member in a push/pull agree with its table of fields.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ByteReader, ByteWriter } from '../../../src/core/base/bytes.ts'
import {
  NODE_STATE,
  type NodeState,
  readNodeState,
  writeNodeState,
} from '../../../src/core/wire/node-state.ts'

const bytes = fc.uint8Array({ maxLength: 40 })
const rows = fc.record({
  name: fc.string({ unit: 'binary', maxLength: 40 }),
  addr: bytes,
  port: fc.nat(0xffff),
  meta: bytes,
  incarnation: fc.integer({ min: 0, max: 0xffff_ffff }),
  state: fc.nat(4),
  vsn: bytes,
})

function written(write: (writer: ByteWriter, node: NodeState) => void, node: NodeState) {
  const writer = new ByteWriter()
  write(writer, node)
  return writer.take()
}

function outcome(read: (reader: ByteReader) => NodeState, input: Uint8Array, end: number) {
  const reader = new ByteReader(input, 0, end)
  const node = read(reader)
  const { at, failure, failedAt, neededEnd } = reader
  return { node, at, failure, failedAt, neededEnd }
}

test('the writer gives the bytes of the table', async () => {
  const byTable = (writer: ByteWriter, node: NodeState) => NODE_STATE.write(writer, node)
  await fc.assert(
    fc.property(rows, (node) => {
      expect(written(writeNodeState, node)).toEqual(written(byTable, node))
    }),
  )
})

test('the reader gives the result of the table, also for damaged and incomplete bytes', async () => {
  const byTable = (reader: ByteReader) => NODE_STATE.read(reader)
  const damages = fc.array(fc.tuple(fc.nat(200), fc.nat(255)), { maxLength: 2 })
  const missing = fc.oneof(fc.constant(0), fc.nat(60))
  await fc.assert(
    fc.property(rows, damages, missing, (node, changes, missingBytes) => {
      const input = written(writeNodeState, node)
      for (const [at, byte] of changes) input[at % input.length] = byte
      const end = Math.max(0, input.length - missingBytes)
      expect(outcome(readNodeState, input, end)).toEqual(outcome(byTable, input, end))
    }),
    { numRuns: 2000 },
  )
})
