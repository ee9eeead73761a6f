// A last-writer-wins register, ordered by hybrid logical time. If two writes have the same stamp,
// the writers decide, so that all members choose the same one. A deletion is a write without a
// value. replication/leases.ts decides whether readers see a lease.

import {
  type ByteReader,
  type ByteWriter,
  borrowWriter,
  copyBytes,
  EMPTY,
  equalBytes,
} from '../../base/bytes.ts'
import { readVarint, writeVarint } from '../../base/varint.ts'
import { compareActors, readActor, writeActor } from './actors.ts'
import { compareStamps, DRIFT_MAX_MS, STAMP_MS_MAX, type Stamp } from './clock.ts'
import { compareBytes, readWhole } from './form.ts'
import {
  type Actor,
  type Lattice,
  SLOT_BYTES_MAX,
  type SlotContext,
  type SlotOp,
} from './lattice.ts'

interface Register {
  readonly kind: 'set' | 'deleted'
  readonly stamp: Stamp
  readonly writer: Actor
  readonly endsMs: number | undefined
  readonly lease: boolean
  readonly value: Uint8Array
}

const IS_SET = 1
const HAS_END = 2
const IS_LEASE = 4

function encode(state: Register): Uint8Array {
  const bytes = headOf(state)
  bytes.raw(state.value)
  return bytes.take()
}

/** Writes all that comes before the value. */
function headOf({ kind, stamp, writer, endsMs, lease }: Register): ByteWriter {
  const bytes = borrowWriter()
  const end = endsMs === undefined ? 0 : HAS_END
  bytes.u8((kind === 'set' ? IS_SET : 0) + end + (lease ? IS_LEASE : 0))
  writeVarint(bytes, stamp.ms)
  bytes.u16(stamp.counter)
  writeActor(bytes, writer)
  if (endsMs !== undefined) writeVarint(bytes, endsMs)
  return bytes
}

function decode(bytes: Uint8Array): Register | undefined {
  return readWhole(bytes, read)
}

function read(reader: ByteReader): Register {
  const flags = reader.u8()
  const stamp = { ms: readVarint(reader), counter: reader.u16() }
  const writer = readActor(reader)
  const endsMs = (flags & HAS_END) === 0 ? undefined : readVarint(reader)
  const isSet = (flags & IS_SET) !== 0
  // A view, not a copy: no caller keeps it.
  const value = isSet ? reader.bytes.subarray(reader.at, reader.end) : EMPTY
  if (isSet) reader.skip(reader.left)
  const isValid = isSet ? flags <= IS_SET + HAS_END + IS_LEASE : flags === 0
  if (!isValid || stamp.ms > STAMP_MS_MAX) reader.fail('form')
  const lease = (flags & IS_LEASE) !== 0
  return { kind: isSet ? 'set' : 'deleted', stamp, writer, endsMs, lease, value }
}

function hasEnded({ kind, endsMs }: Register, wallMs: number): boolean {
  return kind === 'deleted' || (endsMs !== undefined && endsMs <= wallMs)
}

/** Whether a value never expires. The first byte is enough to see that, which saves decoding. */
function isPermanent(bytes: Uint8Array): boolean {
  return ((bytes[0] ?? 0) & (IS_SET + HAS_END)) === IS_SET
}

/** The later of two registers. */
function later(one: Uint8Array, other: Uint8Array): Uint8Array {
  const mine = decode(one)
  const theirs = decode(other)
  if (mine === undefined) return theirs === undefined ? EMPTY : other
  if (theirs === undefined) return one
  const order = compareStamps(mine.stamp, theirs.stamp) || compareActors(mine.writer, theirs.writer)
  // One stamp has one write, but a lease may have become a deletion since. If a faulty member has
  // written twice, the bytes decide.
  const ended = Number(mine.kind === 'deleted') - Number(theirs.kind === 'deleted')
  return (order || ended || compareBytes(one, other)) >= 0 ? one : other
}

export const register: Lattice = {
  kind: 'register',
  isSlot(bytes) {
    const state = bytes.length <= SLOT_BYTES_MAX ? decode(bytes) : undefined
    // Only numbers have other encodings than the canonical one, and all of those are longer.
    return state !== undefined && headOf(state).length + state.value.length === bytes.length
  },
  merge: later,
  covers: (one, other) => equalBytes(later(one, other), one),
  isTombstone(bytes, wallMs) {
    if (isPermanent(bytes)) return false
    const state = decode(bytes)
    return state === undefined || hasEnded(state, wallMs)
  },
  read(bytes, wallMs) {
    const state = decode(bytes)
    if (state === undefined || hasEnded(state, wallMs)) return undefined
    const { value, stamp, writer, endsMs, lease } = state
    return { kind: 'register', value: copyBytes(value), stamp, writer, endsMs, lease }
  },
  stampOf: (bytes) => decode(bytes)?.stamp,
  endsAt(bytes) {
    if (isPermanent(bytes)) return Number.POSITIVE_INFINITY
    return decode(bytes)?.endsMs ?? Number.POSITIVE_INFINITY
  },
}

/** The process run that set a lease; undefined if the slot is no lease. */
export function leaseHolder(bytes: Uint8Array): Actor | undefined {
  return ((bytes[0] ?? 0) & IS_LEASE) === 0 ? undefined : decode(bytes)?.writer
}

/** The slot after the process run of its writer has ended: a lease becomes a deletion. */
export function withoutLease(bytes: Uint8Array): Uint8Array {
  const state = ((bytes[0] ?? 0) & IS_LEASE) === 0 ? undefined : decode(bytes)
  return state === undefined ? bytes : encodeDeletion(state)
}

function encodeDeletion({ stamp, writer }: Pick<Register, 'stamp' | 'writer'>): Uint8Array {
  return encode({ kind: 'deleted', stamp, writer, endsMs: undefined, lease: false, value: EMPTY })
}

/** The same value with another stamp and writer. */
export function restamped(bytes: Uint8Array, stamp: Stamp, writer: Actor): Uint8Array {
  const state = decode(bytes)
  return state === undefined ? bytes : encode({ ...state, stamp, writer })
}

/** The same write with another end. */
export function withEnd(bytes: Uint8Array, endsMs: number): Uint8Array {
  const state = decode(bytes)
  return state === undefined ? bytes : encode({ ...state, endsMs })
}

/** Returns this node's new slot; undefined if nothing changes. */
export function applyToRegister(
  op: Extract<SlotOp, { lattice: 'register' }>,
  { joined, actor, stamp, wallMs }: SlotContext,
): Uint8Array | undefined {
  const head = { stamp, writer: actor }
  if (op.kind === 'set') {
    const { endsMs, lease = false, value } = op
    return encode({ kind: 'set', ...head, endsMs, lease, value })
  }
  // An expired value must still be deleted: members with a slower clock may read it.
  const isGone = joined === undefined || register.isTombstone(joined, wallMs - DRIFT_MAX_MS)
  return isGone ? undefined : encodeDeletion(head)
}
