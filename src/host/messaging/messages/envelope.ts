// The bytes of a message on a link: its kind, a number or a name that says where it belongs, and the
// payload.

import { nameText, payloadText } from '../../base/payload.ts'
import { LARGE_BYTES, NO_BYTES, type Parcel } from '../../network/links/parcel.ts'
import { borrowBytes, cutBytes } from '../../network/links/slab.ts'

/** The first byte. Only append: members of other releases read it. */
export const KIND = {
  raw: 0,
  channel: 1,
  request: 2,
  answer: 3,
  failure: 4,
  topic: 5,
  subscriptions: 6,
  prefetched: 7,
  error: 9,
  timedRequest: 14,
  cancel: 15,
  clock: 16,
  /** Not an `error`, which stands for one that the handler threw. */
  overloaded: 17,
  /** The write marks of the sender, for the messages that follow. */
  marks: 18,
  /** Several messages of one topic. */
  burst: 19,
  /** A timed request with a route. */
  keyedRequest: 24,
  moved: 25,
  /** Its name is that of the member that has answered. */
  relayedAnswer: 26,
} as const
type Kind = (typeof KIND)[keyof typeof KIND]
/** The first byte of the headers that may stand before an envelope. */
export const HEADERS_KIND = 8
/** The first byte of the sequence header, which stands before all else in a published message. */
export const SEQUENCE_KIND = 10
/** Added to the number of a request whose caller can ask another member instead. */
export const MOVABLE = 2 ** 30
/** The number of a request that wants no answer. */
export const NO_ANSWER = 2 ** 31

const NUMBER_BYTES = 4
/** V8 keeps an array of this size in its heap. `subarray` and `buffer` move it out, which costs more than a copy. */
const ON_HEAP_BYTES_MAX = 64
/** The lane, the hash, and the length of the note. */
const ROUTE_BYTES = 4 * NUMBER_BYTES
const encoder = new TextEncoder()

/** How a keyed request finds its shard. */
export interface Route {
  /** The caller's number for the requests that must stay in order. */
  readonly lane: number
  /** The hash of the key. */
  readonly low: number
  readonly high: number
  readonly note: string
}

/** `number` connects an answer to its request; `name` is that of a channel or a request. */
export interface Envelope {
  readonly kind: Kind
  readonly number?: number
  /** Only in a timed request: the sender's clock, and how long it waits from then on. */
  readonly sendTime?: number
  readonly timeoutMs?: number
  readonly name?: string
  readonly route?: Route | undefined
  readonly payload: Uint8Array
}

/** Which parts stand behind the first byte. */
const FORM: Readonly<Record<Kind, { readonly numbered: boolean; readonly named: boolean }>> = {
  [KIND.raw]: { numbered: false, named: false },
  [KIND.channel]: { numbered: false, named: true },
  [KIND.request]: { numbered: true, named: true },
  [KIND.timedRequest]: { numbered: true, named: true },
  [KIND.keyedRequest]: { numbered: true, named: true },
  [KIND.moved]: { numbered: true, named: false },
  [KIND.relayedAnswer]: { numbered: true, named: true },
  [KIND.cancel]: { numbered: true, named: false },
  [KIND.clock]: { numbered: true, named: false },
  [KIND.answer]: { numbered: true, named: false },
  [KIND.failure]: { numbered: true, named: false },
  [KIND.error]: { numbered: true, named: false },
  [KIND.overloaded]: { numbered: true, named: false },
  [KIND.burst]: { numbered: false, named: true },
  [KIND.topic]: { numbered: false, named: true },
  [KIND.subscriptions]: { numbered: false, named: false },
  [KIND.marks]: { numbered: false, named: false },
  [KIND.prefetched]: { numbered: false, named: true },
}

/** A small payload is copied, a large one is sent from where it is. `roomBytes` stay free in front. */
export function encodeEnvelope(envelope: Envelope, roomBytes = 0): Parcel {
  const { kind, number = 0, sendTime = 0, timeoutMs = 0, name = '', route, payload } = envelope
  const isTimed = hasDeadline(kind)
  const note = route?.note ? encoder.encode(route.note) : NO_BYTES
  const routeBytes = route === undefined ? 0 : ROUTE_BYTES + note.length
  const { numbered, named } = FORM[kind]
  const nameBytes = named ? bytesOf(name) : undefined
  const numbers = isTimed ? 3 : Number(numbered)
  const headBytes =
    roomBytes + 1 + numbers * NUMBER_BYTES + routeBytes + (nameBytes ? 1 + nameBytes.length : 0)
  const isLarge = payload.length >= LARGE_BYTES
  const bytes = cutBytes(headBytes + (isLarge ? 0 : payload.length))
  bytes[roomBytes] = kind
  let at = roomBytes + 1
  if (numbered) at = writeNumber(bytes, at, number)
  if (isTimed) at = writeNumber(bytes, writeNumber(bytes, at, sendTime), timeoutMs)
  if (route !== undefined) at = writeRoute(bytes, at, route, note)
  if (nameBytes !== undefined) {
    bytes[at] = nameBytes.length
    for (let i = 0; i < nameBytes.length; i++) bytes[at + 1 + i] = nameBytes[i] ?? 0
  }
  if (isLarge) return { head: bytes, body: payload }
  bytes.set(payload, headBytes)
  return { head: bytes, body: NO_BYTES }
}

