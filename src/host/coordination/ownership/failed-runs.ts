// Decides when the failures of a shard's handlers may mean that a store refuses its token.
//
// In a split brain, the other side may serve a shard under a higher token. If that side then stops, no merge shows this,
// and only the store knows. Its refusal makes every further edit of the key fail. So the shard gives up its leases and
// takes a new token, at most once in each lease. Ordinary errors leave it alone: they do not come in a row, the
// application takes no token, or no member was ever lost.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { KeyedCall } from '../../messaging/requests/keyed-calls.ts'
import { LEASE_MS } from '../base/times.ts'

const IN_A_ROW = 3
const KEYS_MAX = 64

/** The failures during one tenure. */
export class FailedRuns {
  readonly #sinceMs: Millis
  #countByKey: BoundedMap<string, number> | undefined

  constructor(sinceMs: Millis) {
    this.#sinceMs = sinceMs
  }

  noteSuccess(call: KeyedCall): void {
    if (this.#countByKey?.size) this.#countByKey.delete(keyOf(call))
  }

  /** Returns whether a new token is worth a try. */
  noteFailure(call: KeyedCall, nowMs: Millis): boolean {
    this.#countByKey ??= new BoundedMap(KEYS_MAX)
    const count = (this.#countByKey.get(keyOf(call)) ?? 0) + 1
    this.#countByKey.setNewest(keyOf(call), count)
    return count >= IN_A_ROW && nowMs >= this.#sinceMs + LEASE_MS
  }
}

/** A handler that only reads from memory still succeeds, so each handler counts apart. */
const keyOf = ({ keyId, name }: KeyedCall) => `${keyId} ${name}`
