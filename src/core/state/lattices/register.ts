// A last-writer-wins register, ordered by hybrid logical time. If two writes have the same stamp,
// the writers decide, so that all members choose the same one. A deletion is a write without a
// value. replication/leases.ts decides whether readers see a lease.
//
// A slot has flags, the stamp, the writer, an end if it expires, and the value. Most steps need neither
// the writer nor the value, so `headOf` only checks and finds them.

import { ByteReader, borrowWriter, copyBytes, EMPTY, equalBytes } from '../../base/bytes.ts'
import { isUtf8 } from '../../base/text.ts'
import { readVarint, writeVarint } from '../../base/varint.ts'
import { NAME_BYTES_MAX } from '../../wire/limits.ts'
import { SLOT_BYTES_MAX } from '../../wire/state-limits.ts'
import { compareActors, readActor, writeActor } from './actors.ts'
import { compareStamps, STAMP_MS_MAX, type Stamp } from './clock.ts'
import { compareBytes } from './form.ts'
import type { Actor, Lattice, SlotContext, SlotOp } from './lattice.ts'

interface Register {
  readonly kind: 'set' | 'deleted'
  readonly stamp: Stamp
  readonly writer: Actor
  readonly endsMs: number | undefined
  readonly lease: boolean
  readonly value: Uint8Array
}

/** The numbers of a valid slot, and where its other parts begin. */
interface Head {
  readonly flags: number
  readonly stamp: Stamp
  readonly writerAt: number
  readonly endsMs: number | undefined
  readonly valueAt: number
}

const IS_SET = 1
const HAS_END = 2
const IS_LEASE = 4
const COUNTER_BYTES = 2

function encode({ kind, stamp, writer, endsMs, lease, value }: Register): Uint8Array {
  const bytes = borrowWriter()
  const end = endsMs === undefined ? 0 : HAS_END
  bytes.u8((kind === 'set' ? IS_SET : 0) + end + (lease ? IS_LEASE : 0))
  writeVarint(bytes, stamp.ms)
  bytes.u16(stamp.counter)
  writeActor(bytes, writer)
  if (endsMs !== undefined) writeVarint(bytes, endsMs)
  bytes.raw(value)
  return bytes.keep()
}

/** Undefined unless the bytes are a register in its canonical form. */
function headOf(bytes: Uint8Array): Head | undefined {
  const reader = new ByteReader(bytes)
  const flags = reader.u8()
  const stamp = { ms: readCanonicalVarint(reader), counter: reader.u16() }
  const writerAt = reader.at
  skipWriter(reader)
  const endsMs = (flags & HAS_END) === 0 ? undefined : readCanonicalVarint(reader)
  const isSet = (flags & IS_SET) !== 0
  const isValid = isSet ? flags <= IS_SET + HAS_END + IS_LEASE : flags === 0 && reader.left === 0
  if (!isValid || stamp.ms > STAMP_MS_MAX || reader.failure !== undefined) return undefined
  return { flags, stamp, writerAt, endsMs, valueAt: reader.at }
}

/** Checks what `readActor` would read, without making a string of the name. */
function skipWriter(reader: ByteReader): void {
  const length = readCanonicalVarint(reader)
  if (length === 0 || length > NAME_BYTES_MAX) reader.fail('form')
  if (reader.has(length) && !isUtf8(reader.bytes, reader.at, reader.at + length))
    reader.fail('text')
  reader.skip(length)
  readCanonicalVarint(reader)
}

/** Every other encoding of a number is longer, and ends with a zero. */
function readCanonicalVarint(reader: ByteReader): number {
  const from = reader.at
  const value = readVarint(reader)
  if (reader.at > from + 1 && reader.bytes[reader.at - 1] === 0) reader.fail('form')
  return value
}

function writerIn(bytes: Uint8Array, { writerAt }: Head): Actor {
  return readActor(new ByteReader(bytes, writerAt))
}

function decode(bytes: Uint8Array): Register | undefined {
  const head = headOf(bytes)
  if (head === undefined) return undefined
  const { flags, stamp, endsMs, valueAt } = head
  const kind = (flags & IS_SET) === 0 ? 'deleted' : 'set'
  const lease = isLease(bytes)
  const value = copyBytes(bytes, valueAt)
  return { kind, stamp, writer: writerIn(bytes, head), endsMs, lease, value }
}

function hasEnded({ flags, endsMs }: Head, wallMs: number): boolean {
  return (flags & IS_SET) === 0 || (endsMs !== undefined && endsMs <= wallMs)
}

