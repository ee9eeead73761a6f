// One round over all seeds. It passes on addresses while other names are still being resolved, and
// builds the result at the end. Each address is dialled once, even if several seeds have it.

import { setImmediate } from 'node:timers'
import type { Address, JoinTarget } from '../core/index.ts'
import type { Resolved, UnresolvedSeed } from '../host/index.ts'

export class ResolveRound {
  readonly #onTargets: ((targets: readonly JoinTarget[]) => void) | undefined
  /** Addresses that were passed on, or are in the result. */
  readonly #taken = new Map<Address['key'], JoinTarget>()
  #waiting: JoinTarget[] = []

  constructor(onTargets: ((targets: readonly JoinTarget[]) => void) | undefined) {
    this.#onTargets = onTargets
  }

  /**
   * Adds addresses. They are passed on in the next event loop iteration, so that the many seeds
   * without a look-up go together, or with the result if that comes first.
   */
  add(targets: readonly JoinTarget[]): void {
    if (this.#onTargets === undefined) return
    if (this.#waiting.length === 0) setImmediate(() => this.#handOn())
    this.#waiting.push(...targets)
  }

  /** Returns the result with all targets, those included that were not passed on yet. */
  end(targets: readonly JoinTarget[], failures: readonly UnresolvedSeed[]): Resolved {
    this.#takeNew(targets)
    return { targets: [...this.#taken.values()], failures }
  }

  #handOn(): void {
    const fresh = this.#takeNew(this.#waiting.splice(0))
    if (fresh.length > 0) this.#onTargets?.(fresh)
  }

  #takeNew(targets: readonly JoinTarget[]): readonly JoinTarget[] {
    return targets.filter((target) => {
      const isNew = !this.#taken.has(target.address.key)
      if (isNew) this.#taken.set(target.address.key, target)
      return isNew
    })
  }
}
