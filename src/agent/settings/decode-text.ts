// Decodes files and standard input: UTF-8, or UTF-16 with its byte order mark, as editors and
// PowerShell on Windows write it. Refuses anything else and names the line, since a wrong guess at
// the encoding could change a name or a key unnoticed.

import { isUtf8 } from 'node:buffer'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'

/** Decodes text without its byte order mark. Throws an `Error` that names the line, but no text. */
export function decodeText(bytes: Uint8Array): string {
  const text = legacyHookDecode(bytes)
  // The decoder writes U+FFFD for bytes that it cannot read. Valid UTF-8 may contain that character.
  const at = text.search(isUtf8(bytes) ? /\0/ : /[\0\ufffd]/)
  if (at < 0) return text
  const problem =
    text[at] === '\0'
      ? 'has a NUL character, which is typical of UTF-16 without a byte order mark'
      : 'is not UTF-8, nor UTF-16 with a byte order mark, and may be Latin-1 or Windows-1252'
  const line = text.slice(0, at).split('\n').length
  throw new Error(`line ${line} ${problem}; save the file as UTF-8`)
}
