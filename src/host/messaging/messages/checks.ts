// Checks the names of channels, topics and requests, and gives them a form that fits the wire.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import { MESSAGE_NAME_BYTES_MAX } from '../../../core/base/limits.ts'
import type { RequestTarget } from '../../api/messages-api.ts'
import {
  checkFilter,
  checkName,
  checkText,
  configError,
  isObject,
  show,
} from '../../base/arguments.ts'

/** So much of a hashed name stays readable in metrics and logs. */
const READABLE_LENGTH = 40
const encoder = new TextEncoder()

/** Throws `HEARSAY_CONFIG` for anything but a string with content. */
function checkMessageName(what: string, name: unknown): void {
  if (typeof name === 'string' && name !== '') return checkText(what, name)
  throw configError(`${what}: a string that is not empty expected, got ${show(name)}`)
}

/**
 * The name itself, or its start and its hash if it is too long or not valid Unicode. Users of an
 * application may choose names, so the hash must resist deliberate collisions.
 */
export function wireName(name: string): string {
  checkMessageName('name', name)
  const fits =
    name.length * 3 <= MESSAGE_NAME_BYTES_MAX ||
    encoder.encode(name).length <= MESSAGE_NAME_BYTES_MAX
  if (fits && !/\p{Cs}/u.test(name)) return name
  const start = name.slice(0, READABLE_LENGTH).replace(/\p{Cs}/gu, '')
  // JSON keeps halves of surrogate pairs apart, which UTF-8 alone would not.
  return `${start}#${bytesToHex(sha256(encoder.encode(JSON.stringify(name))))}`
}

const isNoFieldOfTarget = (field: string) => field !== 'key' && field !== 'tags'

/** Checks and copies the first argument of `request`. A missing key must not mean any member by mistake. */
export function readTarget(to: string | RequestTarget): string | RequestTarget {
  if (!isObject(to)) {
    checkName('to', to)
    return to
  }
  const unknown = Object.keys(to).find(isNoFieldOfTarget)
  if (unknown !== undefined || 'then' in to) {
    const got = unknown === undefined ? 'a promise' : `an object with ${unknown}`
    throw configError(`to: the name of a member or { key, tags } expected, got ${got}`)
  }
  const { key, tags } = to
  if ('key' in to) checkText('to.key', key)
  if (tags !== undefined) checkFilter({ tags })
  return key === undefined ? { tags } : { key, tags }
}
