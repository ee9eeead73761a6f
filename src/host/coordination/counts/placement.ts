// Says where counts belong, by rendezvous hashing. The nearest member to a key is its owner, and the next one has a copy.
// A *wide* count has a copy at up to 16 members, so that each side of a partition knows the clients near their limits.

import { Rendezvous } from '../../base/rendezvous.ts'
import { FEW } from '../base/roster.ts'

export const REPLICAS = 2

/** The members that keep counts at one moment. Each change makes a new object, so `===` compares placements. */
export class Placement {
  /** A member that may have lost or missed rows gets another number. */
  readonly lifeByName: ReadonlyMap<string, number>
  readonly #ranking: Rendezvous

  /** `owners` may own a count. The other members only fill the places behind them. */
  constructor(lifeByName: ReadonlyMap<string, number>, owners: Iterable<string>) {
    this.lifeByName = lifeByName
    this.#ranking = new Rendezvous(owners)
  }

  get size(): number {
    return this.lifeByName.size
  }

  ownerOf(key: string): string | undefined {
    return this.#ranking.first(key)
  }

  /** The owner of a count, and the members with its copies. */
  keepersOf(key: string, isWide: boolean): readonly string[] {
    const replicas = isWide ? FEW : REPLICAS
    return replicas >= this.size
      ? [...this.lifeByName.keys()]
      : this.#ranking.nearest(key, replicas)
  }

  /** The keepers of a count that lack it, if those of an earlier placement have it. */
  newKeepersOf(key: string, isWide: boolean, before: Placement): readonly string[] {
    const earlier = before.keepersOf(key, isWide)
    const hasRow = (name: string) =>
      earlier.includes(name) && before.lifeByName.get(name) === this.lifeByName.get(name)
    return this.keepersOf(key, isWide).filter((name) => !hasRow(name))
  }
}
