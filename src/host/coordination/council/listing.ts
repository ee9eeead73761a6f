// Reads the addresses that the seeds list now. A name or a function is evidence from outside the cluster: it tells a
// lost host from a partition.
//
// Members take over from a silent seat only after the seeds have not listed it for `DELISTED_MS`. Some names
// list only healthy instances, so that seat may still run. It therefore looks itself up while members are missing, and
// is fenced when it finds itself dropped, or gets no answer. Its votes then count for nothing until the next roll call.

import type { JoinTarget, Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { hashOf } from '../../base/rendezvous.ts'
import type { ResolveSeeds } from '../../members/resolver.ts'

/** A DNS cache of 30 s, one look-up, and a default lease. */
export const DELISTED_MS = 65_000
export const LOOK_UP_MS = 5000
/** A seat is fenced after this time without an answer. Others forget what they have seen after as long. */
export const BLIND_MS = 30_000
const CHANGING_SEED = /^(dns:|srv:(?!\d+$)|join\(\))/

export interface Listed {
  readonly targetByAddress: ReadonlyMap<string, JoinTarget>
  /** The fixed seeds that got no answer from the name server. */
  readonly unresolved: readonly string[]
}

export interface ListingParts {
  readonly clock: Clock
  readonly resolve: ResolveSeeds
  readonly seeds: readonly string[]
}

export class Listing {
  /** Identifies the seeds if they follow the instances of a service; empty for fixed seeds. */
  readonly source: string
  readonly #parts: ListingParts
  readonly #unlistedMsByAddress = new Map<string, Millis>()
  #last: Listed | undefined
  #answeredMs = Number.NEGATIVE_INFINITY

  constructor(parts: ListingParts) {
    const changing = parts.seeds.filter((seed) => CHANGING_SEED.test(seed))
    this.#parts = parts
    this.source = changing.length === 0 ? '' : hashOf(changing.sort().join()).low.toString(36)
  }

  /** Undefined if a name or function gives no answer. */
  async lookUp(): Promise<Listed | undefined> {
    const { clock, resolve, seeds } = this.#parts
    if (seeds.length === 0) return { targetByAddress: new Map(), unresolved: [] }
    const { targets, failures } = await resolve(seeds, { isExact: true })
    const unresolved = failures.filter(({ isAbsent }) => !isAbsent).map(({ seed }) => seed)
    if (unresolved.some((seed) => CHANGING_SEED.test(seed))) return undefined
    const targetByAddress = new Map(targets.map((target) => [String(target.address), target]))
    for (const address of this.#unlistedMsByAddress.keys())
      if (targetByAddress.has(address) || this.#isStale) this.#unlistedMsByAddress.delete(address)
    this.#answeredMs = clock.now()
    this.#last = { targetByAddress, unresolved }
    return this.#last
  }

  get #isStale(): boolean {
    return this.#parts.clock.now() >= this.#answeredMs + BLIND_MS
  }

  /** Whether the seeds have not listed an address for long enough. The time counts from the first such question. */
  isDelisted(address: string): boolean {
    const isUnlisted = this.source !== '' && this.#last?.targetByAddress.has(address) === false
    if (!isUnlisted || this.#isStale) return false
    const sinceMs = this.#unlistedMsByAddress.get(address) ?? this.#answeredMs
    this.#unlistedMsByAddress.set(address, sinceMs)
    return this.#answeredMs >= sinceMs + DELISTED_MS
  }

  /** Whether there has been no answer for too long since members went missing. */
  isBlind(missingSinceMs: Millis): boolean {
    return this.#isStale && this.#parts.clock.now() >= missingSinceMs + BLIND_MS
  }
}
