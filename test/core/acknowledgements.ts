// Builds acknowledgements of feeds, for tests that act as another member.

import { hashOfKey } from '../../src/core/state/feed-hash.ts'
import type { Acknowledgement } from '../../src/core/wire/acknowledgement.ts'

const NOTHING = { generation: 0, base: 0 }

/** An acknowledgement from a member without any data, changed by `said`. */
export function wordTo(name: string, said: Partial<Acknowledgement> = {}): Acknowledgement {
  return {
    to: hashOfKey(name).high,
    ...NOTHING,
    shared: NOTHING,
    written: NOTHING,
    ahead: undefined,
    sharedAhead: undefined,
    ...said,
  }
}
