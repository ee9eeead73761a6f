// One round among members that are full, late or replaced.

import { expect, test } from 'vitest'
import { holdRound, type Round } from '../../../src/host/coordination/leases/caller/ballot.ts'
import { readClaim } from '../../../src/host/coordination/leases/protocol/claim-messages.ts'
import type { Claim } from '../../../src/host/coordination/leases/protocol/claims.ts'

const claim = readClaim({ key: 'k', run: 'a-1', holder: 'a', ttlMs: 1000 }, 0)
const PANEL = [...'abcde']

function play(
  answer: (member: string) => Promise<Claim | null>,
  { late = '', panels = [PANEL] } = {},
) {
  const whenLate = (member: string, listener: () => void) => {
    if (late.includes(member)) queueMicrotask(listener)
    return () => {}
  }
  return holdRound({
    claim,
    host: {
      selfName: 'self',
      paths: { whenLate },
      roster: { size: 6, names: new Set(), isGone: () => false },
    },
    members: PANEL.slice(0, 3),
    ask: async (member: string) => ({ size: 6, isNew: false, panels, claim: await answer(member) }),
    ownView: () => ({ isNew: false, panels: [PANEL] }),
  } as unknown as Round)
}

test.each([
  ['ab', 'won'],
  ['abc', 'full'],
])('if of six members the nearest ones %s are full, the verdict is %s', async (full, kind) => {
  expect(await play(async (member) => (full.includes(member) ? null : claim))).toEqual({ kind })
})

test('a run loses to a rival at new voters that only the earlier ones know', async () => {
  const rival = { ...claim, run: 'x-1', holder: 'x' }
  const verdict = await play(async (member) => (member === 'x' ? rival : claim), {
    panels: [[...'xyzab'], PANEL],
  })
  expect(verdict).toMatchObject({ kind: 'lost', to: rival })
})

test.each([
  ['a', 'abcd'],
  ['ab', 'abc'],
  ['abc', 'abc'],
])('while %s are late, a round asks %s', async (late, expected) => {
  let asked = ''
  const answer = (member: string) => {
    asked += member
    return new Promise<Claim>((resolve) => late.includes(member) || resolve(claim))
  }
  void play(answer, { late })
  await new Promise(setImmediate)
  expect(asked).toBe(expected)
})
