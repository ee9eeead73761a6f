// A change of a count and its outcome, and the short form in which both travel.

import type { Millis } from '../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'

export const BATCH_CHANGES_MAX = 1000

export interface Change {
  /** A hash of the client's key. */
  readonly key: string
  /** `add` begins a window if there is none; `set` begins a new one; `delete` ends it; `get` reads. */
  readonly how: (typeof HOWS)[number]
  /** What to add, or the new count. Adding nothing reads too, but may overtake hits that have passed. */
  readonly hits: number
  /** The length of a new window. 0: without an end. */
  readonly windowMs: Millis
  /** The limit with which the caller compares the count; 0 if it does not tell. */
  readonly limit: number
  /** The count may fall below zero, and a window may begin with any count, also zero. */
  readonly isSigned?: boolean | undefined
  /** A count that has returned to zero begins a new window. */
  readonly restartsAtZero?: boolean | undefined
  readonly over?: OverLimit | undefined
  /** The hits are within the share of their sender, so they wait for no recall. */
  isCovered?: boolean
}

/** Begins the window anew when a count is over its limit. */
export interface OverLimit {
  readonly limit: number
  readonly windowMs: Millis
  /** At every hit over the limit, or at every one with twice the length. */
  readonly at: 'every' | 'doubled'
}

export interface Count {
  readonly hits: number
  /** Until the window ends. -1: it has no end. */
  readonly leftMs: Millis
}

/** Undefined if the owner has not applied the change. */
export type Outcome = Count | undefined

const HOWS = ['add', 'set', 'delete', 'get'] as const
/** These bits follow the two of `how`. */
const [SIGNED, RESTARTS, COVERED] = [4, 8, 16]

export function writeChange(change: Change): unknown {
  const { key, hits, windowMs, limit, over } = change
  const flags =
    HOWS.indexOf(change.how) |
    (change.isSigned ? SIGNED : 0) |
    (change.restartsAtZero ? RESTARTS : 0) |
    (change.isCovered ? COVERED : 0)
  return over ? [key, flags, hits, windowMs, limit, over] : [key, flags, hits, windowMs, limit]
}

/** Throws if the value is not a change. One invalid count would make each transfer with it invalid. */
export function readChange(value: unknown): Change {
  const [key, given, hits, windowMs, limit, over] = listOf(value, 6)
  const flags = numberOf(given)
  return {
    key: textOf(key),
    how: HOWS[flags & 3] ?? 'get',
    hits: numberOf(hits),
    windowMs: numberOf(windowMs),
    limit: numberOf(limit),
    isSigned: (flags & SIGNED) > 0,
    restartsAtZero: (flags & RESTARTS) > 0,
    over: over === undefined ? undefined : readOver(over),
    isCovered: (flags & COVERED) > 0,
  }
}

function readOver(value: unknown): OverLimit {
  const { limit, windowMs, at } = fieldsOf(value)
  return {
    limit: numberOf(limit),
    windowMs: numberOf(windowMs),
    at: at === 'doubled' ? at : 'every',
  }
}

export const writeOutcome = (count: Outcome) => (count ? [count.hits, count.leftMs] : 0)

export function readOutcome(value: unknown): Outcome {
  if (value === 0) return undefined
  const [hits, leftMs] = listOf(value, 2)
  return { hits: numberOf(hits), leftMs: numberOf(leftMs) }
}
