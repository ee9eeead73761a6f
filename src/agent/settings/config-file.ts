// The configuration file: JSON with the names of the options as keys, and durations as texts.
// Comments, and a comma after the last entry, are allowed. All wrong keys and values are reported
// at once, each with its line and the nearest valid name.

import { nearest } from '../../host/base/suggest.ts'
import { CommandError, codeOf, exits, reasonOf } from '../contract.ts'
import { visible } from '../terminal/text.ts'
import { readSmallFile } from './bounded-file.ts'
import type { Mistakes } from './config-errors.ts'
import { type ParsedJson, parseJson } from './json-text.ts'
import { optionRows } from './rows.ts'
import { type OptionValue, readJson } from './values.ts'

/** The largest configuration file. */
export const CONFIG_BYTES_MAX = 1_048_576
/** A file with more unknown options is that of another program. */
const UNKNOWN_MAX = 20
const EXAMPLE =
  'the file must be JSON, such as { "label": "shop" }; YAML and TOML are not supported'

/** Returns the values by key, and adds the problems to `mistakes`. */
export function readConfigFile(path: string, mistakes: Mistakes): ReadonlyMap<string, OptionValue> {
  const parsed = mistakes.attempt(() => parseFile(path))
  if (parsed === undefined) return new Map()
  const { values, problemByKey } = checkEntries(parsed.value)
  for (const [key, problem] of problemByKey) {
    const line = parsed.lineByKey.get(key) ?? 1
    mistakes.add(`${visible(path)}, line ${line}: ${problem}`)
  }
  return values
}

/** Checks the parsed file. Returns its values, and each problem as a sentence. */
export function checkConfig(parsed: Readonly<Record<string, unknown>>): {
  readonly values: ReadonlyMap<string, OptionValue>
  readonly problems: readonly string[]
} {
  const { values, problemByKey } = checkEntries(parsed)
  return { values, problems: [...problemByKey.values()] }
}

function checkEntries(parsed: object) {
  const values = new Map<string, OptionValue>()
  const problemByKey = new Map<string, string>()
  const rowByKey = new Map(optionRows.map((row) => [row.key, row]))
  const strays = Object.keys(parsed).filter((key) => !rowByKey.has(key) && key !== '$schema')
  const [stray = ''] = strays
  if (strays.length > UNKNOWN_MAX) {
    const problem = `${strays.length} unknown options, the first is ${visible(stray)}; give a configuration file of hearsay`
    return { values, problemByKey: new Map([[stray, problem]]) }
  }
  for (const [key, raw] of Object.entries(parsed)) {
    const row = rowByKey.get(key)
    if (key === '$schema') continue
    if (row === undefined) problemByKey.set(key, unknownKey(key, [...rowByKey.keys()]))
    else {
      const reading = readJson(row, raw)
      if (reading.ok) values.set(key, reading.value)
      else problemByKey.set(key, `${key}: ${visible(reading.problem)}`)
    }
  }
  return { values, problemByKey }
}

function unknownKey(key: string, known: readonly string[]): string {
  if (key === 'key' || key === 'keyring') {
    return `${key}: keys do not belong in this file; set keyringFile to a file of mode 0600`
  }
  const near = nearest(key.replace(/Ms$/, ''), known)
  return `${visible(key)}: unknown option${near === undefined ? '' : `; did you mean ${near}?`}`
}

function parseFile(path: string): ParsedJson & { readonly value: object } {
  const { value, ...rest } = parseText(path, readText(path))
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    return { value, ...rest }
  }
  throw new CommandError(exits.usage, `${visible(path)}: an object { … } expected`, EXAMPLE)
}

function readText(path: string): string {
  if (path === '') {
    const next = 'give the path of a file, or unset HEARSAY_CONFIG'
    throw new CommandError(exits.usage, 'the name of the configuration file is empty', next)
  }
  try {
    const text = readSmallFile(path, CONFIG_BYTES_MAX)
    if (text !== undefined) return text
  } catch (error) {
    const message = `cannot read ${visible(path)}: ${reasonOf(error)}`
    // Only errors of the system have a code. One of the encoding names its own next step.
    const next = codeOf(error) === '' ? undefined : 'check the path in --config or HEARSAY_CONFIG'
    throw new CommandError(exits.usage, message, next, error)
  }
  const message = `${visible(path)} is larger than 1 MiB, the limit for a configuration file`
  throw new CommandError(exits.usage, message, 'check that it is the right file')
}

function parseText(path: string, text: string): ParsedJson {
  try {
    return parseJson(text)
  } catch (error) {
    // Leave out the cause, which would only add the parser's position.
    throw new CommandError(exits.usage, `${visible(path)}, ${reasonOf(error)}`, EXAMPLE)
  }
}
