// Schemas of the JSON for replicated state. A value is bytes: JSON has them as base64, and also as
// text if they are UTF-8.

import * as v from 'valibot'
import { KEY_TTL_MS_MAX } from '../../core/base/limits.ts'
import {
  type FigureName,
  figureRows,
  type stateFigures,
} from '../../core/contract/state-figures.ts'
import { apiVersion, WAIT_MS_MAX } from '../contract.ts'
import { WAIT_ABOUT } from './shapes.ts'

const text = v.string()
const count = v.pipe(v.number(), v.integer())
export const timeText = v.pipe(v.string(), v.description('time'))
const version = v.literal(apiVersion)

/** Largest number of keys in one answer. */
export const LIST_MAX = 100_000
/** Default number of keys in one answer. */
export const LIST_LENGTH = 10_000

/** The fields of a value, in every answer that has one. */
export const fields = {
  sizeBytes: count,
  /** Null if the bytes are no UTF-8. */
  text: v.nullable(text),
  valueBase64: text,
}

/** The acknowledgements of a write at the time of the answer. */
export const acknowledged = {
  /** Members known to hold it, this one included. */
  acked: count,
  needed: count,
}

/** The common part of all answers with a value. */
export const valueFields = v.object(fields)

/** A key of a member, with its value. */
export const stateKey = v.object({
  apiVersion: version,
  kind: v.literal('StateKey'),
  node: text,
  key: text,
  version: count,
  ...fields,
  expires: v.nullable(timeText),
})
export type StateKeyJson = v.InferOutput<typeof stateKey>

/** A key in a list, with only the beginning of its value. */
const listedKey = v.object({
  node: text,
  key: text,
  version: count,
  sizeBytes: count,
  /** The first characters; null if the bytes are no UTF-8. */
  preview: v.nullable(text),
  expires: v.nullable(timeText),
})
export type ListedKey = v.InferOutput<typeof listedKey>

export const stateKeyList = v.object({
  apiVersion: version,
  kind: v.literal('StateKeyList'),
  at: timeText,
  seenBy: text,
  keys: v.array(listedKey),
  /** Number of further keys beyond the limit. */
  more: count,
})
export type StateKeyListJson = v.InferOutput<typeof stateKeyList>

export const stateWritten = v.object({
  apiVersion: version,
  kind: v.literal('StateWritten'),
  node: text,
  key: text,
  version: count,
  sizeBytes: count,
  expires: v.nullable(timeText),
  ...acknowledged,
})

export const stateDeleted = v.object({
  apiVersion: version,
  kind: v.literal('StateDeleted'),
  node: text,
  key: text,
  ...acknowledged,
})

export const laggardList = v.object({
  apiVersion: version,
  kind: v.literal('LaggardList'),
  at: timeText,
  seenBy: text,
  laggards: v.array(v.object({ name: text, writes: count })),
  /** Number of further members beyond the limit. */
  more: count,
})
export type LaggardListJson = v.InferOutput<typeof laggardList>

const shapeByUnit = {
  count,
  bytes: count,
  ms: v.number(),
  names: v.array(text),
  feed: v.nullable(v.object({ generation: v.number(), version: count, gcFloor: count })),
} as const

type FigureShapes = {
  readonly [Name in FigureName]: (typeof shapeByUnit)[(typeof stateFigures)[Name]['unit']]
}

const figureShapes = Object.fromEntries(
  figureRows.map(([name, { unit }]) => [name, shapeByUnit[unit]]),
) as FigureShapes

export const stateStats = v.object({
  apiVersion: version,
  kind: v.literal('StateStats'),
  name: text,
  ...figureShapes,
})
export type StateStatsJson = v.InferOutput<typeof stateStats>

// ---- queries ----------------------------------------------------------------------

const digits = (max: number, about: string, min = 1) => {
  const expected = `a whole number from ${min} to ${max} expected`
  return v.pipe(
    v.string(),
    v.description(about),
    v.regex(/^\d{1,12}$/, expected),
    v.transform(Number),
    v.minValue(min, expected),
    v.maxValue(max, expected),
  )
}

