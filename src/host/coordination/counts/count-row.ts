// A count as a member keeps it, sends it and stores it. It is a CRDT counter: each member that has owned the count has a
// *tally* in it, with a version. So rows merge in any order, and merging one twice changes nothing.

import type { Millis } from '../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import type { Placement } from './placement.ts'

/** The hits that were added while the count was on one member. A reset adds a negative number. */
type Tally = readonly [id: string, version: number, hits: number]

export interface CountRow {
  /** The sum of the tallies, and of the hits here since the row was sealed. */
  hits: number
  /** The end of the window. */
  endMs: Millis
  /** The row stays until its longest window would have ended, so that no old copy brings that window back. */
  untilMs: Millis
  /** `set`: the end was set or extended, as for a block. `deleted`: the row is a tombstone for its tallies. */
  state: 'counting' | 'set' | 'deleted'
  /** The limit of the last hit; 0 if its limiter did not tell it. */
  limit: number
  tallies: readonly Tally[]
  /** The Unix time of the last change, for a count that is stored; else 0. */
  stamp: number
  /** The count has come near its limit, so many members have a copy. */
  isWide: boolean

  // The other fields do not travel.

  /** The id of the tally of this member. */
  ownId: string | undefined
  /** This member has changed the count since it was sealed. */
  isChanged: boolean
  /** The process whose copy this is, as long as nothing else has changed it. */
  source: string | undefined
  /** The epoch of arrivals.ts in which no other member was ahead of this row; 0 for a copy. */
  currentIn: number
  /** The placement whose members have this row. */
  placed: Placement | undefined
  /** The stamp with which the row was last offered to the storage. */
  savedStamp: number
  /** The flush that stores the spent limit; true when it has ended. */
  flush: Promise<unknown> | true | undefined
}

/** What a merge has found: both rows are equal now, or only the other lacks something, or each lacked something. */
export type Merged = 'equal' | 'ahead' | 'both'

/** Beyond this number, the hits of the oldest tally become part of the newest. */
const TALLIES_MAX = 32
/**
 * A row that the storage has merged can have more than `TALLIES_MAX` tallies, and folding them there would count hits twice.
 * The rest go into the field `older`, up to this number, since the start of 0.11.0 fails on a longer field `shares`.
 */
const OLDER_MAX = 1024
const NO_TALLIES: readonly Tally[] = []
/** A record needs an end, also that of a permanent block. */
const KEPT_MS_MAX = 100 * 365 * 86_400_000

export function emptyRow(): CountRow {
  return {
    hits: 0,
    endMs: 0,
    untilMs: 0,
    state: 'deleted',
    limit: 0,
    tallies: NO_TALLIES,
    stamp: 0,
    isWide: false,
    ownId: undefined,
    isChanged: false,
    source: undefined,
    currentIn: 0,
    placed: undefined,
    savedStamp: 0,
    flush: undefined,
  }
}

/** The fields that travel, in a new row. The row must be sealed. */
export function copyOf(row: CountRow): CountRow {
  const copy = emptyRow()
  replaceRow(copy, row)
  return copy
}

/** Brings the tally of this member up to date, before the row is sent or stored. */
export function seal(row: CountRow, newId: () => string, unixMs: number): void {
  const { hits, isChanged, tallies } = row
  if (!isChanged && tallies.length <= TALLIES_MAX && sumOf(tallies) === hits) return
  row.isChanged = false
  row.ownId ??= newId()
  const { ownId } = row
  const [, version = 0] = tallies.find(([id]) => id === ownId) ?? []
  const others = tallies.filter(([id]) => id !== ownId).slice(1 - TALLIES_MAX)
  row.tallies = [...others, [ownId, version + 1, hits - sumOf(others)]]
  if (row.stamp > 0) row.stamp = Math.max(row.stamp + 1, Math.floor(unixMs))
}

/** A sealed row as JSON. This is also the stored format, whose name for the tallies is `shares`. */
export function writeRow(key: string, row: CountRow, now: Millis) {
  const { limit, stamp, state, tallies } = row
  const keptMs = Math.ceil(Math.min(row.untilMs - now, KEPT_MS_MAX))
  const isWide = row.isWide || undefined
  const older = tallies.length > TALLIES_MAX ? tallies.slice(0, -TALLIES_MAX) : undefined
  return {
    key,
    leftMs: leftMsOf(row.endMs, now),
    keptMs,
    state,
    limit,
    stamp,
    isWide,
    shares: older ? tallies.slice(older.length) : tallies,
    older,
  }
}

