// Which members publish, subscribe, or want subscription lists. A process announces each of these roles
// by a mark: one letter in its meta, which gossip spreads. So a newcomer knows the publishers from its
// join on, without a connection to any of them.
//
// Invariant: a run of a process only adds marks. So a member that has lost one has restarted, even if
// it was back too quickly to count as failed. See docs/internals/topics.md.

import { MARK, type MemberView } from '../../../core/index.ts'
import type { Commands } from '../../base/async/commands.ts'

type Role = keyof typeof MARK

export class MemberRoles {
  /** The living members that publish on the direct route, and so need our subscription list. */
  readonly wantingLists = new Set<string>()
  /** The living members that accept no connections. Two of them have no direct route. */
  readonly leaves = new Set<string>()
  readonly #commands: Commands
  readonly #marksByName = new Map<string, string>()
  readonly #own = new Set<Role>()

  constructor(commands: Commands) {
    this.#commands = commands
  }

  /** Whether another member has announced a role. That stays known after it has failed or left. */
  has(name: string, role: Role): boolean {
    return this.#marksByName.get(name)?.includes(MARK[role]) === true
  }

  /** Announces a role of this node, for the rest of its run. */
  announce(role: Role): void {
    if (this.#own.has(role)) return
    this.#own.add(role)
    this.#commands.tell({ kind: 'add-marks', marks: MARK[role] })
  }

  /**
   * Whether a new row lacks a mark of the last one. Call this before `memberChanged`. The letters of
   * a boot id count as marks here. Comparing only boot ids would not do: a mere publisher has none.
   */
  showsRestart(name: string, view: MemberView | undefined): boolean {
    const before = this.#marksByName.get(name) ?? ''
    const marks = view?.marks ?? ''
    return before !== marks && [...before].some((mark) => !marks.includes(mark))
  }

  /** `view` is undefined once the table has forgotten the member. */
  memberChanged(name: string, view: MemberView | undefined): void {
    if (view?.marks) this.#marksByName.set(name, view.marks)
    else this.#marksByName.delete(name)
    const isLiving = view?.status === 'alive' || view?.status === 'suspect'
    include(this.leaves, name, isLiving && view.isLeaf === true)
    include(this.wantingLists, name, isLiving && view.marks?.includes(MARK.wantsLists) === true)
  }
}

function include(names: Set<string>, name: string, isIncluded: boolean): void {
  if (isIncluded) names.add(name)
  else names.delete(name)
}
