// Decodes files and standard input: UTF-8, or UTF-16 with its byte-order mark, as editors and
// PowerShell on Windows write it. Refuses anything else and names the line, since a wrong guess at
// the encoding could change a name or a key unnoticed.

import { isUtf8 } from 'node:buffer'

const LINE_FEED = 10

/** Decodes text without its byte-order mark. Throws an `Error` that names the line, but no text. */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes
  if (first === 0xff && second === 0xfe) return decodeUtf16(bytes.subarray(2), 'little')
  if (first === 0xfe && second === 0xff) return decodeUtf16(bytes.subarray(2), 'big')
  if (!isUtf8(bytes)) throw lineError(firstBadLine(bytes), 'is not UTF-8')
  return refuseNul(
    Buffer.from(bytes)
      .toString('utf8')
      .replace(/^\ufeff/, ''),
  )
}

function decodeUtf16(bytes: Uint8Array, order: 'little' | 'big'): string {
  // Make a copy, since the bytes are swapped in place.
  const even = Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 2)))
  const text = (order === 'big' ? even.swap16() : even).toString('utf16le')
  const lone = /\p{Cs}/u.exec(text)?.index ?? (even.length < bytes.length ? text.length : undefined)
  if (lone !== undefined) throw lineError(lineAt(text, lone), 'is not UTF-16')
  return refuseNul(text)
}

/** Refuses NUL characters: they come from UTF-16 without a mark, or from mixed encodings. */
function refuseNul(text: string): string {
  const at = text.indexOf('\0')
  if (at >= 0) throw lineError(lineAt(text, at), 'has a NUL character, which is typical of UTF-16')
  return text
}

function lineError(line: number, what: string): Error {
  return new Error(`line ${line} ${what}; save the file as UTF-8`)
}

/** Finds the first line that is not UTF-8. No character contains the byte of a line feed. */
function firstBadLine(bytes: Uint8Array): number {
  let line = 1
  for (let from = 0; from < bytes.length; line++) {
    const end = bytes.indexOf(LINE_FEED, from)
    const to = end < 0 ? bytes.length : end
    if (!isUtf8(bytes.subarray(from, to))) break
    from = to + 1
  }
  return line
}

/** Returns the number of the line that contains a character, from 1. */
export function lineAt(text: string, index: number): number {
  return text.slice(0, index).split('\n').length
}
