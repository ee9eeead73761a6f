// The set of handlers that this node has, and the sets that other members have offered. Members with equal sets bid
// for the same lease. One with another set can serve a handler beside this node, and so get a higher token.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import { isLiving, type MemberView } from '../../../core/index.ts'
import { hashOf } from '../../base/rendezvous.ts'
import { isInternal } from '../../base/reserved-names.ts'
import type { Handlers } from '../../messaging/requests/handlers.ts'
import { mayContain } from '../../messaging/requests/name-filter.ts'

/** The filters of other members that are remembered. An earlier one counts as if it had named any handler. */
const FILTERS_MAX = 256

/** The handlers of this node at one time. */
export interface HandlerSet {
  /** Equal on all members with these handlers. */
  readonly id: string
  readonly names: readonly string[]
  /** Grows with the changes of the members. */
  readonly revision: number
}

export interface HandlerSetsParts {
  readonly selfName: string
  readonly handlers: Pick<Handlers, 'has' | 'names' | 'runsInTurn'>
  readonly memberViews: () => readonly MemberView[]
}

export class HandlerSets {
  readonly #parts: HandlerSetsParts
  readonly #used = new Set<string>()
  /** When each filter was last offered. */
  readonly #revisionByFilter = new BoundedMap<string, number>(FILTERS_MAX)
  #forgottenRevision = 0
  #revision = 0
  #own: HandlerSet | undefined

  constructor(parts: HandlerSetsParts) {
    this.#parts = parts
  }

  /** A member or a handler of this node has changed. */
  changed(): void {
    this.#own = undefined
  }

  /** The present set. Also notes what the other members offer now. */
  read(): HandlerSet {
    if (this.#own !== undefined) return this.#own
    const { handlers, memberViews, selfName } = this.#parts
    const revision = ++this.#revision
    for (const { name, offers } of memberViews().filter(isLiving)) {
      if (name === selfName || !offers) continue
      this.#forgottenRevision =
        this.#revisionByFilter.setNewest(offers, revision) ?? this.#forgottenRevision
    }
    for (const name of this.#used) if (!handlers.has(name)) this.#used.delete(name)
    const names = handlers.names().filter((name) => !isInternal(name))
    const { low, high } = hashOf(JSON.stringify(names.sort()))
    this.#own = { id: `${low} ${high}`, names, revision }
    return this.#own
  }

  has(name: string): boolean {
    return this.#parts.handlers.has(name)
  }

  /** A keyed request has come for this handler. */
  noteUse(name: string): void {
    if (this.has(name)) this.#used.add(name)
  }

  /** The handlers that are known to get keyed requests. */
  keyedNames(): readonly string[] {
    const { handlers } = this.#parts
    return this.read().names.filter((name) => this.#used.has(name) || handlers.runsInTurn(name))
  }

  /** Whether a member that visibly has another set has offered this handler, since this node had the given set. */
  wasOfferedApart(name: string, { names, revision }: HandlerSet): boolean {
    this.read()
    const differs = (filter: string) =>
      !names.includes(name) || names.some((own) => !mayContain(filter, own))
    return (
      this.#forgottenRevision >= revision ||
      [...this.#revisionByFilter].some(
        ([filter, last]) => last >= revision && mayContain(filter, name) && differs(filter),
      )
    )
  }
}
