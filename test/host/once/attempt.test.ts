// An attempt whose voters are replaced while it asks them.

import { expect, test } from 'vitest'
import { Attempt, type AttemptParts } from '../../../src/host/once/attempt.ts'
import type { Claim } from '../../../src/host/once/claims.ts'
import { Run, type RunParts } from '../../../src/host/once/run.ts'

test.each(['claim', 'lock'] as const)('a %s loses to a run at the new voters', async (kind) => {
  let voters = ['a', 'b', 'c']
  const ask = async (member: string, claim: Claim) => {
    if (claim.isTentative) voters = ['x', 'y', 'z']
    const rival = { ...claim, run: 'other', holder: 'x', stage: 'running', isTentative: undefined }
    return { size: 6, claim: 'abc'.includes(member) ? claim : rival }
  }
  const roster = { view: () => undefined, leaves: new Set(), names: new Set(), size: 6 }
  const runs = { begin: () => ({ id: 'own', recipients: new Set() }), end() {} }
  const paths = { isDoubted: () => false }
  const parts = {
    host: { clock: { now: () => 0, wallOffset: () => 0 }, paths, roster, selfName: 'a' },
    voter: { ask, withdraw() {}, runs },
    pausesOf: () => ({ async pause() {}, throwIfEnded() {} }),
    settling: { widthFor: () => 3 },
    owners: () => voters,
    random: { below: () => 0 },
  } as unknown as AttemptParts & RunParts
  const run = new Run(parts, { kind, name: 'k', key: 'k' })
  const options = { stage: 'running', claimMs: 30_000, withinMs: 15_000, line: 'none' } as const
  const outcome = await new Attempt(parts, run, options).decide()
  expect(outcome).toMatchObject({ kind: 'lost', claim: { holder: 'x' } })
})
