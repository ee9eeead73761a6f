// The encryption keys of an agent: from `HEARSAY_KEY`, else the key file. A source without a key is an error.
// No message shows a key.

import { isThere } from '../../node/folders.ts'
import { readKeyText } from '../../node/key-text.ts'
import { CommandError, type Environment, exits, reasonOf } from '../contract.ts'
import { visible } from '../terminal/text.ts'
import { parseJson } from './json-text.ts'
import { readSecretFile } from './secret-file.ts'
import { isBlank } from './values.ts'

const GOOD_ONE = 'hearsay keygen prints a good one'

export interface KeySource {
  readonly env: Environment
  readonly platform: NodeJS.Platform
}

/** The keys of an agent, and their source as people know it. */
export interface Keyring {
  /** Base64 with padding. */
  readonly keys: readonly string[]
  readonly from: string | undefined
}

/** Returns the keys to use; `file` is the key file, if one is set. Throws exit 2. */
export function findKeys({ env, platform }: KeySource, file: string | undefined): Keyring {
  const variable = env.HEARSAY_KEY
  if (variable !== undefined && !isBlank(variable)) {
    return { keys: typedKeys('HEARSAY_KEY', variable), from: 'HEARSAY_KEY' }
  }
  if (file !== undefined) return { keys: readKeys(file, platform), from: file }
  const empty = ['HEARSAY_KEY', 'HEARSAY_KEYRING_FILE'].find((name) => isBlank(env[name] ?? 'none'))
  if (empty === undefined) return { keys: [], from: undefined }
  const message = `${empty} is set and empty`
  throw new CommandError(exits.usage, message, `give it a value, or unset it; ${GOOD_ONE}`)
}

/** Reads the keys of a secret file, at least one, as base64 with padding. Throws exit 2. */
export function readKeys(file: string, platform: NodeJS.Platform): readonly string[] {
  if (readKeyText(file).ok && !isThere(file)) {
    const message =
      'the key file does not exist; its name is not shown, because it may be a key itself'
    throw new CommandError(exits.usage, message, 'write the key into a file and give its path')
  }
  return keysIn(visible(file), readSecretFile(file, platform))
}

/** Refuses the path of a file as a key: it can look like base64, but is easy to guess. */
function typedKeys(source: string, text: string): readonly string[] {
  if (!text.includes('/') || !isThere(text.trim())) return keysIn(source, text)
  const message = `${source} is the path of a file, not a key`
  throw new CommandError(exits.usage, message, 'give it as --keyring-file or HEARSAY_KEYRING_FILE')
}

/** Parses keys: on lines, between commas or white space, or in a JSON list. Throws exit 2. */
export function keysIn(source: string, text: string): readonly string[] {
  if (isBlank(text)) throw noKey(source)
  const parts = /^[ \t]*[[{]/m.test(text) ? inJson(source, text) : separated(text)
  if (parts.length === 0) throw noKey(source)
  return parts.map(({ text: part, line }, index) => {
    const reading = readKeyText(part)
    if (reading.ok) return Buffer.from(reading.key).toString('base64')
    const which = line ?? (parts.length === 1 ? undefined : `key ${index + 1} of ${parts.length}`)
    const where = which === undefined ? source : `${source}, ${which}`
    throw new CommandError(exits.usage, `${where}: ${reading.problem}`, GOOD_ONE)
  })
}

function noKey(source: string): CommandError {
  return new CommandError(exits.usage, `${source} holds no key`, GOOD_ONE)
}

interface Part {
  readonly text: string
  /** The line of the text, if there are several. */
  readonly line?: string
}

/** Parses a JSON list, as Serf stores keys, or the output of `hearsay keygen -o json`. */
function inJson(source: string, text: string): readonly Part[] {
  try {
    const { value } = parseJson(text)
    const keys = Array.isArray(value) ? value : [Object(value).key]
    if (keys.every((key) => typeof key === 'string')) return keys.map((key) => ({ text: key }))
  } catch (error) {
    throw new CommandError(exits.usage, `${source}: ${reasonOf(error)}`, GOOD_ONE)
  }
  throw new CommandError(
    exits.usage,
    `${source} must have one base64 key per line, or a JSON list of them`,
  )
}

function separated(text: string): readonly Part[] {
  const lines = text.split(/\r\n|\r|\n/)
  return lines.flatMap((whole, index) => {
    const line = withoutComment(whole)
    if (isBlank(line)) return []
    const where = lines.length === 1 ? {} : { line: `line ${index + 1}` }
    return partsOf(line).map((part) => ({ text: part, ...where }))
  })
}

/** Removes comments. A `#` is never part of a key, but a key may begin with two slashes. */
function withoutComment(line: string): string {
  return line.replace(/#.*$/, '').replace(/^\s*(?:\/\/|;)\s.*$/, '')
}

/** Splits a line at commas. A last comma is ignored; any other empty part is a missing key. */
function partsOf(line: string): readonly string[] {
  const parts = line.replace(/[,;]\s*$/, '').split(',')
  return parts.flatMap((part) => {
    const words = part.trim().split(/\s+/)
    // White space separates keys, unless one key was pasted with white space inside.
    return words.every((word) => readKeyText(word).ok) ? words : [part]
  })
}