/** Whether a value never expires. The first byte is enough to see that, which saves decoding. */
function isPermanent(bytes: Uint8Array): boolean {
  return ((bytes[0] ?? 0) & (IS_SET + HAS_END)) === IS_SET
}

/** The later of two registers. */
function later(one: Uint8Array, other: Uint8Array): Uint8Array {
  const mine = headOf(one)
  const theirs = headOf(other)
  if (mine === undefined) return theirs === undefined ? EMPTY : other
  if (theirs === undefined) return one
  const order =
    compareStamps(mine.stamp, theirs.stamp) ||
    compareActors(writerIn(one, mine), writerIn(other, theirs))
  // One stamp has one write, but a lease may have become a deletion since. If a faulty member has
  // written twice, the bytes decide.
  const ended = (theirs.flags & IS_SET) - (mine.flags & IS_SET)
  return (order || ended || compareBytes(one, other)) >= 0 ? one : other
}

export const register: Lattice = {
  kind: 'register',
  isSlot: (bytes) => bytes.length <= SLOT_BYTES_MAX && headOf(bytes) !== undefined,
  merge: later,
  covers: (one, other) => equalBytes(later(one, other), one),
  isTombstone(bytes, wallMs) {
    if (isPermanent(bytes)) return false
    const head = headOf(bytes)
    return head === undefined || hasEnded(head, wallMs)
  },
  read(bytes, wallMs) {
    const state = register.isTombstone(bytes, wallMs) ? undefined : decode(bytes)
    if (state === undefined) return undefined
    const { value, stamp, writer, endsMs, lease } = state
    return { kind: 'register', value, stamp, writer, endsMs, lease }
  },
  stampOf: (bytes) => headOf(bytes)?.stamp,
  endsAt(bytes) {
    if (isPermanent(bytes)) return Number.POSITIVE_INFINITY
    return headOf(bytes)?.endsMs ?? Number.POSITIVE_INFINITY
  },
}

/**
 * The value at this wall time as a part of `bytes`, not as a copy; undefined if there is none. The slot
 * must be valid: checking it again would add a fifth to the time of a read.
 */
export function valueView(bytes: Uint8Array, wallMs: number): Uint8Array | undefined {
  const flags = bytes[0] ?? 0
  if ((flags & IS_SET) === 0) return undefined
  const reader = new ByteReader(bytes, behindVarint(bytes, 1) + COUNTER_BYTES)
  const nameBytes = readVarint(reader)
  reader.at = behindVarint(bytes, reader.at + nameBytes)
  if ((flags & HAS_END) !== 0 && readVarint(reader) <= wallMs) return undefined
  return bytes.subarray(reader.at)
}

function behindVarint(bytes: Uint8Array, from: number): number {
  let at = from
  while ((bytes[at] ?? 0) >= 0x80) at++
  return at + 1
}

export function isLease(bytes: Uint8Array): boolean {
  return ((bytes[0] ?? 0) & IS_LEASE) !== 0
}

/** The process run that wrote a slot. */
export function writerOf(bytes: Uint8Array): Actor | undefined {
  const head = headOf(bytes)
  return head && writerIn(bytes, head)
}

/** The process run that set a lease; undefined if the slot is no lease. */
export function leaseHolder(bytes: Uint8Array): Actor | undefined {
  return isLease(bytes) ? writerOf(bytes) : undefined
}

/** The slot after the process run of its writer has ended: a lease becomes a deletion. */
export function withoutLease(bytes: Uint8Array): Uint8Array {
  const state = isLease(bytes) ? decode(bytes) : undefined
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

/** Returns this node's new slot. A key that is missing here is deleted too, since its write may be on its way. */
export function applyToRegister(
  op: Extract<SlotOp, { lattice: 'register' }>,
  { actor: writer, stamp }: SlotContext,
): Uint8Array {
  if (op.kind === 'delete') return encodeDeletion({ stamp, writer })
  const { endsMs, lease = false, value } = op
  return encode({ kind: 'set', stamp, writer, endsMs, lease, value })
}

/**
 * Deletes the write in `joined` alone. The deletion has the stamp of that write, so each later one outranks it. A value that this node has written
 * since its delete would go with it, and gets a new stamp instead.
 */
export function deletionOfWrite({
  actor,
  joined,
  own,
  stamp,
}: SlotContext): Uint8Array | undefined {
  const write = joined && decode(joined)
  if (write === undefined) return undefined
  const isOwnSet = own !== undefined && !register.isTombstone(own, 0)
  return isOwnSet ? restamped(own, stamp, actor) : encodeDeletion(write)
}
