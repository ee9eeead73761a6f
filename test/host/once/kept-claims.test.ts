// A voter keeps each claim for as long as its run may use the key, and no longer.

import { expect, test } from 'vitest'
import { readClaim } from '../../../src/host/once/claim-messages.ts'
import { Claims, DEPARTED } from '../../../src/host/once/claims.ts'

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
