// Waits until this node has the writes of the earlier holders of a key, by their traces (protocol/traces.ts).
//
// A mark needs only its own writes, from whichever member has them. After a loss, any one member may be the only one
// with a resolved write, so this node catches up with all. That also shows that a mark names writes which no member has.
// old-writes.ts covers the writes whose traces the seats have forgotten.
//
// Invariant: a holder begins without the writes of a mark only if their writer is gone, and it has caught up with a quorum of the
// seats. Those have the writes of each lock that has resolved (held-writes.ts). A node without room may begin, since its reads throw.

import { giveUpMs, silenceMs } from '../../../../core/base/waits.ts'
import { isLiving, type Millis, type WriteMark } from '../../../../core/index.ts'
import { ENDED } from '../../../base/async/on-abort.ts'
import { pause } from '../../../base/async/waiting.ts'
import type { CoordinationHost } from '../../base/host.ts'
import { isLoss, type Loss, type Trace, type TraceRow, type Traces } from '../protocol/traces.ts'
import { OldWrites, type OldWritesParts } from './old-writes.ts'

/** The usual time for writes to arrive, and for healthy members to answer. */
const PROMPT_MS = 250
/**
 * A catch-up costs every member, so the writes of a living member may be late for this time after their trace.
 * If they are still missing then, an earlier process of that name has probably lost them.
 */
const LIVING_MS = 3000
/** Silent members answer or fail within about this time. */
const WAIT_MS = 5000
/** A member that is in contact passes all its writes on within this time. */
const SPREAD_MS = 10_000

export interface EarlierHoldersParts extends OldWritesParts {
  readonly host: Pick<CoordinationHost, 'clock' | 'paths' | 'roster' | 'selfName'>
  readonly traces: Traces
}

interface CatchUp {
  readonly beganMs: Millis
  /** Those that lived at its start and, once it has ended, at its end. */
  members: ReadonlySet<string>
  readonly isDone: Promise<boolean>
}

export class EarlierHolders {
  readonly #parts: EarlierHoldersParts
  readonly #old: OldWrites
  /** The last catch-up with all members, unless it has failed. */
  #last: CatchUp | undefined

  constructor(parts: EarlierHoldersParts) {
    this.#parts = parts
    this.#old = new OldWrites(parts, WAIT_MS)
  }

