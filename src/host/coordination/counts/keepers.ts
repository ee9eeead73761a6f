// What this node knows of the role of each member, and the placement that follows from it. Sends nothing and has no timers.
//
//   role      the member                                    keeps counts
//   owner     has a limiter                                 yes
//   standby   has none, or is too slow to answer hits       only while fewer than two members are owners
//   none      leaves, only dials out, or has no such table  no, and it sends its counts away
//
// Each message has the status of its sender. A member that has sent none is a standby, unless it shows the mark of an owner
// in the member table. Only members among many show that mark, since they cannot all ask each other.
// A member that is *passed over* has not answered (courier.ts), and keeps no counts until it does.

import { isLiving, MARK, type MemberView, type Millis } from '../../../core/index.ts'
import { listOf, numberOf, textOf } from '../../base/fields.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import type { CoordinationHost } from '../base/host.ts'
import { FEW, mayKeep } from '../base/roster.ts'
import { ASK_MS } from '../base/times.ts'
import { Placement, REPLICAS } from './placement.ts'

export type Role = 'owner' | 'standby' | 'none'

/** The version rises with each change of the role, since a detour may overtake an earlier message. */
export type Status = readonly [name: string, process: string, role: Role, version: number]

export interface Keeper {
  role: Role
  /** Empty until the member has sent its status. */
  process: string
  /** A late message of this process says nothing about its successor. One after `untilMs` shows that the order was the reverse. */
  former?: { readonly process: string; readonly untilMs: Millis } | undefined
  version: number
  /** Changes whenever the member may have lost or missed rows. */
  life: number
  isPassedOver: boolean
}

/** `before` is undefined for a member that was unknown. */
type OnChange = (name: string, before: Readonly<Keeper> | undefined) => void

export class Keepers {
  readonly self: Keeper
  readonly passedOver = new Set<string>()
  readonly #host: CoordinationHost
  readonly #keeperByName = new Map<string, Keeper>()
  readonly #onChange: OnChange
  #placement: Placement | undefined
  #lives = 0

  constructor(host: CoordinationHost, onChange: OnChange) {
    this.#host = host
    this.#onChange = onChange
    this.self = this.#recordOf(host.selfName)
    this.self.process = host.processId
  }

  get placement(): Placement {
    this.#placement ??= this.#place()
    return this.#placement
  }

  /** All counts use the same standbys, so that the others need not follow the table. */
  #place(): Placement {
    const names = this.#owners()
    const standbys = names.length < REPLICAS ? this.#standbys(REPLICAS - names.length) : []
    const lives = [...names, ...standbys].map((name) => [name, this.#recordOf(name).life] as const)
    return new Placement(new Map(lives), names.length > 0 ? names : standbys.slice(0, 1))
  }

  #owners(): string[] {
    const isOwner = ([, one]: [string, Keeper]) => one.role === 'owner' && !one.isPassedOver
    return [...this.#keeperByName].filter(isOwner).map(([name]) => name)
  }

  #standbys(count: number): readonly string[] {
    const { roster, selfName } = this.#host
    const isStandby = (name: string) =>
      (this.get(name)?.role ?? 'standby') === 'standby' && !this.passedOver.has(name)
    const names = [...new Set(roster.names).add(selfName)].filter(isStandby)
    return new Rendezvous(names).nearest('standbys', count)
  }

  get(name: string): Readonly<Keeper> | undefined {
    return this.#keeperByName.get(name)
  }

