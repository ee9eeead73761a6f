// Asks members for the status of their table, one question for each at a time. It asks again in two situations:
//
// - This node expects rows from the member. That begins when either is new or the member leaves, and ends with a
//   status that has no rows left to send (arrivals.ts).
// - The member is silent. Nothing else would show that it answers again.
//
// Invariant: a status is ignored if other news of its member came while it was under way, since it may be that of
// an earlier process.

import { pauseMs } from '../../../core/base/waits.ts'
import { ENDED } from '../../base/async/on-abort.ts'
import { pause } from '../../base/async/waiting.ts'
import type { Alarm } from '../../base/clock.ts'
import type { CoordinationHost } from '../base/host.ts'
import { PAUSE_MS_MAX, PROGRESS_MS, STATUS_MS } from '../base/times.ts'
import type { Arrivals } from './arrivals.ts'
import { exchange } from './exchange.ts'
import type { Keeper, Keepers } from './keepers.ts'
import type { LeaveReports } from './leave-reports.ts'
import type { Placed } from './placement.ts'
import type { Table } from './table.ts'

export interface QuestionParts {
  readonly host: CoordinationHost
  readonly table: Table<Placed>
  readonly keepers: Keepers
  readonly reports: LeaveReports
  readonly self: {
    readonly isOpen: boolean
    readonly isLeaving: boolean
    readonly arrivals: Arrivals
  }
  /** The status of this node, which each question carries. */
  readonly status: () => object
}

type OnAnswer = (name: string, keeper: Keeper | undefined) => void

export class StatusQuestions {
  readonly #parts: QuestionParts
  readonly #onAnswer: OnAnswer
  readonly #asked = new Set<string>()
  readonly #closed = new AbortController()
  readonly #nextPoll: Alarm
  #isPollPlanned = false

  constructor(parts: QuestionParts, onAnswer: OnAnswer) {
    this.#parts = parts
    this.#onAnswer = onAnswer
    this.#nextPoll = parts.host.clock.alarm(() => this.#poll())
  }

  get isAsking(): boolean {
    return this.#asked.size > 0
  }

  /** Asks a member for its status, and again for as long as rows are expected from it. */
  async ask(name: string): Promise<void> {
    const { host, keepers, reports, self, table } = this.#parts
    if (this.#asked.has(name)) return
    this.#asked.add(name)
    const expectsRows = () => self.arrivals.expects(name)
    while (self.isOpen) {
      const hasChangedSince = keepers.watch(name)
      const status = await exchange(host, table, this.#question(name))
      // An earlier process of the member may have answered, so ask again.
      if (status !== undefined && hasChangedSince()) continue
      this.#onAnswer(name, status?.keeper)
      self.arrivals.noteProgress(name, status)
      if (!expectsRows()) break
      // A leaving member reports when it has sent its rows. Any other one must be asked again.
      if (status?.willReport) await reports.wait(name, () => !expectsRows())
      else await pause(host.clock, PROGRESS_MS, this.#closed.signal)
      if (!expectsRows()) break
    }
    this.#asked.delete(name)
    self.arrivals.forget(name)
  }

  planPoll(): void {
    const { clock, paths } = this.#parts.host
    if (this.#isPollPlanned || this.#closed.signal.aborted) return
    this.#isPollPlanned = true
    this.#nextPoll.set(clock.now() + pauseMs(paths, PAUSE_MS_MAX))
  }

  close(): void {
    this.#nextPoll.clear()
    this.#closed.abort(ENDED)
  }

  /** A message without rows. If this node expects rows from the member, it asks for a report of their end. */
  #question(to: string) {
    const { self, status } = this.#parts
    const ownStatus = { awaitsReport: self.arrivals.expects(to) || undefined, ...status() }
    return { to, keys: [], timeoutMs: STATUS_MS, ownStatus }
  }

  #poll(): void {
    const silent = this.#parts.keepers.silent()
    this.#isPollPlanned = false
    if (silent.length > 0) this.planPoll()
    for (const name of silent) void this.ask(name)
  }
}
