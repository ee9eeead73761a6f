// The questions and answers with which members change the term, as JSON. Each carries the term of its sender,
// so any exchange spreads the latest one. The readers throw if a message is wrong.

import type { Millis } from '../../../core/index.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import { ATTEMPTS_MAX, type Standing } from './acceptor.ts'
import { epochOf, SEATS_MAX, type Seat, type Term, type Win, withWireForm } from './term.ts'

export const COUNCIL_REQUEST = 'hearsay:council'
/** The most claims in one message. */
export const PAGE_ROWS_MAX = 2000
/** More records of jobs than a member keeps. */
const JOB_ROWS_MAX = 20_000
/** The most silent members that one answer names. */
export const ABSENT_MAX = 32

export type Question =
  /** With `doubts`, the sender has found no quorum. */
  | { readonly op: 'poll'; readonly doubts?: boolean }
  /** Reads the row by which this process checks for a shared store (shared-store.ts). */
  | { readonly op: 'read'; readonly process: string }
  | { readonly op: 'promise'; readonly id: string }
  | { readonly op: 'pull'; readonly since: number }
  | ({ readonly op: 'push' } & Rows)
  | { readonly op: 'accept'; readonly next: Term; readonly token: number }

export interface Absentee {
  readonly name: string
  readonly address: string
}

/** Every release reads the claims in `rows`. One that does not know the records of `jobs` skips that field. */
export interface Rows {
  readonly rows: readonly unknown[]
  readonly jobs?: readonly unknown[] | undefined
}

/** One batch of the claims and job records that have changed since the version that the request named. */
export interface Page extends Rows {
  /** The version of the table that this batch reaches. The next request continues from it. */
  readonly version: number
}

export interface Answer extends Standing {
  /** Its version of hearsay's protocol. Version 16 does not tell it. */
  readonly protocol: number | undefined
  readonly process: string
  readonly ageMs: Millis
  readonly promised: string
  /** False if it refuses a promise or a term. */
  readonly agrees: boolean
  /** It is leaving, or accepts no connections. */
  readonly declines: boolean
  /** Other members may have taken over: the seeds have dropped it (fence.ts), or the store has overruled it (witness.ts). */
  readonly isFenced: boolean
  /** The store has named a process that it misses: for the tie of its term, or for the one that it had won. */
  readonly hasLostTie: boolean
  /** It is the first seat, and may be about to change the term. */
  readonly isSettling: boolean
  /** Its store can break a tie, and the rank of the row that it was asked to read there. */
  readonly hasStore: boolean
  readonly read?: number | undefined
  /** It has just started, and a running cluster may be about to find it. */
  readonly isSought: boolean
  /** Its seeds, if they are a name or a function. */
  readonly source: string
  /** While it has no term, or is overruled: the members that have failed in silence, and may grant keys. */
  readonly absent: readonly Absentee[]
  /** The version of its table of claims, and the highest fencing token that it knows. */
  readonly version: number
  readonly token: number
  readonly page?: Page | undefined
}

export function readQuestion(text: string): Question & { readonly term: Term | undefined } {
  const fields = fieldsOf(JSON.parse(text))
  const { op, term, doubts, id, since, next, token, process } = fields
  const known = { term: readOptionalTerm(term) }
  if (op === 'promise') return { op, id: readId(id), ...known }
  if (op === 'read') return { op, process: textOf(process), ...known }
  if (op === 'pull') return { op, since: readCount(since), ...known }
  if (op === 'push') return { op, ...readRows(fields), ...known }
  if (op === 'accept') return { op, next: readTerm(next), token: readCount(token), ...known }
  return { op: 'poll', doubts: doubts === true, ...known }
}

export function readAnswer(text: string): Answer {
  const fields = fieldsOf(JSON.parse(text))
  return {
    term: readOptionalTerm(fields.term),
    attempts: listOf(fields.attempts, ATTEMPTS_MAX).map(readTerm),
    protocol: fields.protocol === undefined ? undefined : readCount(fields.protocol),
    process: textOf(fields.process),
    ageMs: numberOf(fields.ageMs, 0),
    promised: readId(fields.promised),
    agrees: fields.agrees === true,
    declines: fields.declines === true,
    isFenced: fields.isFenced === true,
    hasLostTie: fields.hasLostTie === true,
    isSettling: fields.isSettling === true,
    hasStore: fields.hasStore === true,
    read: fields.read === undefined ? undefined : readCount(fields.read),
    isSought: fields.isSought === true,
    source: textOf(fields.source),
    absent: listOf(fields.absent, ABSENT_MAX).map(readAbsentee),
    version: readCount(fields.version),
    token: readCount(fields.token),
    page: fields.page === undefined ? undefined : readPage(fields.page),
  }
}

export const readCount = (value: unknown): number =>
  Math.floor(numberOf(value, 0, Number.MAX_SAFE_INTEGER))

export const readOptionalTerm = (value: unknown): Term | undefined =>
  value === undefined ? undefined : readTerm(value)

/** The store is a last seat without a name (`withWireForm`). */
function readTerm(value: unknown): Term {
  const { id, origin, seats: written, won } = fieldsOf(value)
  const seats = listOf(written, SEATS_MAX).map(readSeat)
  const tie = seats.at(-1)?.name === '' ? readCount(Number(seats.pop()?.process)) : undefined
  numberOf(seats.length, 1, SEATS_MAX)
  const term = { id: readId(id), origin: readId(origin), seats, tie }
  return withWireForm({ ...term, won: won === undefined ? undefined : readWin(won) })
}

function readWin(value: unknown): Win {
  const { origin, tie, winner, losers } = fieldsOf(value)
  return {
    origin: readId(origin),
    tie: readCount(tie),
    winner: textOf(winner),
    losers: listOf(losers, SEATS_MAX).map((address) => textOf(address)),
  }
}

function readId(value: unknown): string {
  const id = textOf(value)
  readCount(epochOf(id))
  return id
}

function readSeat(value: unknown): Seat {
  const { process, listedBy } = fieldsOf(value)
  const { name, address } = readAbsentee(value)
  return {
    name,
    address,
    process: textOf(process),
    listedBy: listedBy === undefined ? undefined : textOf(listedBy),
  }
}

function readAbsentee(value: unknown): Absentee {
  const { name, address } = fieldsOf(value)
  return { name: textOf(name), address: textOf(address) }
}

export const readJobs = (value: unknown): Rows['jobs'] =>
  value === undefined ? undefined : listOf(value, JOB_ROWS_MAX)

function readRows(value: unknown): Rows {
  const { rows, jobs } = fieldsOf(value)
  return { rows: listOf(rows, PAGE_ROWS_MAX), jobs: readJobs(jobs) }
}

function readPage(value: unknown): Page {
  return { ...readRows(value), version: readCount(fieldsOf(value).version) }
}
