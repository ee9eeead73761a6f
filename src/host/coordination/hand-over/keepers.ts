// The members that keep rows of one table, as this node knows them. Sends nothing and has no timers.

import { Rendezvous } from '../../base/rendezvous.ts'
import { Placement } from './placement.ts'

/** One process of a member. It is replaced on each change, so another object means that it may lack rows. */
export interface Keeper {
  /** membership.ts explains the states. */
  readonly state: 'keeps' | 'standby' | 'leaving' | 'silent'
  /** Undefined until the member has sent its status. */
  processId?: string | undefined
  /** It is in the member table, and has not been asked whether it has this table. */
  isPresumed?: boolean
}

interface Shape {
  readonly name: string
  readonly replicas: number
}

export class Keepers {
  readonly #keeperByName = new Map<string, Keeper>()
  readonly #silent = new Set<string>()
  readonly #table: Shape
  readonly #onChange: (name: string) => void
  #placement: Placement | undefined

  /** `onChange` is called when the placement changes. */
  constructor(table: Shape, selfName: string, self: Keeper, onChange: (name: string) => void) {
    this.#keeperByName.set(selfName, self)
    this.#table = table
    this.#onChange = onChange
  }

  get placement(): Placement {
    this.#placement ??= this.#place()
    return this.#placement
  }

  /** All rows use the same standbys, so that the others need not follow the table. */
  #place(): Placement {
    const { name, replicas } = this.#table
    const keepers = this.#inState('keeps')
    const standbys = this.#inState('standby')
    const needed = new Rendezvous(standbys.keys()).nearest(name, replicas - keepers.size)
    const ranked = keepers.size > 0 ? [...keepers.keys()] : needed.slice(0, 1)
    for (const one of needed) keepers.set(one, standbys.get(one) as Keeper)
    return new Placement(keepers, ranked)
  }

  #inState(state: Keeper['state']): Map<string, Keeper> {
    const found = new Map<string, Keeper>()
    this.#keeperByName.forEach((keeper, name) => {
      if (keeper.state === state) found.set(name, keeper)
    })
    return found
  }

  get(name: string): Keeper | undefined {
    return this.#keeperByName.get(name)
  }

  /** Whether a member is not presumed, and yet has sent no status. */
  lacksStatus(name: string): boolean {
    const keeper = this.get(name)
    return keeper?.processId === undefined && !keeper?.isPresumed
  }

  /** Returns a test of whether the state of a member has changed since now. */
  watch(name: string): () => boolean {
    const before = this.get(name)
    const processId = before?.processId
    return () => this.get(name) !== before || before?.processId !== processId
  }

  silent(): readonly string[] {
    return [...this.#silent]
  }

  /** The members that have sent a status, and may take rows. */
  confirmed(): readonly string[] {
    const isConfirmed = ([, keeper]: [string, Keeper]) => takesRows(keeper) && !keeper.isPresumed
    return [...this.#keeperByName].filter(isConfirmed).map(([name]) => name)
  }

  /** The number of members that do not use the table. */
  countUnused(): number {
    return this.#inState('standby').size
  }

  /** Makes each other owner count as one that may lack its rows. */
  doubtAll(selfName: string): void {
    for (const [name, keeper] of this.#keeperByName)
      if (name !== selfName && takesRows(keeper)) this.#keeperByName.set(name, { ...keeper })
    this.#placement = undefined
  }

  presume(name: string): void {
    this.set(name, { state: 'keeps', isPresumed: true })
  }

  /** Notes the state of a member; undefined if it is gone. Returns whether that is a change. */
  set(name: string, next: Keeper | undefined): boolean {
    const known = this.#keeperByName.get(name)
    if (known?.isPresumed && next?.state === 'keeps' && !next.isPresumed) {
      known.isPresumed = false
      known.processId = next.processId
      return true
    }
    if (known !== undefined && next !== undefined && isCovered(known, next)) return false
    if (next === undefined) this.#keeperByName.delete(name)
    else this.#keeperByName.set(name, next)
    if (next?.state === 'silent') this.#silent.add(name)
    else this.#silent.delete(name)
    if (takesRows(known) || takesRows(next)) {
      this.#placement = undefined
      this.#onChange(name)
    }
    return true
  }
}

export function takesRows(keeper: Keeper | undefined): boolean {
  return keeper?.state === 'keeps' || keeper?.state === 'standby'
}

/** A process that leaves never returns, although an earlier answer of it may be read later. */
function isCovered(known: Keeper, next: Keeper): boolean {
  if (next.isPresumed || known.processId !== next.processId) return false
  return known.state === next.state || (known.state === 'leaving' && next.processId !== undefined)
}
