// One member in a push/pull. Large tables are most of the work of a join, so the form that every
// known peer writes has a reader and a writer of its own. The table of fields reads all other forms,
// and names the fault of invalid ones.

import { type ByteReader, type ByteWriter, EMPTY } from '../base/bytes.ts'
import { bytes, bytesOrNil, int, optional, recurring, str, u16, u32 } from './fields.ts'
import { readMapHeader, readNil, writeMapHeader } from './msgpack.ts'
import { type FieldsOf, keyHeader, type Struct, struct } from './struct.ts'

const addrField = recurring(bytes)
const metaField = recurring(bytesOrNil)
const vsnField = recurring(bytesOrNil)

/** hearsay's own field. memberlist skips it, and does not pass it on. */
export const RUN_ROW = ['Run', 'runId', optional(u16), 'omitempty'] as const

const ROWS = [
  ['Name', 'name', str],
  ['Addr', 'addr', addrField],
  ['Port', 'port', u16],
  ['Meta', 'meta', metaField],
  ['Incarnation', 'incarnation', u32],
  ['State', 'state', int],
  ['Vsn', 'vsn', vsnField],
] as const

/** One member in a push/pull; `state` is 0 alive, 1 suspect, 2 dead, 3 left. */
export type NodeState = FieldsOf<typeof ROWS> & {
  /** A random number that tells one process of this name from the next. */
  readonly runId?: number | undefined
}

export const NODE_STATE: Struct<NodeState> = struct({}, [...ROWS, RUN_ROW])

const ADDR = keyHeader('Addr')
const INCARNATION = keyHeader('Incarnation')
const META = keyHeader('Meta')
const NAME = keyHeader('Name')
const PORT = keyHeader('Port')
const RUN = keyHeader('Run')
const STATE = keyHeader('State')
const VSN = keyHeader('Vsn')

/** The same as `NODE_STATE.read`, for a reader that has not failed. */
export function readNodeState(reader: ByteReader): NodeState {
  const from = reader.at
  const node = readUsualForm(reader)
  if (reader.failure === undefined) return node
  reader.reset(reader.bytes, from, reader.end)
  return NODE_STATE.read(reader)
}

/** Fails unless all keys are there, in ascending order. */
function readUsualForm(reader: ByteReader): NodeState {
  const entries = readMapHeader(reader)
  const hasRun = entries === ROWS.length + 1
  if (entries !== ROWS.length && !hasRun) reader.fail('form')
  const addr = addrField.read(behind(ADDR, reader))
  const incarnation = u32.read(behind(INCARNATION, reader))
  const meta = readNil(behind(META, reader)) ? EMPTY : metaField.read(reader)
  const name = str.read(behind(NAME, reader))
  const port = u16.read(behind(PORT, reader))
  const runId = hasRun ? u16.read(behind(RUN, reader)) : undefined
  const state = int.read(behind(STATE, reader))
  const vsn = readNil(behind(VSN, reader)) ? EMPTY : vsnField.read(reader)
  if (hasRun) return { name, addr, port, meta, incarnation, state, vsn, runId }
  return { name, addr, port, meta, incarnation, state, vsn }
}

/** Moves the reader behind this key, or makes it fail. */
function behind(key: Uint8Array, reader: ByteReader): ByteReader {
  const { bytes: input, at } = reader
  reader.skip(key.length)
  for (let i = 0; i < key.length; i++) if (input[at + i] !== key[i]) reader.fail('form')
  return reader
}

/** Writes the same bytes as `NODE_STATE.write`. */
export function writeNodeState(writer: ByteWriter, node: NodeState): void {
  writeMapHeader(writer, ROWS.length + (node.runId === undefined ? 0 : 1))
  writer.raw(ADDR)
  addrField.write(writer, node.addr)
  writer.raw(INCARNATION)
  u32.write(writer, node.incarnation)
  writer.raw(META)
  metaField.write(writer, node.meta)
  writer.raw(NAME)
  str.write(writer, node.name)
  writer.raw(PORT)
  u16.write(writer, node.port)
  if (node.runId !== undefined) {
    writer.raw(RUN)
    u16.write(writer, node.runId)
  }
  writer.raw(STATE)
  int.write(writer, node.state)
  writer.raw(VSN)
  vsnField.write(writer, node.vsn)
}
