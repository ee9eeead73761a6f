// The types of the resolver, which converts the option `join` to addresses. The platform provides
// it; `seed-joiner.ts` calls it again and again.

import type { JoinTarget } from '../../core/index.ts'
import { ofNode, partOf, VALUES, type Values } from '../base/copies.ts'

export interface Resolved {
  readonly targets: readonly JoinTarget[]
  /** Seeds without an address, with the reason. */
  readonly failures: readonly UnresolvedSeed[]
}

export interface UnresolvedSeed {
  readonly seed: string
  /** `syntax`: not a seed at all. `name`: the name has no address. `timeout`: no answer in time. */
  readonly reason: 'syntax' | 'name' | 'timeout'
  readonly detail: string
  /** The source has answered, and lists no instance. */
  readonly isAbsent?: true
}

export interface ResolveOptions {
  /**
   * Receives addresses as soon as a seed has some while others are still being resolved. Also
   * called after the time limit, for names that were answered late.
   */
  readonly onTargets?: ((targets: readonly JoinTarget[]) => void) | undefined
  /** The result has all addresses, and none that an earlier look-up has found while the name server now fails. */
  readonly isExact?: boolean | undefined
  /** Aborting ends the look-ups that are under way. */
  readonly signal?: AbortSignal | undefined
}

/**
 * Resolves seeds, all at the same time. Never rejects and never hangs: seeds that cannot be
 * resolved are among the failures. The result holds all targets, including those that `onTargets`
 * received before.
 */
export type ResolveSeeds = (seeds: readonly string[], options?: ResolveOptions) => Promise<Resolved>

const OWN_RESOLVER = 'own resolver of seeds'

/** Notes that the seeds of a node are no names of the DNS, as in a virtual cluster. */
export function setOwnResolver(node: object, resolve: ResolveSeeds): void {
  ofNode(node, OWN_RESOLVER, () => resolve)
}

export function ownResolverOf(node: object): ResolveSeeds | undefined {
  return partOf<Values>(node, VALUES)?.get(OWN_RESOLVER) as ResolveSeeds | undefined
}
