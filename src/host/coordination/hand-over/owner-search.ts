// Finds the first owner of a key among many members, where keepers are only presumed. It asks the nearest one
// whether it uses the table. If not, that member leaves the placement, and the search goes on with the next.
//
// Usually all members use the table, so one question is enough. But three of forty may have a rate limiter, and asking
// the others in turn would take a dozen round trips. So each member that does not use the table or is silent widens the next
// round by `FEW`: it asks 1 member, then 16, then all.

import type { Millis } from '../../../core/index.ts'
import type { CoordinationHost } from '../base/host.ts'
import { FEW } from '../base/roster.ts'
import { STATUS_MS } from '../base/times.ts'
import type { Keepers } from './keepers.ts'

export class OwnerSearch {
  readonly #host: CoordinationHost
  readonly #keepers: Keepers
  readonly #ask: (name: string) => Promise<unknown>
  readonly #askingByName = new Map<string, Promise<unknown>>()

  /** `ask` resolves once `keepers` has the answer of that member, or its silence. */
  constructor(host: CoordinationHost, keepers: Keepers, ask: (name: string) => Promise<unknown>) {
    this.#host = host
    this.#keepers = keepers
    this.#ask = ask
  }

  /** Each round calls this again, with the time at which the first one began. */
  find(key: string, sinceMs?: Millis): string | Promise<string> {
    const keepers = this.#keepers
    const owner = keepers.placement.ranking.first(key) ?? this.#host.selfName
    if (!keepers.get(owner)?.isPresumed) return owner
    const nowMs = this.#host.clock.now()
    // Only silence has prolonged this search. Nothing speaks against the presumption, so the caller waits no longer.
    if (sinceMs !== undefined && nowMs >= sinceMs + STATUS_MS && keepers.countUnused() === 0)
      return owner
    this.askRound(key, owner, 1)
    return this.#askOnce(owner).then(() => this.find(key, sinceMs ?? nowMs))
  }

  /** Asks the members that may be among the first `count` owners, of which `presumed` is one. */
  askRound(key: string, presumed: string, count: number): void {
    const keepers = this.#keepers
    // The search for another key may be asking this owner, but none of the members behind it.
    if (this.#askingByName.has(presumed) && this.#askingByName.size > FEW) return
    const unused = keepers.countUnused()
    const width = unused === 0 ? count : FEW * (unused + keepers.silent().length)
    let missing = count
    for (const name of keepers.placement.ranking.nearest(key, width)) {
      if (keepers.get(name)?.isPresumed) void this.#askOnce(name)
      else if (--missing === 0) return
    }
  }

  #askOnce(name: string): Promise<unknown> {
    const asking =
      this.#askingByName.get(name) ?? this.#ask(name).then(() => this.#askingByName.delete(name))
    this.#askingByName.set(name, asking)
    return asking
  }
}
