// Parses an encryption key as people paste it: base64 in either alphabet, with or without padding,
// in quotes, behind `KEY=`, with white space inside; or hexadecimal. No error message contains any
// part of the key.

/** A key, or the problem with its text. */
export type KeyReading =
  { readonly ok: true; readonly key: Uint8Array } | { readonly ok: false; readonly problem: string }

const KEY_BYTES: readonly number[] = [16, 24, 32]
/** White space, and characters of no width. */
const BLANKS = /[\s\u00ad\u200b-\u200f\u2060\ufeff]+/g
/** Finds `export KEY=` and `"key":`. The limit keeps it from matching a key that ends in `=`. */
const ASSIGNMENT = /^["']?[A-Za-z][\w.-]{0,40}["']?[=:](?=[^=])/
const LIST_ITEM = /^\s*-\s+/
const QUOTES = /^["'`“”‘’]+|["'`“”‘’]+$/g

/** Reads one key of 16, 24 or 32 bytes. */
export function readKeyText(text: string): KeyReading {
  const bare = bareKey(text)
  if (bare === '') return { ok: false, problem: 'it is empty' }
  const bytes = isHexKey(bare) ? Uint8Array.fromHex(bare) : bytesOfBase64(bare)
  if (bytes === undefined) return { ok: false, problem: 'it is not base64 text' }
  if (KEY_BYTES.includes(bytes.length)) return { ok: true, key: bytes }
  return { ok: false, problem: `a key has 16, 24 or 32 bytes, not ${bytes.length}` }
}

/** Removes everything around the key. */
function bareKey(text: string): string {
  const line = text
    .replace(LIST_ITEM, '')
    .replace(BLANKS, '')
    .replace(/[,;]+$/, '')
  return line.replace(ASSIGNMENT, '').replace(QUOTES, '')
}

/** Excludes 32 hexadecimal digits: all members read them as base64 of 24 bytes. */
export function isHexKey(text: string): boolean {
  return /^(?:[0-9A-Fa-f]{48}|[0-9A-Fa-f]{64})$/.test(text)
}

function bytesOfBase64(text: string): Uint8Array | undefined {
  const match = /^([A-Za-z0-9+/_-]+)={0,2}$/.exec(text)
  // A single character after the last group of four has only six bits, which is no byte.
  if (match?.[1] === undefined || match[1].length % 4 === 1) return undefined
  return Uint8Array.fromBase64(match[1].replaceAll('-', '+').replaceAll('_', '/'))
}
