// Checks the names of channels, topics and requests, and gives them a form that fits the wire.

import { configError, show } from '../arguments.ts'
import { sha256 } from './sha256.ts'

export const NAME_BYTES_MAX = 255
/** So much of a hashed name stays readable in metrics and logs. */
const READABLE_LENGTH = 40
const encoder = new TextEncoder()

/** Throws `HEARSAY_CONFIG` for anything but a string with content. */
export function checkMessageName(what: string, name: unknown): void {
  if (typeof name === 'string' && name !== '') return
  throw configError(`${what}: a string that is not empty expected, got ${show(name)}`)
}

/**
 * The name itself, or its start and its hash if it is too long or not valid Unicode. Users of an
 * application may choose names, so the hash must resist deliberate collisions.
 */
export function wireName(name: string): string {
  checkMessageName('name', name)
  const fits = name.length * 3 <= NAME_BYTES_MAX || encoder.encode(name).length <= NAME_BYTES_MAX
  if (fits && !/\p{Cs}/u.test(name)) return name
  const start = name.slice(0, READABLE_LENGTH).replace(/\p{Cs}/gu, '')
  // JSON keeps halves of surrogate pairs apart, which UTF-8 alone would not.
  return `${start}#${sha256(encoder.encode(JSON.stringify(name)))}`
}
