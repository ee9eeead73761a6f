// Encodes and decodes UTF-8, because the core may use no TextDecoder. Strict by the rules of RFC
// 3629 (no overlong forms, no surrogates, nothing above U+10FFFF), with a fast path for ASCII,
// which nearly all names are.

const REPLACEMENT = 0xfffd

/** The text in bytes `from` … `to`−1, or undefined if they are not valid UTF-8. */
export function decodeUtf8(
  bytes: Uint8Array,
  from = 0,
  to: number = bytes.length,
): string | undefined {
  return decode(bytes, { from, to, strict: true })
}

/** The text in bytes `from` … `to`−1, with U+FFFD for what is not valid UTF-8. */
export function decodeUtf8Lossy(bytes: Uint8Array, from = 0, to: number = bytes.length): string {
  return decode(bytes, { from, to, strict: false }) ?? ''
}

/** Whether bytes `from` … `to`−1 are valid UTF-8. */
export function isUtf8(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) {
    if ((bytes[at] ?? 0) >= 0x80) return decodeUtf8(bytes, at, to) !== undefined
  }
  return true
}

interface Span {
  readonly from: number
  readonly to: number
  readonly strict: boolean
}

function decode(bytes: Uint8Array, span: Span): string | undefined {
  let asciiTo = span.from
  while (asciiTo < span.to && (bytes[asciiTo] ?? 0) < 0x80) asciiTo++
  const head = ascii(bytes, span.from, asciiTo)
  if (asciiTo === span.to) return head
  return decodeRest(bytes, { ...span, from: asciiTo }, head)
}

/** Eight characters a call: measured twice as fast as one by one, and without spreading arrays. */
function ascii(b: Uint8Array, from: number, to: number): string {
  let text = ''
  let i = from
  for (; i + 8 <= to; i += 8) {
    text += String.fromCharCode(
      b[i] ?? 0,
      b[i + 1] ?? 0,
      b[i + 2] ?? 0,
      b[i + 3] ?? 0,
      b[i + 4] ?? 0,
      b[i + 5] ?? 0,
      b[i + 6] ?? 0,
      b[i + 7] ?? 0,
    )
  }
  for (; i < to; i++) text += String.fromCharCode(b[i] ?? 0)
  return text
}

function decodeRest(bytes: Uint8Array, span: Span, head: string): string | undefined {
  let text = head
  let at = span.from
  while (at < span.to) {
    const lead = bytes[at] ?? 0
    const size = lead < 0x80 ? 1 : sequenceSize(bytes, at, span.to)
    if (size === 0) {
      if (span.strict) return undefined
      text += String.fromCharCode(REPLACEMENT)
      at += 1
    } else {
      text += String.fromCodePoint(codePoint(bytes, at, size))
      at += size
    }
  }
  return text
}

/** The size of the well-formed sequence at `at` (2 … 4), or 0 if there is none. */
function sequenceSize(bytes: Uint8Array, at: number, to: number): number {
  const lead = bytes[at] ?? 0
  const size = lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 0
  if (size === 0 || at + size > to) return 0
  for (let i = 1; i < size; i++) if (((bytes[at + i] ?? 0) & 0xc0) !== 0x80) return 0
  const second = bytes[at + 1] ?? 0
  // The second byte shows overlong forms, surrogates and values above U+10FFFF.
  if (lead === 0xe0 && second < 0xa0) return 0
  if (lead === 0xed && second > 0x9f) return 0
  if (lead === 0xf0 && second < 0x90) return 0
  if (lead === 0xf4 && second > 0x8f) return 0
  return size
}

function codePoint(bytes: Uint8Array, at: number, size: number): number {
  const lead = bytes[at] ?? 0
  if (size === 1) return lead
  let point = lead & (0xff >> (size + 1))
  for (let i = 1; i < size; i++) point = (point << 6) | ((bytes[at + i] ?? 0) & 0x3f)
  return point
}

/** How many bytes `text` takes as UTF-8; a lone surrogate counts as U+FFFD. */
export function utf8Length(text: string): number {
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) >= 0x80) return i + utf8LengthFrom(text, i)
  }
  return text.length
}

function utf8LengthFrom(text: string, from: number): number {
  let size = 0
  for (let i = from; i < text.length; i++) {
    const point = pointAt(text, i)
    if (point > 0xffff) i++
    size += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4
  }
  return size
}

/** `text` as UTF-8; a lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text))
  encodeUtf8Into(text, bytes, 0)
  return bytes
}

/** Writes `text` as UTF-8 at `from`; there must be room for `utf8Length(text)` bytes. */
export function encodeUtf8Into(text: string, bytes: Uint8Array, from: number): void {
  let at = from
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i)
    if (unit < 0x80) {
      bytes[at++] = unit
    } else {
      const point = pointAt(text, i)
      if (point > 0xffff) i++
      at = encodePoint(point, bytes, at)
    }
  }
}

function encodePoint(point: number, bytes: Uint8Array, from: number): number {
  let at = from
  if (point < 0x800) {
    bytes[at++] = 0xc0 | (point >> 6)
  } else if (point < 0x10000) {
    bytes[at++] = 0xe0 | (point >> 12)
    bytes[at++] = 0x80 | ((point >> 6) & 0x3f)
  } else {
    bytes[at++] = 0xf0 | (point >> 18)
    bytes[at++] = 0x80 | ((point >> 12) & 0x3f)
    bytes[at++] = 0x80 | ((point >> 6) & 0x3f)
  }
  bytes[at++] = 0x80 | (point & 0x3f)
  return at
}

function pointAt(text: string, index: number): number {
  const point = text.codePointAt(index) ?? REPLACEMENT
  return point >= 0xd800 && point <= 0xdfff ? REPLACEMENT : point
}