  /**
   * Undefined if nothing is missing. Otherwise resolves with the traces that settle the losses, or with undefined if
   * writes are still missing.
   */
  await(key: string): Promise<readonly Trace[] | undefined> | undefined {
    const { traces } = this.#parts
    const rows = traces.rowsOf(key).filter((row) => !this.#isSeen(row))
    const old = traces.hasForgotten ? this.#old.await() : undefined
    if (old === undefined) return rows.length === 0 ? undefined : this.#await(key, rows)
    return old.then((mayBegin) => (mayBegin ? this.#await(key, rows) : undefined))
  }

  #isSeen(row: TraceRow): boolean {
    const { writes } = this.#parts
    const { trace } = row
    // Own keys go with their member.
    row.isSeen ||= isLoss(trace)
      ? trace.isSettled
      : writes.reads.holds(trace) || (trace.channel === 0 && !this.#lives(trace))
    return row.isSeen
  }

  #lives({ name }: Trace): boolean {
    return isLiving(this.#parts.host.roster.view(name))
  }

  async #await(key: string, rows: readonly TraceRow[]): Promise<readonly Trace[] | undefined> {
    const { traces, writes } = this.#parts
    const missing = rows.map(({ trace }) => trace)
    const losses = missing.filter(isLoss)
    const marks = missing.filter((trace): trace is WriteMark => !isLoss(trace))
    const sinceMs = Math.max(...rows.map((row) => row.sinceMs))
    const oldestMs = Math.min(...rows.map((row) => row.sinceMs))
    const mayBegin = await Promise.all([
      this.#awaitLosses(losses, sinceMs),
      this.#awaitMarks(marks, sinceMs, oldestMs),
    ])
    if (mayBegin.includes(false)) return undefined
    for (const row of rows) row.isSeen = true
    const settled = losses.flatMap((loss) => [
      ...writes.reads.heldMarks(loss.name),
      { ...loss, isSettled: true },
    ])
    traces.add(key, settled)
    return settled
  }

  /**
   * One catch-up serves all traces from before its start. A crash can leave some in every bucket, and a catch-up for
   * each lock would keep a large cluster too busy to complete any.
   */
  #catchUp(sinceMs: Millis): Promise<boolean> {
    const { host, writes } = this.#parts
    const last = this.#lastAfter(sinceMs)
    if (last !== undefined) return last.isDone
    const next: CatchUp = {
      beganMs: host.clock.now(),
      members: this.#living(),
      isDone: writes.catchUp(giveUpMs(host.paths, WAIT_MS)).then((hasAll) => {
        next.members = next.members.intersection(this.#living())
        if (!hasAll && this.#last === next) this.#last = undefined
        return hasAll
      }),
    }
    this.#last = next
    return next.isDone
  }

  /** The last catch-up, if it covers traces of this time. A member that it has not reached may be the only one with their writes. */
  #lastAfter(sinceMs: Millis): CatchUp | undefined {
    const last = this.#last
    const covers = last && last.beganMs > sinceMs && this.#living().isSubsetOf(last.members)
    return covers ? last : undefined
  }

  #living(): ReadonlySet<string> {
    const { leaves, names } = this.#parts.host.roster
    return new Set([...names, ...leaves])
  }

  /** The oldest trace decides when to catch up, and the newest which catch-up is recent enough. */
  async #awaitMarks(
    marks: readonly WriteMark[],
    sinceMs: Millis,
    oldestMs: Millis,
  ): Promise<boolean> {
    const { host, writes } = this.#parts
    if (marks.length === 0) return true
    const waitMs = giveUpMs(host.paths, WAIT_MS)
    const arrivals = Promise.all(marks.map((mark) => writes.arrival(mark, mark.name, waitMs)))
    const ended = new AbortController()
    const catchUp = async () => {
      const lateMs = marks.every((mark) => this.#lives(mark))
        ? oldestMs + LIVING_MS - host.clock.now()
        : 0
      const pauseMs = silenceMs(host.paths, Math.max(PROMPT_MS, lateMs))
      if (this.#lastAfter(sinceMs) === undefined) await pause(host.clock, pauseMs, ended.signal)
      return (!ended.signal.aborted && (await this.#catchUp(sinceMs))) || arrivals
    }
    const outcome = await Promise.race([arrivals, catchUp()]).finally(() => ended.abort(ENDED))
    if (outcome === true) return true
    const lacking = marks.filter((mark) => !writes.reads.holds(mark))
    if (lacking.length === 0) return true
    // A refusal comes at once, and so would that of each further bid.
    if (lacking.some((mark) => this.#lives(mark)) && !writes.reads.lacksRoom?.())
      return await pause(host.clock, PROMPT_MS).then(() => false)
    // The stamps of such writes are in the future, so no catch-up ends.
    return await this.#mayDoWithout(lacking, !outcome.includes('late'))
  }

  /** In a cluster without shared values, no holder waits for a silent member. */
  async #awaitLosses(losses: readonly Loss[], sinceMs: Millis): Promise<boolean> {
    const { host, writes } = this.#parts
    const { reads } = writes
    const isUnused = () => reads.stats().sharedKeys === 0 && reads.isFetching?.() !== true
    if (losses.length === 0) return true
    if (isUnused() && (await writes.catchUp(PROMPT_MS))) return true
    if (isUnused() && (await this.#hasSeats()) && isUnused()) return true
    const peers = this.#peersFor(losses)
    if (
      await (peers === 'all' ? this.#catchUpAfter(losses, sinceMs) : writes.catchUp(WAIT_MS, peers))
    )
      return true
    // The catch-up itself begins a pull from each silent member.
    if (reads.isFetching?.((name) => !host.paths.isDoubted(name)) === true) return false
    const living = losses.filter((loss) => loss.name !== host.selfName && this.#lives(loss))
    const hasWriters = await Promise.all(
      living.map(({ name }) => writes.catchUp(WAIT_MS, { name })),
    )
    return (
      (!hasWriters.includes(false) || reads.lacksRoom?.() === true) &&
      (await this.#mayDoWithout(losses))
    )
  }

  /** A loss may wait for hours for the next holder in its bucket. A member that falls silent only then has passed its writes on. */
  async #catchUpAfter(losses: readonly Loss[], sinceMs: Millis): Promise<boolean> {
    const { clock, paths, roster, selfName } = this.#parts.host
    const withAll = this.#catchUp(sinceMs)
    const ended = new AbortController()
    const isExcused = (name: string) =>
      paths.isLate(name) &&
      (roster.view(name)?.seenMs ?? sinceMs) > sinceMs + SPREAD_MS &&
      !losses.some((loss) => loss.name === name)
    const withOthers = async () => {
      while (roster.isFew && !ended.signal.aborted) {
        const peers = [...this.#living()].filter((name) => name !== selfName)
        const needed = peers.filter((name) => !isExcused(name))
        if (needed.length < peers.length) {
          const catchUps = needed.map((name) => this.#parts.writes.catchUp(WAIT_MS, { name }))
          return !(await Promise.all([...catchUps, this.#hasSeats()])).includes(false) || withAll
        }
        await pause(clock, PROMPT_MS, ended.signal)
      }
      return withAll
    }
    return await Promise.race([withAll, withOthers()]).finally(() => ended.abort(ENDED))
  }

  /** Reports the writers if so. */
  async #mayDoWithout(missing: readonly Trace[], isRefused = false): Promise<boolean> {
    const { writes } = this.#parts
    if (!isRefused && !writes.reads.lacksRoom?.() && !(await this.#hasSeats())) return false
    for (const { name } of missing) writes.reportStale(name)
    return true
  }

  async #hasSeats(): Promise<boolean> {
    return (await this.#old.askSeats()).length === 0
  }

  /** Two members have each resolved write of a living writer. So one is not needed: that behind a broken path, or the suspect writer. */
  #peersFor(losses: readonly Loss[]): number | 'all' {
    const { paths, roster } = this.#parts.host
    const isSuspect = ({ name }: Loss) => roster.view(name)?.status === 'suspect'
    const isOneSilent = paths.broken().length === 1 || losses.some(isSuspect)
    if (!isOneSilent || !losses.every((loss) => this.#lives(loss))) return 'all'
    const { isLeafAmongOthers, leaves, names } = roster
    return (isLeafAmongOthers ? names.size : names.size + leaves.size - 1) - 1
  }
}
