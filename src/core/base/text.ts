// Converts between text and UTF-8. `TextDecoder` decodes. The encoder is our own, because it writes the
// short names in each packet several times faster than `TextEncoder`.

/** Node.js and browsers both have it, but the types of ES2026 do not. */
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { readonly fatal: boolean; readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string }

// `ignoreBOM` keeps a leading U+FEFF, which is part of a name or key.
const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const lossyDecoder = new TextDecoder('utf-8', { fatal: false, ignoreBOM: true })

const REPLACEMENT = 0xfffd

/** The text in bytes `from` … `to`−1, or undefined if they are not valid UTF-8. */
export function decodeUtf8(
  bytes: Uint8Array,
  from = 0,
  to: number = bytes.length,
): string | undefined {
  try {
    return strictDecoder.decode(bytes.subarray(from, to))
  } catch {
    return undefined
  }
}

/** The text in bytes `from` … `to`−1, with U+FFFD for what is not valid UTF-8. */
export function decodeUtf8Lossy(bytes: Uint8Array, from = 0, to: number = bytes.length): string {
  return lossyDecoder.decode(bytes.subarray(from, to))
}

/** Whether bytes `from` … `to`−1 are valid UTF-8. */
export function isUtf8(bytes: Uint8Array, from: number, to: number): boolean {
  return decodeUtf8(bytes, from, to) !== undefined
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
