// The members that keep rows of one table, as this node knows them. Sends nothing and has no timers.

import { Placement } from './placement.ts'

/** One process of a member. It is replaced on each change, so another object means that it may lack rows. */
export interface Keeper {
  /** `silent`: it did not answer. `absent`: it does not have this table. */
  readonly state: 'keeps' | 'leaving' | 'silent' | 'absent'
  /** Undefined until the member has sent its status. */
  processId?: string | undefined
  /** It is in the member table, and has not been asked whether it has this table. */
  isPresumed?: boolean
}

export class Keepers {
  readonly #keeperByName = new Map<string, Keeper>()
  readonly #silent = new Set<string>()
  readonly #onChange: () => void
  #placement: Placement | undefined

  /** `onChange` is called when the placement changes. */
  constructor(selfName: string, onChange: () => void) {
    this.#keeperByName.set(selfName, { state: 'keeps' })
    this.#onChange = onChange
  }

  get placement(): Placement {
    this.#placement ??= new Placement(
      new Map([...this.#keeperByName].filter(([, { state }]) => state === 'keeps')),
    )
    return this.#placement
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

  countAbsent(): number {
    return [...this.#keeperByName.values()].filter(({ state }) => state === 'absent').length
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
    if (known?.state === 'keeps' || next?.state === 'keeps') {
      this.#placement = undefined
      this.#onChange()
    }
    return true
  }
}

/** A process that leaves never returns, although an earlier answer of it may be read later. */
function isCovered(known: Keeper, next: Keeper): boolean {
  if (next.isPresumed || known.processId !== next.processId) return false
  return known.state === next.state || (known.state === 'leaving' && next.processId !== undefined)
}
