// Lists the limits on replicated state and the rules for invalid input, each with its test. It fails
// when such a test is renamed or removed.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { root } from './pages.ts'

const WIRE = 'test/core/state/limits-wire.test.ts'
const HELD = 'test/core/state/limits-held.test.ts'
const TAKEN = 'test/scenarios/state/limits-taken.test.ts'
const SLOTS = 'test/core/state/lattices/limits.test.ts'
const OWN = 'test/scenarios/state/limits.test.ts'

const INVALID_ABOVE = 'are invalid above the limit'

/** The limit, the file of its test, and a text in that file. */
const TESTED: readonly (readonly [limit: string, path: string, words: string])[] = [
  ['bytes of a key, of a value', OWN, 'keys of 256 bytes and values of 64 KiB are the largest'],
  ['the same, of a shared value', OWN, 'shared values of 64 KiB are the largest'],
  ['the same, in messages', WIRE, "'bytes of a key'"],
  ['a value in a packet', TAKEN, 'values of up to 900 bytes travel by packet'],
  ['own keys', OWN, '10 000 keys of one member are the most'],
  ['bytes of own keys', OWN, 'a member may have 8 MiB'],
  ['keys of one member', HELD, 'holds at most 10 000 keys of one member'],
  ['bytes of one member, and in all', HELD, 'holds at most 8 MiB of one member and 64 MiB in all'],
  ['feeds in all', HELD, 'holds at most 20 000 feeds'],
  ['keys in all', HELD, 'holds at most 100 000 keys'],
  ['a warning before that', TAKEN, 'above 1 MiB of own keys there is a warning'],
  ['channels', TAKEN, 'there are two channels'],
  ['gaps of a delta', WIRE, "'gaps of a delta'"],
  ['gaps of a feed', 'test/core/state/replica.test.ts', 'beyond 64 gaps is readable'],
  ['gaps in all', HELD, 'are recorded up to 50 000 in all'],
  ['writers of a slot', SLOTS, 'names at most 4 096 writers'],
  ['custom values without merge rules', SLOTS, 'holds at most 16 custom values'],
  ['bytes of a slot', SLOTS, 'has at most 512 bytes more than the largest value'],
  ['entries of a delta', WIRE, INVALID_ABOVE],
  ['records of a pull', WIRE, 'of more feeds are invalid'],
  ['bytes of a message', WIRE, 'is not decoded above the size of the largest valid one'],
  ['declared lengths', WIRE, 'a declared length'],
  ['inflating', 'test/core/wire/limits.test.ts', 'can give at most 65 536 bytes'],
  ['versions, and the range of a delta', WIRE, "'versions that a delta spans'"],
  [
    'a base never falls',
    'test/core/state/replica.test.ts',
    'all copies are equal after any delivery',
  ],
  ['generations', TAKEN, 'a generation may start up to a day in the future'],
  ['pulls out', 'test/core/state/pulls.test.ts', 'run two at a time, each from another member'],
  ['pulls in', HELD, 'are answered four at a time'],
  ['how long a pull may take', HELD, 'and end after half a minute'],
  ['pieces of a pull', HELD, 'is asked at most 2048 times'],
  ['continuing a pull', 'test/core/state/pulls.test.ts', 'is void after five minutes'],
  ['incomplete deltas', 'test/core/state/pulls.test.ts', 'is kept up to 25 MiB'],
  ['bytes sent for pulls', HELD, 'are limited to 8 MiB a second'],
  ['gossiped bytes', 'test/core/state/limits-gossip.test.ts', 'sends two windows a second'],
  ['gossiped deltas', 'test/core/state/rumor-pool.test.ts', 'holds at most 1 024 deltas'],
  [
    'comparisons answered',
    'test/scenarios/state/edge-cases.test.ts',
    'a flood of comparisons is answered',
  ],
  [
    'invalid messages of a member',
    'test/core/state/invalid-messages.test.ts',
    'not ignored for 19 invalid messages',
  ],
  [
    'further invalid messages',
    'test/core/state/invalid-messages.test.ts',
    'after 1000 invalid messages',
  ],
  ['unknown owners', TAKEN, 'data of unknown owners is rejected and not passed on'],
  ['stamps ahead', 'test/core/state/clock.test.ts', 'a received stamp may be a minute ahead'],
  ['own stamps ahead', 'test/core/state/clock.test.ts', 'are at most a minute ahead'],
  ['a stamp’s counter', 'test/core/state/clock.test.ts', 'after the highest counter'],
  ['a stamp’s time', SLOTS, 'has a time of 48 bits'],
  [
    'tombstones',
    'test/scenarios/state/gone.test.ts',
    'writes of a dead member stay, and others can delete them',
  ],
  [
    'keys that a watch keeps',
    'test/host/state/state-watch.test.ts',
    'as many keys as are kept are told',
  ],
  [
    'a watch that is too slow',
    'test/host/state/state-watch.test.ts',
    'is told to read everything again',
  ],
  [
    'a late event loop',
    'test/core/state/overload.test.ts',
    'no pull starts in the first second of late ticks',
  ],
]

describe('a limit on replicated state has a test', () => {
  test.each(TESTED)('%s', (_limit, path, words) => {
    expect(readFileSync(join(root, path), 'utf8')).toContain(words)
  })
})
