// The part that each member has in topics. Members announce it by marks in the member table, so a
// newcomer knows the publishers from its join on, without a connection to any other member.

import { releaseOf } from '../../core/base/releases.ts'
import { MARK, type MemberView } from '../../core/index.ts'
import type { Commands } from '../async/commands.ts'

type Role = keyof typeof MARK

export interface RolesParts {
  readonly commands: Commands
}

export class Roles {
  /** The living members that must know our subscriptions. Earlier releases announce nothing, so they count. */
  readonly wantingLists = new Set<string>()
  /** The living members that run a release before 0.4. */
  readonly earlier = new Set<string>()
  /** The living members that only dial out. */
  readonly leaves = new Set<string>()
  readonly #commands: Commands
  readonly #marksByName = new Map<string, string>()
  readonly #own = new Set<Role>()

  constructor({ commands }: RolesParts) {
    this.#commands = commands
  }

  has(name: string, role: Role): boolean {
    return this.#marksByName.get(name)?.includes(MARK[role]) === true
  }

  /** Announces a role of this node, for the rest of its run. */
  take(role: Role): void {
    if (this.#own.has(role)) return
    this.#own.add(role)
    this.#commands.tell({ kind: 'add-marks', marks: MARK[role] })
  }

  /** Follows the row of another member. True if it has lost a mark, which proves a restart. */
  follow(name: string, view: MemberView | undefined): boolean {
    const before = this.#marksByName.get(name) ?? ''
    const marks = view?.marks ?? ''
    if (marks === '') this.#marksByName.delete(name)
    else this.#marksByName.set(name, marks)
    const isLiving = view?.status === 'alive' || view?.status === 'suspect'
    const isEarlier = isLiving && view.hearsay && !releaseOf(view).announcesTopicRoles
    const wantsLists = isEarlier ? view.linkable === true : marks.includes(MARK.wantsLists)
    include(this.leaves, name, isLiving && view.isLeaf === true)
    include(this.earlier, name, isEarlier)
    include(this.wantingLists, name, isLiving && wantsLists)
    return before !== marks && [...before].some((mark) => !marks.includes(mark))
  }
}

function include(names: Set<string>, name: string, isIncluded: boolean): void {
  if (isIncluded) names.add(name)
  else names.delete(name)
}
