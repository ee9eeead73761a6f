// A count as a member keeps it, and as it travels to another member. A count that has travelled lists
// the share that each member added to it, as a CRDT counter does. So merging it twice changes nothing.
// The versions of the shares also tell which of two rows is the later one.

import type { Millis } from '../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import type { Placed } from '../hand-over/placement.ts'

/** The hits that were added while the count was on one member. A reset adds a negative number. */
type Share = readonly [id: string, version: number, hits: number]

export interface CountRow extends Placed {
  /** The sum of the shares, and of the hits here since the count was last sent. */
  hits: number
  /** The end of the window. */
  untilMs: Millis
  /** `set`: the end was set or extended, as for a block. `deleted`: the row is a tombstone for its shares. */
  state: 'counting' | 'set' | 'deleted'
  shares: readonly Share[] | undefined
  /** The id of the share of this member. */
  ownId: string | undefined
  /** This member has changed the count since it was last sent. */
  isChanged: boolean
  /** The limit of the last hit; 0 or undefined if its limiter did not tell it. */
  limit: number | undefined
  /** The process whose copy this is, as long as nothing else has changed it. */
  source: string | undefined
  /** The epoch of kept-counts.ts in which no other member was ahead of this row; 0 for a copy. */
  currentIn: number
}

/** What a merge has found: both rows are equal now, or only the other lacks something, or each lacked something. */
export type Merged = 'equal' | 'ahead' | 'both'

/** Beyond this number, the hits of the oldest share become part of the newest. */
const SHARES_MAX = 32

export function emptyRow(): CountRow {
  return {
    hits: 0,
    untilMs: 0,
    state: 'deleted',
    shares: undefined,
    ownId: undefined,
    isChanged: false,
    limit: undefined,
    source: undefined,
    currentIn: 0,
    placed: undefined,
  }
}

/** Brings the share of this member up to date. */
export function updateShare(row: CountRow, newId: () => string): void {
  const { isChanged, hits, shares = [] } = row
  if (isChanged || shares.length > SHARES_MAX || sumOf(shares) !== hits) {
    row.isChanged = false
    row.ownId ??= newId()
    const { ownId } = row
    const [, version = 0] = shares.find(([id]) => id === ownId) ?? []
    const others = shares.filter(([id]) => id !== ownId).slice(1 - SHARES_MAX)
    row.shares = [...others, [ownId, version + 1, hits - sumOf(others)]]
  }
}

/** The row as JSON. It has only the hits of its shares. */
export function writeRow(key: string, row: CountRow, now: Millis): object {
  const { limit, shares, state } = row
  return { key, leftMs: leftMsOf(row, now), state, limit, shares }
}

/** Throws if the value is not a row. */
export function readRow(value: unknown, now: Millis): readonly [key: string, row: CountRow] {
  const { key, leftMs, state, limit, shares } = fieldsOf(value)
  const row = emptyRow()
  row.shares = listOf(shares, SHARES_MAX).map((share) => {
    const [id, version, hits] = listOf(share, 3)
    return [textOf(id), numberOf(version), numberOf(hits)]
  })
  row.hits = sumOf(row.shares)
  row.untilMs = leftMs === -1 ? Number.POSITIVE_INFINITY : now + numberOf(leftMs)
  row.state = state === 'set' || state === 'deleted' ? state : 'counting'
  row.limit = limit === undefined ? undefined : numberOf(limit)
  return [textOf(key), row]
}

/** Adds to a row what it lacks of another one. */
export function mergeRow(row: CountRow, other: CountRow): Merged {
  const [own, others] = [withoutFolded(row, other), withoutFolded(other, row)]
  const news = missingIn(own, others)
  const isAhead = row.isChanged || missingIn(others, own).length > 0
  if (news.length === 0) return isAhead ? 'ahead' : 'equal'
  if (!isAhead) return replaceRow(row, other)
  const unsent = row.hits - sumOf(row.shares ?? [])
  row.shares = [...new Map([...own, ...news].map((share) => [share[0], share])).values()]
  // Two members may have reset the same hits.
  const least = Math.min(0, row.hits) + Math.min(0, other.hits)
  row.hits = Math.max(least, unsent + sumOf(row.shares))
  if (takesWindow(row, other)) Object.assign(row, { untilMs: other.untilMs, state: other.state })
  return 'both'
}

export function replaceRow(row: CountRow, other: CountRow): Merged {
  const { hits, untilMs, state, limit, shares } = other
  Object.assign(row, { hits, untilMs, state, limit, shares, ownId: undefined })
  return 'equal'
}

/** Whether another member has counted in this row. */
export function hasTravelled({ shares, ownId }: CountRow): boolean {
  return shares?.some(([id]) => id !== ownId) === true
}

function missingIn(known: readonly Share[], shares: readonly Share[]): readonly Share[] {
  return shares.filter(([id, version]) => !known.some((one) => one[0] === id && one[1] >= version))
}

/** Leaves out the oldest shares of a row, if a full one has made them part of a newer share. */
function withoutFolded({ shares = [] }: CountRow, { shares: full = [] }: CountRow) {
  if (full.length < SHARES_MAX) return shares
  const firstCommon = shares.findIndex(([id]) => full.some((one) => one[0] === id))
  return shares.slice(Math.max(0, firstCommon))
}

/** The window that began first holds, unless an end was set. */
function takesWindow(row: CountRow, other: CountRow): boolean {
  if (other.state === 'deleted') return row.hits === 0
  if (row.state !== other.state) return row.state !== 'set'
  return row.state === 'set' ? other.untilMs > row.untilMs : other.untilMs < row.untilMs
}

/** -1 for a window without an end. */
export function leftMsOf({ untilMs }: Pick<CountRow, 'untilMs'>, now: Millis): Millis {
  return untilMs === Number.POSITIVE_INFINITY ? -1 : Math.max(0, Math.ceil(untilMs - now))
}

function sumOf(shares: readonly Share[]): number {
  return shares.reduce((sum, [, , hits]) => sum + hits, 0)
}
