// Finds out which members keep a table. Two members exchange their status: which process it is, whether it leaves,
// and whether it still sends rows. status-questions.ts asks for it, and keepers.ts holds the result.
//
// Among few members, each one asks all others. Among many, that would connect all of them. So this node presumes
// that each member uses the table, and asks only those that it needs.
//
//   state of a member   it has                       owns rows
//   keeps, presumed     not been asked               yes
//   keeps               sent its status              yes
//   leaving             sent its status              no, and it sends its rows away
//   standby             not used the table itself    only in place of missing keepers
//   silent              not answered                 no, and it is asked again each second
//
// A table is *new* for a second or two after its node has joined. Any member may have rows for it then, so its
// callers wait until each member that it asks has none left to send (arrivals.ts).

import type { Millis } from '../../../core/index.ts'
import type { CoordinationHost } from '../base/host.ts'
import { STATUS_MS } from '../base/times.ts'
import { type Keeper, type Keepers, takesRows } from './keepers.ts'
import { OwnerSearch } from './owner-search.ts'
import { type QuestionParts, StatusQuestions } from './status-questions.ts'

export interface MembershipParts extends QuestionParts {
  readonly send: (to: string, keys: readonly string[], timeoutMs: Millis) => Promise<boolean>
  readonly onProgress: () => void
}

export class Membership {
  readonly #parts: MembershipParts
  readonly #host: CoordinationHost
  readonly #keepers: Keepers
  readonly #questions: StatusQuestions
  readonly #ownerSearch: OwnerSearch

  constructor(parts: MembershipParts) {
    this.#parts = parts
    this.#host = parts.host
    this.#keepers = parts.keepers
    const ask = (name: string) => parts.send(name, [], STATUS_MS)
    this.#ownerSearch = new OwnerSearch(parts.host, parts.keepers, ask)
    this.#questions = new StatusQuestions(parts, (name, keeper) => this.update(name, keeper))
  }

  keeperOf(name: string): Keeper | undefined {
    return this.#keepers.get(name)
  }

  /** Whether an open question or a silent member may still give this node another keeper. */
  get awaitsAnswers(): boolean {
    return this.#questions.isAsking || this.hasSilent
  }

  get hasSilent(): boolean {
    return this.#keepers.silent().length > 0
  }

  /** Handles a member that has joined, or whose entry in the member table has changed. */
  meet(name: string, hasRestarted = false): void {
    const { roster, selfName } = this.#host
    if (!this.#parts.self.isOpen || name === selfName) return
    if (roster.isFew || !roster.showsRestarts(name)) return this.askStatus(name)
    if (hasRestarted || this.keeperOf(name) === undefined) return this.#keepers.presume(name)
    // A silent member may answer by now. For any other, the known state still holds.
    if (this.#keepers.lacksStatus(name)) this.askStatus(name)
  }

  memberGone(name: string): void {
    this.#parts.reports.forget(name)
    this.#keepers.set(name, undefined)
    this.#parts.onProgress()
  }

  /** Stores the status of a member, undefined if it is gone. */
  update(name: string, keeper: Keeper | undefined): void {
    // The status of a leaf says that it leaves, but it will stay and send no rows.
    if (this.#host.roster.leaves.has(name)) return this.memberGone(name)
    // Nothing tells this node when a silent member is back.
    if (keeper?.state === 'silent') this.#questions.planPoll()
    const isAsPresumed = this.keeperOf(name)?.isPresumed === true && keeper?.state === 'keeps'
    const hasChanged = this.#keepers.set(name, keeper)
    if (hasChanged && keeper !== undefined) this.#onNewStatus(name, keeper, isAsPresumed)
  }

  /** A member that has a new status may have rows that now belong to this node. */
  #onNewStatus(name: string, { state, processId }: Keeper, isAsPresumed: boolean): void {
    const { self } = this.#parts
    // A leaving member sends all its rows to those that stay.
    if (state === 'leaving' && !self.isLeaving) self.arrivals.expect(name)
    // A silent member cannot be asked further. A standby sends what it has without a further question.
    if (processId === undefined || state === 'standby') return
    // The question tells the member of this process, and goes on until its rows are here. Among many members, that is
    // needless if it has only confirmed the presumption: the placement is the same, so no rows move.
    const mayMoveRows = !isAsPresumed || self.arrivals.isNew || this.#host.roster.isFew
    if (mayMoveRows) this.askStatus(name)
  }

  /** Takes the keys away from a member that has not answered, until it does. */
  passOver(name: string): void {
    if (name === this.#host.selfName || !takesRows(this.keeperOf(name))) return
    this.#keepers.set(name, { state: 'silent' })
    this.#questions.planPoll()
  }

  /** A question carries the status of this node, so it tells a member of the leave. Presumed ones learn it by gossip. */
  announceLeave(): void {
    for (const name of this.#keepers.placement.keeperByName.keys())
      if (!this.keeperOf(name)?.isPresumed || this.#host.roster.isFew)
        void this.#questions.ask(name)
  }

  close(): void {
    this.#questions.close()
  }

  // ---- presumed keepers -------------------------------------------------------------------

  /** The first owner of a key that has sent its status. */
  confirmedOwner(key: string): string | Promise<string> {
    return this.#ownerSearch.find(key)
  }

  /**
   * Call this before rows go to a member. If only 3 of 40 members use the table, the rows would otherwise try one
   * presumed owner after another. They would reach the real one after its wait for them, and a rate limit would count from zero.
   */
  searchOwnersAhead(to: string, keys: readonly string[]): void {
    if (!this.keeperOf(to)?.isPresumed || this.#keepers.countUnused() === 0) return
    for (const key of keys) this.#ownerSearch.askRound(key, to, this.#parts.table.replicas)
  }

  /** Asks for a status. While the table is new, its callers also wait for the rows of that member. */
  askStatus(name: string): void {
    const { arrivals } = this.#parts.self
    if (arrivals.isNew) arrivals.expect(name)
    void this.#questions.ask(name)
  }
}
