// Chooses the member that writes to the database for all, among those that have a store and are not suspected.
// Members may choose differently for a while. That costs only load, since each writer has a log of its own.
//
// A member that cannot write finds a stand-in (store-stand-ins.ts). That one writes until the choice by rank changes.

import { MARK, type MemberView } from '../../../core/index.ts'
import { hashOf } from '../../base/rendezvous.ts'

/** Above any hash. Not all members can reach a leaf, and one that has left writes only if no other member can. */
const [LEAF, LEFT] = [2 ** 33, 2 ** 34]

export class StoreWriters {
  readonly #selfName: string
  readonly #rankByName = new Map<string, number>()
  /** Members that were the writer until they were suspected. */
  readonly #suspected = new Set<string>()
  #byRank: string
  #standIn: string | undefined

  constructor(selfName: string) {
    this.#selfName = selfName
    this.#byRank = selfName
    this.#rankByName.set(selfName, hashOf(selfName).low >>> 0)
  }

  get others(): readonly string[] {
    return [...this.#rankByName.keys()].filter((name) => name !== this.#selfName)
  }

  /** The others that accept connections, and so can vote. */
  get voters(): readonly string[] {
    return this.others.filter((name) => (this.#rankByName.get(name) ?? LEAF) < LEAF)
  }

  get first(): string {
    return this.#standIn ?? this.#byRank
  }

  get standIn(): string | undefined {
    return this.#standIn
  }

  set standIn(name: string | undefined) {
    this.#standIn = name !== undefined && this.#rankByName.has(name) ? name : undefined
  }

  /** Whether this news shows that a writer has ended without a leave. It must come before `note`. */
  isLost({ marks = '', name, status }: MemberView): boolean {
    const hasWritten = this.#suspected.delete(name) || name === this.first
    if (!hasWritten || name === this.#selfName) return false
    if (status === 'suspect') this.#suspected.add(name)
    // A new process under its name has no mark yet.
    return status === 'dead' || (status === 'alive' && !marks.includes(MARK.hasStore))
  }

  /** Returns whether the choice may have changed. */
  note(member: MemberView): boolean {
    const { isLeaf, name, status } = member
    const before = this.#rankByName.get(name)
    if (name === this.#selfName || (status === 'alive' && member.marks?.includes(MARK.hasStore))) {
      const penalty = (isLeaf ? LEAF : 0) + (status === 'left' ? LEFT : 0)
      this.#rankByName.set(name, penalty + (hashOf(name).low >>> 0))
    } else this.#rankByName.delete(name)
    if (before === this.#rankByName.get(name)) return false
    const [byRank] = [...this.#rankByName].reduce((one, other) => (other[1] < one[1] ? other : one))
    this.standIn = byRank === this.#byRank ? this.#standIn : undefined
    this.#byRank = byRank
    return true
  }
}
