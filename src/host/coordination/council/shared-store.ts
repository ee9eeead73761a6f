// Finds out which members have the same store as this node. Only seats that all have it get the store as their witness,
// since two databases would name two winners.
//
// An id in the database would not prove that, because a copy has it too. So this node writes a row after it has
// met a process, and that process must read the row. That costs two calls of the store for each process.

import { backOffMs } from '../../../core/base/back-off.ts'
import type { Millis } from '../../../core/index.ts'
import type { Alarm } from '../../base/clock.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Attendance } from './attendance.ts'
import type { Envoy } from './envoy.ts'
import type { Seat, Term } from './term.ts'
import { CALL_MS, type Witness } from './witness.ts'

/** The pause after a check that has failed doubles from the first of these times. */
const PAUSE_MS = { first: 250, silent: 250, failed: 15_000, other: 600_000 }
/** A start waits for so many repeats (settling.ts). */
const QUICK_REPEATS = 3

/** `other`: the member has read another row. `none`: it has no store. */
type Finding = 'shared' | 'none' | 'silent' | 'failed' | 'other'

interface Check {
  /** Set once that process has proved to have the store. */
  process?: string
  /** Infinity while the check runs, and when it needs no repeat. */
  dueMs: Millis
  failures: number
}

export interface SharedStoreParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'processId' | 'selfName'>
  readonly attendance: Pick<Attendance, 'mayLive'>
  readonly envoy: Pick<Envoy, 'ask'>
  readonly witness: Pick<Witness, 'hasStore' | 'settle'>
  /** Called when a member has proved to have the store, and when a failed check may be repeated. */
  readonly onNews: () => void
}

export class SharedStore {
  readonly #parts: SharedStoreParts
  readonly #checkByName = new Map<string, Check>()
  readonly #retry: Alarm
  #retryMs = Number.POSITIVE_INFINITY
  #rank = 0
  #running = 0
  #isClosed = false

  constructor(parts: SharedStoreParts) {
    this.#parts = parts
    this.#retry = parts.host.clock.alarm(() => {
      this.#retryMs = Number.POSITIVE_INFINITY
      parts.onNews()
    })
  }

  /** Whether the living process of this name is known to have the store. */
  readonly isWith = (name: string): boolean => {
    const { attendance, host, witness } = this.#parts
    if (name === host.selfName) return witness.hasStore
    const { process } = this.#checkByName.get(name) ?? {}
    return process !== undefined && attendance.mayLive({ name, process, address: '' })
  }

  /** The same for the process of a seat. */
  readonly includes = ({ name, process }: Seat): boolean =>
    this.isWith(name) &&
    process === (this.#checkByName.get(name)?.process ?? this.#parts.host.processId)

  /** Also true before the quick repeats of a check, since a busy member or database often answers late. */
  get isChecking(): boolean {
    const isRetried = ({ dueMs, failures }: Check) =>
      failures <= QUICK_REPEATS && Number.isFinite(dueMs)
    return this.#running > 0 || this.#checkByName.values().some(isRetried)
  }

  /** Begins the checks that are due among these members. */
  check(names: Iterable<string>): void {
    const { host, witness } = this.#parts
    if (!witness.hasStore) return
    for (const name of names) {
      if (name === host.selfName) continue
      const check = this.#checkByName.getOrInsert(name, { dueMs: 0, failures: 0 })
      if (host.clock.now() >= check.dueMs) void this.#run(name, check)
      else this.#retryBy(check.dueMs)
    }
  }

  /** Answers the check of another process with the rank of its row; undefined if the store fails. */
  async read(process: string): Promise<number | undefined> {
    return (await this.#parts.witness.settle(rowOf(process, 0)))?.rank
  }

  /** Call it for a new term in which this node has a seat. The losers of a tie are checked anew, when they answer again. */
  follow(term: Term, before: Term | undefined): void {
    const isNewWin = term.won?.tie !== before?.won?.tie
    for (const { address, name, process } of term.seats) {
      if (name === this.#parts.host.selfName) continue
      if (term.tie !== undefined)
        this.#checkByName.set(name, { process, dueMs: Number.POSITIVE_INFINITY, failures: 0 })
      else if (isNewWin && term.won?.losers.includes(address)) this.forget(name)
    }
  }

  /** Call it when a member has gone, or another process has taken its name. */
  forget(name: string): void {
    this.#checkByName.delete(name)
  }

  close(): void {
    this.#isClosed = true
    this.#retry.clear()
  }

  async #run(name: string, check: Check): Promise<void> {
    check.dueMs = Number.POSITIVE_INFINITY
    this.#running++
    const finding = await this.#prove(name, check)
    this.#running--
    if (this.#isClosed || finding === 'none') return
    if (finding === 'shared') return this.#parts.onNews()
    const pauseMs = backOffMs(check.failures++, PAUSE_MS.first, PAUSE_MS[finding])
    check.dueMs = this.#parts.host.clock.now() + pauseMs
    this.#retryBy(check.dueMs)
  }

  async #prove(name: string, check: Check): Promise<Finding> {
    const { envoy, host, witness } = this.#parts
    const met = await envoy.ask(name, { op: 'poll' })
    if (!met?.hasStore) return met === undefined ? 'silent' : 'none'
    const row = await witness.settle(rowOf(host.processId, ++this.#rank))
    const answer = row && (await envoy.ask(name, { op: 'read', process: host.processId }, CALL_MS))
    if (row === undefined || answer?.process !== met.process || answer.read === undefined)
      return 'failed'
    if (answer.read < row.rank) return 'other'
    check.process = answer.process
    return 'shared'
  }

  #retryBy(atMs: Millis): void {
    if (atMs >= this.#retryMs || this.#isClosed) return
    this.#retryMs = atMs
    this.#retry.set(atMs)
  }
}

const rowOf = (process: string, rank: number) => ({ key: `check ${process}`, rank, text: '' })
