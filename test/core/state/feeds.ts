// Small deltas and stores for the tests of replicated state.

import type { StoreLimits } from '../../../src/core/state/room.ts'
import { Store } from '../../../src/core/state/store.ts'
import type { Delta } from '../../../src/core/wire/state-parts.ts'

const LIMITS: StoreLimits = {
  feedKeysMax: 99,
  feedBytesMax: 9999,
  feedsMax: 999,
  keysMax: 999,
  bytesMax: 99_999,
  gapsMax: 99,
}

/** A delta with one key, written at its last version. */
export function delta(name: string, above: number, upTo: number, generation = 1): Delta {
  const entries = [
    { key: 'k', version: upTo, kind: 'set', value: Uint8Array.of(upTo), ttlMs: undefined } as const,
  ]
  const range = { gcVersion: 0, whole: false, above, upTo, aboveGaps: [] }
  return { name, generation, channel: 0, ...range, entries }
}

/** A store with one feed of each of these members. */
export function storeOf(...names: readonly string[]): Store {
  const store = new Store(LIMITS)
  for (const name of names) store.admit(delta(name, 0, 1), 0)
  return store
}

/** Drops a feed. Returns its keys as deleted. */
export function drop(store: Store, key: string) {
  const feed = store.find(key)
  if (feed === undefined) throw new Error(`the store has no feed ${key}`)
  return store.drop(feed).keys
}