/** Undefined for a kind of a later release, or a message that ends too early. */
export function decodeEnvelope(bytes: Uint8Array, from = 0): Required<Envelope> | undefined {
  const kind = bytes[from] as Kind
  const form = FORM[kind] as (typeof FORM)[Kind] | undefined
  if (form === undefined) return undefined
  const isTimed = hasDeadline(kind)
  const number = form.numbered ? numberAt(bytes, from + 1) : 0
  const sendTime = isTimed ? numberAt(bytes, from + 1 + NUMBER_BYTES) : 0
  const timeoutMs = isTimed ? numberAt(bytes, from + 1 + 2 * NUMBER_BYTES) : 0
  let at = from + 1 + (isTimed ? 3 : Number(form.numbered)) * NUMBER_BYTES
  let route: Route | undefined
  if (kind === KIND.keyedRequest) {
    const end = at + ROUTE_BYTES + numberAt(bytes, at + 3 * NUMBER_BYTES)
    route = routeAt(bytes, at, end)
    at = end
  }
  let name = ''
  if (form.named) {
    const length = bytes[at++] ?? 0
    name = nameAt(bytes, at, at + length)
    at += length
  }
  if (at > bytes.length) return undefined
  const payload = bytes.length <= ON_HEAP_BYTES_MAX ? copyOf(bytes, at) : bytes.subarray(at)
  return { kind, number, sendTime, timeoutMs, name, route, payload }
}

export const hasDeadline = (kind: Kind): boolean =>
  kind === KIND.timedRequest || kind === KIND.keyedRequest

function writeRoute(bytes: Uint8Array, from: number, route: Route, note: Uint8Array): number {
  let at = writeNumber(bytes, writeNumber(bytes, from, route.lane), route.low)
  at = writeNumber(bytes, writeNumber(bytes, at, route.high), note.length)
  if (note.length > 0) bytes.set(note, at)
  return at + note.length
}

function routeAt(bytes: Uint8Array, from: number, to: number): Route {
  return {
    lane: numberAt(bytes, from),
    low: numberAt(bytes, from + NUMBER_BYTES),
    high: numberAt(bytes, from + 2 * NUMBER_BYTES),
    note: to > from + ROUTE_BYTES ? payloadText(copyOf(bytes, from + ROUTE_BYTES, to)) : '',
  }
}

/** The memory that a decoded payload keeps. A view keeps its whole envelope, with the headers. */
export function keptBytes(payload: Uint8Array): number {
  return payload.byteOffset === 0 ? payload.length : payload.buffer.byteLength
}

/** The `slice` of a Buffer makes no copy. This one does, and a Buffer stays a Buffer. */
export function copyOf(bytes: Uint8Array, from: number, to?: number): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes, from, to)
}

/** UTF-8 for an immediate call of `encodeEnvelope`. A text that it will copy needs no memory of its own. */
export function borrowText(text: string): Uint8Array {
  const bytesMax = 3 * text.length
  if (bytesMax >= LARGE_BYTES) return encoder.encode(text)
  const bytes = borrowBytes(bytesMax)
  return bytes.subarray(0, encoder.encodeInto(text, bytes).written)
}

function writeNumber(bytes: Uint8Array, at: number, number: number): number {
  for (let i = 0; i < NUMBER_BYTES; i++) bytes[at + i] = number >>> (24 - 8 * i)
  return at + NUMBER_BYTES
}

function numberAt(bytes: Uint8Array, at: number): number {
  let number = 0
  for (let i = 0; i < NUMBER_BYTES; i++) number = number * 256 + (bytes[at + i] ?? 0)
  return number
}

// ---- names --------------------------------------------------------------------------------

/** Messages often come in runs under one name, so the last one is kept in both forms. */
let last = { name: '', bytes: new Uint8Array(0) as Uint8Array }

/** The UTF-8 of a name; at most 255 bytes count. */
function bytesOf(name: string): Uint8Array {
  if (name !== last.name) last = { name, bytes: encoder.encode(name) }
  return last.bytes
}

function nameAt(bytes: Uint8Array, from: number, to: number): string {
  const known = last.bytes
  let isLast = known.length === to - from
  for (let i = 0; isLast && i < known.length; i++) isLast = known[i] === bytes[from + i]
  if (isLast) return last.name
  const copy = copyOf(bytes, from, to)
  last = { name: nameText(copy), bytes: copy }
  return last.name
}
