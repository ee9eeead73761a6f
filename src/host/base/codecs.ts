// Converts values to bytes and back: JSON (the default), text, or plain bytes. An application may
// have its own codec. Decoding may throw, because other nodes wrote the bytes; the callers handle
// that.

import type { Codec } from '../api/shared-api.ts'
import { ofProcess } from './copies.ts'
import { exactJson } from './json.ts'
import { type Content, contentBytes } from './payload.ts'
import { checkUnicode, configError, isObject, show } from './texts.ts'

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
/** Up to this length, as for numbers and flags, a loop is faster than the call of the decoder. */
const SHORT_BYTES = 12

function textOf(bytes: Uint8Array): string {
  return (bytes.length <= SHORT_BYTES ? asciiOf(bytes) : undefined) ?? decoder.decode(bytes)
}

function asciiOf(bytes: Uint8Array): string | undefined {
  let text = ''
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0
    if (byte >= 0x80) return undefined
    text += String.fromCharCode(byte)
  }
  return text
}

/**
 * For everything that JSON can represent. Encoding throws `HEARSAY_CONFIG` for other values, and
 * for those that JSON would change.
 */
function json<T>(): Codec<T> {
  return { ...builtIn.json }
}

const jsonCodec = {
  encode: (value: unknown) => encoder.encode(exactJson('value', value)),
  decode: (bytes: Uint8Array) => parseJson(textOf(bytes)),
}

/** The error of `JSON.parse` quotes the text, which must reach no log. */
function parseJson(text: string): ReturnType<typeof JSON.parse> {
  try {
    return JSON.parse(text)
  } catch {
    throw new SyntaxError('the text is not valid JSON')
  }
}

/** Text as UTF-8. */
function text(): Codec<string> {
  return builtIn.text
}

const textCodec: Codec<string> = {
  encode: (value) => encoder.encode(checkedText(value)),
  decode: textOf,
}

function checkedText(value: unknown): string {
  if (typeof value !== 'string') {
    throw configError(`value: a string expected by this codec, got ${typeof value}`)
  }
  checkUnicode('value', value)
  return value
}

/** Bytes as they are; copied both ways. */
function bytes(): Codec<Uint8Array> {
  return builtIn.bytes
}

const bytesCodec: Codec<Uint8Array> = {
  encode(value) {
    if (value instanceof Uint8Array) return Uint8Array.from(value)
    throw configError(`value: bytes (a Uint8Array) expected by this codec, got ${typeof value}`)
  },
  decode: (value) => Uint8Array.from(value),
}

/** Codecs are compared by their functions, so all copies of the package use the same ones. */
const builtIn = ofProcess('codecs', () => ({ json: jsonCodec, text: textCodec, bytes: bytesCodec }))

/**
 * The codecs that come with hearsay: `json()`, `text()` and `bytes()`.
 * @example
 * const notes = node.state.map('notes', { codec: codecs.text() })
 * await notes.set('today', 'closed')
 */
export const codecs = { json, text, bytes }

/** Whether a codec decodes with one of these functions, which neither change nor keep their input. */
export function isBuiltInCodec({ decode }: Pick<Codec<unknown>, 'decode'>): boolean {
  return (
    decode === builtIn.json.decode ||
    decode === builtIn.text.decode ||
    decode === builtIn.bytes.decode
  )
}

/** The codec in the options of a call; JSON if left out. */
export function codecOf<T>(codec: Codec<T> | undefined): Codec<T> {
  if (codec === undefined) return json()
  const isCodec = isObject(codec) && isFunction(codec.encode) && isFunction(codec.decode)
  if (isCodec) return codec
  throw configError(
    `codec: { encode, decode } expected, as codecs.text() gives, got ${show(codec)}`,
  )
}

/** Returns the same codec, but checks that it encodes to bytes. Other results would enter the core. */
export function checkedCodec<T>(codec: Codec<T>): Codec<T> {
  return {
    encode(value) {
      const encoded: unknown = codec.encode(value)
      if (encoded instanceof Uint8Array) return encoded
      const hint = encoded instanceof Promise ? '; it cannot be async' : ''
      throw configError(`codec.encode: bytes (a Uint8Array) expected, got ${show(encoded)}${hint}`)
    },
    decode: (bytes) => codec.decode(bytes),
  }
}

/** A checked codec that also gives and takes text. JSON and text then need no bytes in between. */
export interface ContentCodec<T> extends Codec<T> {
  write(value: T): Content
  read(content: Content): T
}

export function contentCodec(given: Codec<unknown>): ContentCodec<unknown> {
  const codec = checkedCodec(given)
  const isLike = ({ encode, decode }: Codec<string>) =>
    given.encode === encode && given.decode === decode
  const [write, readText] = isLike(builtIn.json)
    ? [(value: unknown) => exactJson('value', value), parseJson]
    : isLike(builtIn.text)
      ? [checkedText, String]
      : [codec.encode, (text: string) => codec.decode(contentBytes(text))]
  const read = (content: Content) =>
    typeof content === 'string' ? readText(content) : codec.decode(content)
  return { ...codec, write, read }
}

const isFunction = (value: unknown) => typeof value === 'function'
