// Finds the member that owns a key, and reports when keys move. Starts with the first call, so that
// nodes that never use it have no cost.
//
// The member table does not show that this node has lost a lease and got it back. So after each lease (shard.ts),
// this node owns no key of that group until the listeners of `owners-change` have been called.

import type { MemberView, Millis } from '../../../core/index.ts'
import type { NodeOwnership, OwnerFilter } from '../../api/ownership-api.ts'
import { checkFunction, checkNumber, checkOwnerFilter, checkText } from '../../base/arguments.ts'
import type { Clock } from '../../base/clock.ts'
import { groupOf, placeOf } from '../../base/key-groups.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import type { Hub } from '../../messaging/events/hub.ts'
import { wireName } from '../../messaging/messages/checks.ts'
import type { Providers } from '../../messaging/requests/providers.ts'
import { SteadyMembers } from './steady-members.ts'

/** How long a member must be alive before it takes keys, and failed before it loses them. */
export const HOLD_MS = 1000
/** Filters whose members are remembered. More than these are looked up for each call. */
const FILTERS_MAX = 16

export interface OwnershipParts {
  readonly clock: Clock
  readonly hub: Hub
  readonly providers: Providers
  readonly selfName: string
  readonly memberViews: () => readonly MemberView[]
  readonly memberView: (name: string) => MemberView | undefined
  /** Called when these members own keys from now on, own none any more, or have other tags. */
  readonly onChange: (members: readonly string[]) => void
}

export class Ownership implements NodeOwnership {
  readonly #parts: OwnershipParts
  readonly #rendezvousByFilter = new Map<string, Rendezvous>()
  readonly #changed = new Set<string>()
  readonly #absencesByGroup = new Map<number, number>()
  #steady: SteadyMembers | undefined
  #metMs: Millis | undefined

  constructor(parts: OwnershipParts) {
    this.#parts = parts
  }

  readonly owner: NodeOwnership['owner'] = (key, filter) => {
    checkText('key', key)
    const group = groupOf(key)
    const counts = this.#absencesByGroup.has(group) ? this.#isOther : undefined
    return this.#rendezvousOf(filter).first(placeOf(group), counts)
  }

  readonly owners: NodeOwnership['owners'] = (key, count, filter) => {
    checkText('key', key)
    const fits = (value: number) => Number.isSafeInteger(value) && value >= 1
    checkNumber('count', count, { fits, expected: 'a whole number from 1' })
    const [group, rendezvous] = [groupOf(key), this.#rendezvousOf(filter)]
    const place = placeOf(group)
    if (!this.#absencesByGroup.has(group)) return rendezvous.nearest(place, count)
    return rendezvous
      .nearest(place, count + 1)
      .filter(this.#isOther)
      .slice(0, count)
  }

  readonly #isOther = (name: string): boolean => name !== this.#parts.selfName

  readonly onOwner: NodeOwnership['onOwner'] = (key, listener, filter) => {
    checkFunction('listener', listener)
    let previous = this.owner(key, filter)
    return this.#parts.hub.on('owners-change', () => {
      const owner = this.owner(key, filter)
      if (owner === previous) return
      const change = { owner, previous }
      previous = owner
      return listener(change)
    })
  }

  /** Calls `then` when the listeners have seen that the keys of a group are elsewhere. */
  readonly reportAbsence = (group: number, then: () => void): void => {
    const { clock, hub, selfName } = this.#parts
    const absences = this.#absencesByGroup
    const end = () => {
      const count = (absences.get(group) ?? 1) - 1
      if (count > 0) absences.set(group, count)
      else absences.delete(group)
      this.#noteChange(selfName)
      then()
    }
    absences.set(group, (absences.get(group) ?? 0) + 1)
    this.#noteChange(selfName)
    clock.soon(() => hub.afterListeners(end))
  }

  /** Follows the member table from now on. */
  begin(): SteadyMembers {
    this.#steady ??= new SteadyMembers({
      ...this.#parts,
      holdMs: HOLD_MS,
      metMs: this.#metMs,
      onChange: (name) => this.#noteChange(name),
    })
    return this.#steady
  }

  /** Call this after each change of a member. */
  memberChanged(view: MemberView): void {
    if (view.name !== this.#parts.selfName) this.#metMs ??= this.#parts.clock.now()
    this.#steady?.memberChanged(view)
  }

  /** Gives the keys of this node away. Returns false if no call has asked for owners. */
  leave(): boolean {
    this.#steady?.leave()
    return this.#steady !== undefined
  }

  close(): void {
    this.#steady?.close()
  }

  #rendezvousOf(filter: OwnerFilter | undefined): Rendezvous {
    if (filter !== undefined) checkOwnerFilter(filter)
    const { tagsByName } = this.begin()
    if (filter?.handler !== undefined) {
      const { providers } = this.#parts
      providers.onChange ??= (name) => this.#noteChange(name)
      return providers.rendezvous(wireName(filter.handler), filter.tags)
    }
    const entries = Object.entries(filter?.tags ?? {})
    const text = entries.length === 0 ? '' : JSON.stringify(entries)
    const known = this.#rendezvousByFilter.get(text)
    if (known !== undefined) return known
    const matching = [...tagsByName].filter(([, has]) =>
      entries.every(([key, value]) => has.get(key) === value),
    )
    const rendezvous = new Rendezvous(matching.map(([name]) => name))
    if (this.#rendezvousByFilter.size < FILTERS_MAX) this.#rendezvousByFilter.set(text, rendezvous)
    return rendezvous
  }

  /** Reports once in an event loop iteration, since a join can bring thousands of members. */
  #noteChange(name: string): void {
    const { clock, onChange } = this.#parts
    this.#rendezvousByFilter.clear()
    this.#changed.add(name)
    if (this.#changed.size > 1) return
    clock.soon(() => {
      const members = [...this.#changed]
      this.#changed.clear()
      onChange(members)
    })
  }
}
