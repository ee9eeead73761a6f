// Names for channels, topics and counts, made from any text.

import { createHash } from 'node:crypto'

/** The text itself, or its hash if it is long or has half of a surrogate pair. */
export function shortName(text: string, bytesMax = 200): string {
  if (Buffer.byteLength(text) <= bytesMax && !/\p{Cs}/u.test(text)) return text
  return createHash('sha256').update(text).digest('base64')
}
