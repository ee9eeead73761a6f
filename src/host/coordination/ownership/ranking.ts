// Says which member should own a shard for a handler, by rendezvous hashing over this node's view of the members.
// Views may differ. So this only says who should bid and who should give up; leases decide who serves.

import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'
import type { Providers } from '../../messaging/requests/providers.ts'
import type { Move, Tags } from '../../messaging/requests/routes.ts'

export class Ranking {
  readonly selfName: string
  readonly tags: Tags
  readonly group: number
  readonly #providers: Providers

  constructor(providers: Providers, selfName: string, { group, note }: KeyedCall) {
    this.#providers = providers
    this.selfName = selfName
    this.tags = note.tags
    this.group = group
  }

  /** Whether this node offers the handler to the other members. */
  isOffered(name: string): boolean {
    return this.#providers.isOffered(name, this.tags)
  }

  /** `passed` names the members that have already sent the request on. */
  owner(name: string, passed: readonly string[] = []): string | undefined {
    const counts = (member: string) =>
      member === this.selfName || !(passed.includes(member) || this.#providers.isAvoided(member))
    return this.#providers.owner(name, this.tags, this.group, counts)
  }

  isOwnedHere(name: string): boolean {
    return this.owner(name) === this.selfName
  }

  /** Whether the caller has not reached the owner, and this node can serve the request in its place. */
  mayStandIn({ isOwn, name, note }: KeyedCall): boolean {
    if (note.detour !== 'stand-in') return false
    return this.isOffered(name) || (isOwn && this.#providers.isLastResort(name, this.tags))
  }

  /** The answer for a request that this node does not serve. */
  moveOf(name: string, passed?: readonly string[]): Move {
    return { why: this.isOffered(name) ? 'ranked' : 'declined', to: this.owner(name, passed) }
  }
}
