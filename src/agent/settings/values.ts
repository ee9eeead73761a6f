// Reads the value of an option from each source: text of a flag or variable, or JSON of the
// configuration file. Problems are returned as sentences; nothing throws. Quotes and line ends that
// a shell, an env file or a manifest left around a text are removed if no value can have them, and
// refused if one could.

import * as v from 'valibot'
import { excerpt } from '../../core/base/passwords.ts'
import { LIST_ITEMS_MAX } from '../../core/contract/config.ts'
import { durationMs, durationText } from '../terminal/time.ts'
import type { OptionRow } from './rows.ts'

export type OptionValue =
  string | number | boolean | readonly string[] | Readonly<Record<string, string>>

export type Reading =
  | { readonly ok: true; readonly value: OptionValue }
  | { readonly ok: false; readonly problem: string }

/** Describes the valid values, for error messages and documentation. */
export function expectation({ type }: OptionRow): string {
  switch (type.kind) {
    case 'text':
    case 'free':
      return 'a string'
    case 'choice':
      return `one of ${type.choices.join(', ')}`
    case 'list':
      return 'a list of strings'
    case 'pairs':
      return 'key=value pairs'
    case 'duration':
      return 'a duration such as 500ms, 5s or 2m'
    case 'number':
      return `a whole number from ${type.min} to ${type.max}`
    case 'flag':
      return 'true or false'
  }
}

/** Returns the schema of a value in the configuration file. */
export function schemaOf(row: OptionRow): v.GenericSchema<unknown, OptionValue> {
  const wrong = `${expectation(row)} expected`
  const { type } = row
  switch (type.kind) {
    case 'text':
    case 'free':
      return v.pipe(v.string(wrong), v.minLength(1, wrong), v.maxLength(4096, wrong))
    case 'choice':
      return v.picklist(type.choices, wrong)
    case 'list':
      return v.pipe(
        v.array(v.string(wrong), wrong),
        v.minLength(
          row.guards ? 1 : 0,
          'at least one expected, because an empty list would accept all members',
        ),
        v.maxLength(LIST_ITEMS_MAX, `at most ${LIST_ITEMS_MAX} expected`),
      )
    case 'pairs':
      return v.record(v.string(), v.string(wrong), wrong)
    case 'duration':
      return durationSchema(type.min, type.max, wrong)
    case 'number':
      return v.pipe(
        v.number(wrong),
        v.integer(wrong),
        v.minValue(type.min, wrong),
        v.maxValue(type.max, wrong),
      )
    case 'flag':
      return v.boolean(wrong)
  }
}

/** Reads a value of the configuration file. */
export function readJson(row: OptionRow, raw: unknown): Reading {
  const result = v.safeParse(schemaOf(row), raw)
  if (result.success) return { ok: true, value: result.output }
  return { ok: false, problem: `${result.issues[0].message}, got ${show(raw)}` }
}

/** Reads the texts given by a flag (one or more) or by a variable (one). */
export function readText(row: OptionRow, texts: readonly string[]): Reading {
  const last = texts[texts.length - 1] ?? ''
  const word = bare(last)
  // Node puts this character in place of bytes that are not UTF-8.
  if (texts.some((text) => text.includes('\ufffd'))) return refused('UTF-8 text', last)
  switch (row.type.kind) {
    case 'list':
      return readList(row, texts)
    case 'pairs':
      return readPairs(row, texts)
    case 'number':
      return readJson(row, /^-?\d+$/.test(word) ? Number(word) : word)
    case 'flag':
      return readJson(row, FLAG_WORDS.get(word.toLowerCase()) ?? word)
    case 'choice':
      return readJson(row, word.toLowerCase())
    case 'free':
      return ENCLOSED.test(last) ? refused(NOT_ENCLOSED, last, IN_FILE) : readJson(row, last)
    default:
      return readJson(row, word)
  }
}

const ENCLOSED = /^[\s"'“”‘’]|[\s"'“”‘’]$/
const NOT_ENCLOSED = 'a string without quotes or white space around it'
const IN_FILE = '; if they are part of the value, put it into the configuration file'

/** Removes white space and quotes around a text; `"a" "b"` keeps them. */
function bare(text: string): string {
  const trimmed = text.trim()
  const inner = /^"([^"]*)"$|^'([^']*)'$/.exec(trimmed)
  return inner === null ? trimmed : bare(inner[1] ?? inner[2] ?? '')
}

/** True if only white space and quotes are left, as from a variable that was not set. */
export function isBlank(text: string): boolean {
  return bare(text) === ''
}

const FLAG_WORDS = new Map([
  ['true', true],
  ['on', true],
  ['yes', true],
  ['1', true],
  ['false', false],
  ['off', false],
  ['no', false],
  ['0', false],
])

function readList(row: OptionRow, texts: readonly string[]): Reading {
  const whole = texts.length === 1 ? jsonOf(texts[0] ?? '') : undefined
  return readJson(row, Array.isArray(whole) ? whole : texts.flatMap(partsOf))
}

/** Splits a text at commas and line ends. */
function partsOf(text: string): readonly string[] {
  const parts = bare(text).split(/[,\n]/)
  return parts.flatMap((part) => (isBlank(part) ? [] : [bare(part)]))
}

function readPairs(row: OptionRow, texts: readonly string[]): Reading {
  const whole = texts.length === 1 ? jsonOf(texts[0] ?? '') : undefined
  if (isObject(whole)) return readJson(row, whole)
  const pairs = new Map<string, string>()
  for (const part of texts.flatMap(partsOf)) {
    const at = part.indexOf('=')
    const value = part.slice(at + 1).trim()
    if (at < 1) return refused(expectation(row), part)
    if (/^["'“‘]/.test(value)) return refused(`${expectation(row)} without quotes`, part, IN_FILE)
    pairs.set(bare(part.slice(0, at)), value)
  }
  return { ok: true, value: Object.fromEntries(pairs) }
}

/** Parses a list or an object in JSON, as in the configuration file; else undefined. */
function jsonOf(text: string): unknown {
  if (!/^\s*['"]?[[{]/.test(text)) return undefined
  try {
    return JSON.parse(bare(text))
  } catch {
    // For example `[::1]:7946`.
    return undefined
  }
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function durationSchema(min: number, max: number, wrong: string) {
  const outside = `a duration from ${durationText(min)} to ${durationText(max)} expected`
  return v.pipe(
    v.string(wrong),
    v.transform((text) => durationMs(text) ?? Number.NaN),
    v.number(wrong),
    v.minValue(min, outside),
    v.maxValue(max, outside),
  )
}

function refused(expected: string, given: string, next = ''): Reading {
  return { ok: false, problem: `${expected} expected, got ${show(given)}${next}` }
}

function show(raw: unknown): string {
  if (Array.isArray(raw) && raw.length > LIST_ITEMS_MAX) return String(raw.length)
  return excerpt(JSON.stringify(raw) ?? String(raw))
}
