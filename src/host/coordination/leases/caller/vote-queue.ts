// Counts the votes of `claim` and `once` in the budget. A vote takes far more heap than a call that
// waits, so a batch that would use up the budget votes in portions, in the order of its calls.

import type { Millis } from '../../../../core/index.ts'
import type { Settle, WaitGroup } from '../../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../../base/budget.ts'
import type { CallWait } from './call-wait.ts'
import { CROWDED } from './misses.ts'

/** Votes may take this share of what is still free. */
const FREE_SHARE = 0.25

export class VoteQueue {
  readonly #calls: Budget
  readonly #votes: Budget
  readonly #pauses: WaitGroup
  readonly #waiting = new Set<Settle<void>>()

  constructor(calls: Budget, pauses: WaitGroup) {
    this.#calls = calls
    this.#votes = calls.part()
    this.#pauses = pauses
  }

  /** Begins the vote after the join: at once if it has room, and otherwise within this time. */
  async run<T>(
    wait: CallWait,
    withinMs: Millis,
    joined: Promise<void> | undefined,
    vote: () => Promise<T>,
  ): Promise<T> {
    // The budget must have room for the lease of a job, since nothing refuses the call later.
    const costBytes = wait.call.kind === 'once' ? COST_BYTES.lease : COST_BYTES.queuedLock
    const voteBytes = COST_BYTES.keyCall - costBytes
    this.#calls.add(costBytes)
    try {
      await joined
      if (this.#waiting.size > 0 || this.#votes.exceeds(FREE_SHARE))
        await this.#awaitRoom(wait, withinMs)
      this.#votes.add(voteBytes)
      return await vote().finally(() => this.#endVote(voteBytes))
    } finally {
      this.#calls.remove(costBytes)
    }
  }

  #endVote(voteBytes: number): void {
    this.#votes.remove(voteBytes)
    const [next] = this.#waiting
    next?.resolve()
  }

  #awaitRoom(wait: CallWait, withinMs: Millis): Promise<void> {
    const begin = (settle: Settle<void>) => {
      this.#waiting.add(settle)
      return () => this.#waiting.delete(settle)
    }
    const limits = wait.voteLimits
    const { signal, timeoutMs = withinMs } = limits
    const waiting = timeoutMs < withinMs ? limits : { signal, timeoutMs: withinMs }
    return wait.until(begin, { waiting, group: this.#pauses, cause: CROWDED })
  }
}
