// A voter keeps each claim for as long as its run may use the key, and no longer.

import { expect, test } from 'vitest'
import { readClaim } from '../../../src/host/coordination/leases/protocol/claim-messages.ts'
import { Claims, DEPARTED } from '../../../src/host/coordination/leases/protocol/claims.ts'
import {
  UnknownHolders,
  type UnknownHoldersParts,
} from '../../../src/host/coordination/leases/voter/unknown-holders.ts'

const claimOf = (run: string, ttlMs: number, fields = {}) =>
  readClaim({ key: 'k', run, holder: run, ttlMs, ...fields }, 0)

test.each([
  ['a lock before its first renewal', { isTentative: true }, {}],
  ['a lease of a holder whose clock is behind', { sinceMs: 1 }, { sinceMs: 2 }],
  ['a running job', {}, { isDone: true }],
  ['a finished job', { isDone: true }, { isDone: true }],
])('%s outlasts the late copy of another run, in either order', (_, own, other) => {
  const both = [claimOf('live', 30_000, own), claimOf('late', 1000, other)]
  for (const order of [both, [...both].reverse()]) {
    const claims = new Claims({ fateOf: () => 'alive' })
    for (const claim of order) claims.merge(claim, 0)
    expect(claims.keys(2000)).toEqual(['k'])
    expect(claims.acquire(claimOf('next', 30_000), 2000)?.run).toBe('live')
  }
})

test('a late copy does not tie a departed run to the fate of its name again', () => {
  const claims = new Claims({ fateOf: () => 'ended' })
  claims.merge(claimOf('a', 1000, { address: DEPARTED }), 0)
  claims.merge(claimOf('a', 2000, { address: '10.0.0.1:7946' }), 0)
  expect(claims.get('k', 1)?.run).toBe('a')
})

test.each([
  { holder: 'unknown', kept: undefined, told: ['other'] },
  { holder: 'known', kept: 'known', told: [] },
])(
  "another member's verdict ends a claim only if its holder is unknown: $holder",
  ({ holder, ...expected }) => {
    const [claims, told] = [new Claims({ fateOf: () => 'alive' }), [] as string[]]
    const roster = {
      view: (name: string) => (name === 'known' ? {} : undefined),
      nearest: () => ['self', 'other'],
    }
    const unknown = new UnknownHolders({
      host: {
        clock: { now: () => 0 },
        roster,
        selfName: 'self',
      } as unknown as UnknownHoldersParts['host'],
      claims,
      tell: (member) => told.push(member),
      withdraw: ({ key, run }) => claims.withdraw(key, run, 0),
    })
    claims.merge(claimOf(holder, 1000), 0)
    unknown.takeReport({ key: 'k', run: holder })
    unknown.takeReport({ key: 'k', run: holder })
    expect({ kept: claims.get('k', 0)?.run, told }).toEqual(expected)
  },
)
