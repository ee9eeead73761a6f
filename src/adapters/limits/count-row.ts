// A count as a member keeps it, and as it travels to another member. A count that has travelled lists
// the share that each member added to it, as a CRDT counter does. So merging it twice changes nothing.

import type { Millis } from '../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../host/base/fields.ts'
import type { Placed } from '../../host/coordination/hand-over/placement.ts'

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
}

/** Beyond this number, the hits of the oldest share become part of the newest. */
const SHARES_MAX = 32

export function emptyRow(): CountRow {
  return {
    hits: 0,
    untilMs: 0,
    state: 'deleted',
    shares: undefined,
    ownId: undefined,
    placed: undefined,
  }
}

/** Brings the share of this member up to date, and returns the row as JSON. */
export function writeRow(key: string, row: CountRow, now: Millis, newId: () => string): object {
  if (
    row.shares === undefined ||
    row.shares.length > SHARES_MAX ||
    sumOf(row.shares) !== row.hits
  ) {
    row.ownId ??= newId()
    const { ownId, shares = [] } = row
    const [, version = 0] = shares.find(([id]) => id === ownId) ?? []
    const others = shares.filter(([id]) => id !== ownId).slice(1 - SHARES_MAX)
    row.shares = [...others, [ownId, version + 1, row.hits - sumOf(others)]]
  }
  return { key, leftMs: leftMsOf(row, now), state: row.state, shares: row.shares }
}

/** Throws if the value is not a row. */
export function readRow(value: unknown, now: Millis): readonly [key: string, row: CountRow] {
  const { key, leftMs, state, shares } = fieldsOf(value)
  const row = emptyRow()
  row.shares = listOf(shares, SHARES_MAX).map((share) => {
    const [id, version, hits] = listOf(share, 3)
    return [textOf(id), numberOf(version), numberOf(hits)]
  })
  row.hits = sumOf(row.shares)
  row.untilMs = leftMs === -1 ? Number.POSITIVE_INFINITY : now + numberOf(leftMs)
  row.state = state === 'set' || state === 'deleted' ? state : 'counting'
  return [textOf(key), row]
}

/** Adds to a row what it lacks of another one. */
export function mergeRow(row: CountRow, other: CountRow): void {
  const shareById = new Map(row.shares?.map((share) => [share[0], share]))
  const news =
    other.shares?.filter(([id, version]) => version > (shareById.get(id)?.[1] ?? 0)) ?? []
  if (news.length === 0) return
  const unsent = row.hits - sumOf(row.shares ?? [])
  for (const share of news) shareById.set(share[0], share)
  row.shares = [...shareById.values()]
  // Two members may have reset the same hits.
  const least = Math.min(0, row.hits) + Math.min(0, other.hits)
  row.hits = Math.max(least, unsent + sumOf(row.shares))
  if (!takesWindow(row, other)) return
  row.untilMs = other.untilMs
  row.state = other.state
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