  /** The other members that have sent their status. */
  acquaintances(): readonly string[] {
    const hasSpoken = ([, one]: [string, Keeper]) => one.process !== '' && one !== this.self
    return [...this.#keeperByName].filter(hasSpoken).map(([name]) => name)
  }

  statusOf(name: string): Status {
    const { process, role, version } = this.#recordOf(name)
    return [name, process, role, version]
  }

  /** The other owners, if they are few. */
  fewOwners(): readonly string[] {
    const owners = this.#owners().filter((name) => name !== this.#host.selfName)
    return owners.length <= FEW ? owners : []
  }

  setOwnRole(role: Role): void {
    this.#change(this.#host.selfName, { role, version: this.self.version + 1 })
  }

  /** Takes the status of a member from the member itself. */
  noteStatus([name, process, role, version]: Status): void {
    const known = this.get(name)
    const { clock } = this.#host
    if (known === this.self) return
    if (known?.former?.process === process && clock.now() < known.former.untilMs) return
    if (known === undefined && this.#host.roster.view(name)?.status === 'left') return
    const isSame = known?.process === process
    if (isSame && version <= known.version) {
      if (known.isPassedOver) this.#change(name, { isPassedOver: false })
    } else if (known?.process === '' && known.role === role && !known.isPassedOver)
      Object.assign(known, { process, version })
    else {
      const replaced = known && { process: known.process, untilMs: clock.now() + ASK_MS }
      const former = isSame ? known.former : replaced
      this.#change(name, { process, former, role, version, isPassedOver: false })
    }
  }

  /** Takes the status of a member from a third one, if that is news. */
  noteHearsay([name, process, role, version]: Status): void {
    const known = this.get(name)
    if (known === this.self || this.passedOver.has(name) || this.#host.roster.isGone(name)) return
    const isNews = known?.process
      ? known.process === process && version > known.version
      : known?.role !== role
    if (isNews) this.#change(name, { process, role, version })
  }

  /** A member that has failed may have become a keeper again by a message of its own. */
  passOver(name: string): void {
    const { roster } = this.#host
    if (roster.isSelf(name) || this.passedOver.has(name)) return
    if (roster.view(name) === undefined) this.#forget(name)
    else if (this.get(name) || !roster.isGone(name)) this.#change(name, { isPassedOver: true })
  }

  /** For a member that has no table of counts. */
  exclude(name: string): void {
    const known = this.get(name)
    if (known?.role !== 'none' || known.isPassedOver)
      this.#change(name, { role: 'none', isPassedOver: false })
  }

  /** Follows the member table. A member that has failed may return with its counts, and must then learn what it has missed. */
  memberChanged(member: MemberView, hasRestarted: boolean): void {
    const { name, status, hasCrashed } = member
    const known = this.get(name)
    if (known === this.self) return
    if (!isLiving(member) || this.#host.roster.view(name) === undefined) {
      const mayReturn = status === 'dead' && !hasCrashed && this.#host.roster.view(name)
      if (!mayReturn || !known?.process) this.#forget(name)
      else if (!known.isPassedOver) this.#change(name, { isPassedOver: true })
    } else if (known?.process) {
      if (hasRestarted) this.#change(name, {})
    } else {
      const role = !mayKeep(member) ? 'none' : isMarked(member) ? 'owner' : 'standby'
      if (hasRestarted || role !== known?.role) this.#change(name, { role })
    }
  }

  #forget(name: string): void {
    const before = this.get(name)
    this.#keeperByName.delete(name)
    this.passedOver.delete(name)
    this.#placement = undefined
    if (before !== undefined) this.#onChange(name, before)
  }

  #change(name: string, news: Partial<Keeper>): void {
    const known = this.get(name)
    const before = known && { ...known }
    const keeper = Object.assign(this.#recordOf(name), news, { life: ++this.#lives })
    if (keeper.isPassedOver) this.passedOver.add(name)
    else this.passedOver.delete(name)
    this.#placement = undefined
    this.#onChange(name, before)
  }

  #recordOf(name: string): Keeper {
    return this.#keeperByName.getOrInsertComputed(name, () => {
      return { role: 'standby', process: '', version: 0, life: ++this.#lives, isPassedOver: false }
    })
  }
}

export const isMarked = (view: MemberView | undefined) => !!view?.marks?.includes(MARK.counts)

/** Throws if the value is not a status. */
export function readStatus(value: unknown): Status {
  const [name, process, role, version] = listOf(value, 4)
  const known = role === 'owner' || role === 'standby' ? role : 'none'
  return [textOf(name), textOf(process), known, numberOf(version)]
}