const prefix = v.optional(v.pipe(v.string(), v.description('only keys with this prefix')))

const members = <Word extends string>(about: string, ...words: Word[]) =>
  v.optional(
    v.pipe(
      v.string(),
      v.description(about),
      v.check(
        (text) => words.some((word) => word === text) || /^[1-9]\d{0,4}$/.test(text),
        `${words.join(', ')}, or a number from 1 to 99999, expected`,
      ),
      v.transform((text) => words.find((word) => word === text) ?? Number(text)),
    ),
  )

const sync = {
  sync: members(
    'first fetches what this number of other members hold, or a `majority`',
    'majority',
  ),
  timeoutMs: v.optional(digits(WAIT_MS_MAX, WAIT_ABOUT)),
}

/** How long the agent waits for the answers of all members. */
export const answersWithin = v.optional(
  digits(WAIT_MS_MAX, 'longest wait for the members in milliseconds, 1 to 60000; 2000 by default'),
)

export const syncQuery = v.object(sync)

/** Chooses a part of a list. */
const windowOf = (length: number) => ({
  limit: v.optional(
    digits(LIST_MAX, `maximum number of items, 1 to ${LIST_MAX}; ${length} by default`),
  ),
  offset: v.optional(digits(LIST_MAX, 'skips this number of items', 0)),
})

const window = windowOf(LIST_LENGTH)

export const windowQuery = v.object(window)

export const elementsQuery = v.object({ ...sync, ...windowOf(LIST_MAX) })

export const listQuery = v.object({ prefix, ...sync, ...window })

export const namesQuery = v.object({
  prefix: v.optional(v.pipe(v.string(), v.description('only names with this prefix'))),
  ...window,
})

const acks = {
  acks: members(
    'waits until this number of members hold the write, the agent included, or a `majority`, or `all` living ones; default: a second member, if there is one',
    'all',
    'majority',
  ),
  timeoutMs: v.optional(digits(WAIT_MS_MAX, WAIT_ABOUT)),
}

export const acksQuery = v.object(acks)

const life = {
  ttlMs: v.optional(
    digits(KEY_TTL_MS_MAX, 'expires after this number of milliseconds, up to a year'),
  ),
}

export const writeQuery = v.object({ ...life, ...acks })

const replaces = (about: string) =>
  v.optional(
    v.pipe(
      v.string(),
      v.description(about),
      v.regex(/^([0-9a-f]{64}|none)$/, 'the `hash` of a key, or none, expected'),
    ),
  )

export const sharedDeleteQuery = v.object({
  replaces: replaces('deletes only if the value at this agent has this `hash`'),
  ...acks,
})

export const sharedWriteQuery = v.object({
  ...life,
  lease: v.optional(
    v.pipe(
      v.picklist(['true', 'false'], 'true or false expected'),
      v.transform((text) => text === 'true'),
      v.description('with `true` readers see the key only while the agent is alive'),
    ),
  ),
  check: v.optional(
    v.pipe(
      v.picklist(['true', 'false', 'required'], 'true, false or required expected'),
      v.description(
        'with `true` the agent refuses a value that the map of the application cannot read, here or at other members; with `required` also if none of those that it asks has opened the map',
      ),
    ),
  ),
  replaces: replaces(
    'an edit: writes only if the value at this agent has this `hash`, or with `none` if there is no value. The key keeps its expiry and lease unless you give them',
  ),
  ...acks,
})

export const watchQuery = v.object({
  map: v.optional(
    v.pipe(v.string(), v.description('changes of this shared map instead of own keys')),
  ),
  node: v.optional(
    v.pipe(v.string(), v.description('only own keys of this member; not with `map`')),
  ),
  prefix,
  initial: v.optional(
    v.pipe(
      v.picklist(['true', 'false'], 'true or false expected'),
      v.description('with `true` the stream begins with the existing keys'),
    ),
  ),
  after: v.optional(
    v.pipe(v.string(), v.description('the last id, if you cannot send `Last-Event-ID`')),
  ),
})
