// Judges a roll call, by which members found a term without a quorum of the last one. It has no clock and no I/O, and
// `npm run verify votes` enumerates it. roll-call.ts collects the facts.
//
// Invariant, which roll-call.ts asserts: a roll call passes only if no process that could vote in another term is unaccounted for.
// An ended seat is never just subtracted from a quorum: it may have chosen a successor first, which only the other members can reveal.

import type { Absentee } from './messages.ts'

/** With `hasSuccessor`, another process has its name now, and has answered. */
type Absent = Absentee & { readonly hasSuccessor?: boolean }

export interface RollCallFacts {
  /** The option `splitBrain: 'allow'`: silence counts as an end. */
  readonly allowsSplit: boolean
  /** Some member knows a term. Otherwise this is a cold start. */
  readonly hasTerm: boolean
  /** Living members that have not answered, and those of another release. */
  readonly unheard: readonly string[]
  readonly outdated: readonly string[]
  /** Seats, and members that may have got a seat, which have neither answered nor ended. */
  readonly absent: readonly Absent[]
  /** Undefined if a name or function gives no answer. */
  readonly seeds: SeedFacts | undefined
  /** A running cluster may be about to find a member. */
  readonly isSought: boolean
  /** A member that may hold a lease fell silent less than a lease ago. */
  readonly mayLackLeases: boolean
}

export interface SeedFacts {
  /** A name or function lists all instances. Fixed seeds may name a host that is down for good. */
  readonly isComplete: boolean
  /** The number of listed addresses with a member. */
  readonly reached: number
  /** The listed addresses at which a process may run that is no member. */
  readonly silent: readonly string[]
}

export type Obstacle =
  | {
      readonly kind: 'outdated' | 'unchecked' | 'unheard' | 'seeds'
      readonly names: readonly string[]
    }
  | {
      readonly kind: 'absent'
      readonly names: readonly string[]
      readonly addresses: readonly string[]
      /** The names that a member has again. That may be this one. */
      readonly reused: readonly string[]
      /** The wait ends when the seeds have dropped them. */
      readonly isComplete: boolean
    }
  | { readonly kind: 'fenced' | 'no-listing' | 'overruled' | 'starting' | 'leases' | 'only-leaves' }

/** Undefined if the members that have answered may found a term. */
export function judgeRollCall(facts: RollCallFacts): Obstacle | undefined {
  const { absent, allowsSplit, hasTerm, outdated, seeds, unheard } = facts
  if (outdated.length > 0) return { kind: 'outdated', names: outdated }
  if (absent.length > 0 && !allowsSplit) return absenceOf(absent, seeds?.isComplete ?? true)
  if (unheard.length > 0) return { kind: 'unheard', names: unheard }
  if (!hasTerm && facts.isSought) return { kind: 'starting' }
  if (allowsSplit) return undefined
  if (seeds === undefined) return hasTerm ? leasesOf(facts) : { kind: 'no-listing' }
  return areSeedsAccounted(seeds, hasTerm)
    ? leasesOf(facts)
    : { kind: 'seeds', names: seeds.silent }
}

export function absenceOf(absent: readonly Absent[], isComplete: boolean): Obstacle {
  const names = [...new Set(absent.map(({ name }) => name))]
  const addresses = [...new Set(absent.map(({ address }) => address))]
  const reused = absent.filter(({ hasSuccessor }) => hasSuccessor).map(({ name }) => name)
  return { kind: 'absent', names, addresses, reused, isComplete }
}

/** Two cold starts with fixed seeds share a seed if each reaches more of them than it misses. */
function areSeedsAccounted({ isComplete, reached, silent }: SeedFacts, hasTerm: boolean): boolean {
  return silent.length === 0 || (!isComplete && (hasTerm || reached > silent.length))
}

function leasesOf({ mayLackLeases }: RollCallFacts): Obstacle | undefined {
  return mayLackLeases ? { kind: 'leases' } : undefined
}