/** Throws if the value is not a row. */
export function readRow(value: unknown, now: Millis): readonly [key: string, row: CountRow] {
  const {
    key,
    leftMs,
    keptMs,
    state,
    limit = 0,
    stamp,
    isWide,
    shares,
    older = [],
  } = fieldsOf(value)
  const row = emptyRow()
  row.tallies = listOf(older, OLDER_MAX)
    .concat(listOf(shares, TALLIES_MAX))
    .map((tally) => {
      const [id, version, hits] = listOf(tally, 3)
      return [textOf(id), numberOf(version), numberOf(hits)]
    })
  row.hits = sumOf(row.tallies)
  row.endMs = leftMs === -1 ? Number.POSITIVE_INFINITY : now + numberOf(leftMs)
  row.untilMs = Math.max(row.endMs, now + numberOf(keptMs))
  row.state = state === 'set' || state === 'deleted' ? state : 'counting'
  row.limit = numberOf(limit)
  row.stamp = numberOf(stamp)
  row.isWide = isWide === true
  return [textOf(key), row]
}

/** Adds to a sealed row what it lacks of another one. */
export function mergeRow(row: CountRow, other: CountRow): Merged {
  const [own, others] = [withoutFolded(row, other), withoutFolded(other, row)]
  const news = missingIn(own, others)
  const isAhead = missingIn(others, own).length > 0
  if (news.length === 0) return isAhead ? 'ahead' : 'equal'
  if (!isAhead) return replaceRow(row, other)
  row.tallies = [...new Map([...own, ...news].map((tally) => [tally[0], tally])).values()]
  // Two members may have reset the same hits.
  const least = Math.min(0, row.hits) + Math.min(0, other.hits)
  row.hits = Math.max(least, sumOf(row.tallies))
  if (takesWindow(row, other)) Object.assign(row, { endMs: other.endMs, state: other.state })
  if (row.stamp + other.stamp > 0) row.stamp = Math.max(row.stamp, other.stamp) + 1
  // Rows with nothing in common may be of two windows, and the earlier end must end both.
  row.untilMs = row.state === 'counting' ? row.endMs : Math.max(row.untilMs, other.untilMs)
  row.limit ||= other.limit
  row.isWide ||= other.isWide
  return 'both'
}

export function replaceRow(row: CountRow, other: CountRow): Merged {
  row.hits = other.hits
  row.endMs = other.endMs
  row.untilMs = other.untilMs
  row.state = other.state
  row.limit = other.limit
  row.tallies = other.tallies
  row.stamp = other.stamp
  row.isWide = other.isWide
  row.ownId = undefined
  return 'equal'
}

/** Whether both rows go on from the same one. */
export function areRelated(row: CountRow, other: CountRow): boolean {
  return row.tallies.some(([id]) => other.tallies.some((one) => one[0] === id))
}

function missingIn(known: readonly Tally[], tallies: readonly Tally[]): readonly Tally[] {
  return tallies.filter(([id, version]) => !known.some((one) => one[0] === id && one[1] >= version))
}

/** Leaves out the oldest tallies of a row, if a full one has made them part of a newer tally. */
function withoutFolded({ tallies }: CountRow, { tallies: full }: CountRow) {
  if (full.length < TALLIES_MAX) return tallies
  const firstCommon = tallies.findIndex(([id]) => full.some((one) => one[0] === id))
  return tallies.slice(Math.max(0, firstCommon))
}

/** The window that began first holds, unless an end was set. */
function takesWindow(row: CountRow, other: CountRow): boolean {
  if (other.state === 'deleted') return row.hits === 0
  if (row.state !== other.state) return row.state !== 'set'
  return row.state === 'set' ? other.endMs > row.endMs : other.endMs < row.endMs
}

/** -1 for a window without an end. */
export function leftMsOf(endMs: Millis, now: Millis): Millis {
  return endMs === Number.POSITIVE_INFINITY ? -1 : Math.max(0, Math.ceil(endMs - now))
}

export function sumOf(tallies: readonly Tally[]): number {
  return tallies.reduce((sum, [, , hits]) => sum + hits, 0)
}
