// When members may found a term without a quorum of the last one.

import { describe, expect, test } from 'vitest'
import {
  judgeRollCall,
  type RollCallFacts,
} from '../../../../src/host/coordination/council/roll-call-rule.ts'

const ALL_ACCOUNTED: RollCallFacts = {
  allowsSplit: false,
  hasTerm: true,
  unheard: [],
  outdated: [],
  absent: [],
  seeds: { isComplete: true, reached: 2, silent: [] },
  isSought: false,
  mayLackLeases: false,
}
const absent = [{ name: 'a', address: 'a:1' }]
const judge = (facts: Partial<RollCallFacts>) => judgeRollCall({ ...ALL_ACCOUNTED, ...facts })
const fixed = (reached: number, ...silent: string[]) => ({ isComplete: false, reached, silent })

describe.each([true, false])('with a known term (%s), a roll call', (hasTerm) => {
  test('passes if all members have answered or ended', () => {
    expect(judge({ hasTerm })).toBeUndefined()
  })

  test('waits for a silent member, and names it once', () => {
    const twice = [...absent, { name: 'a', address: 'a:2' }]
    expect(judge({ hasTerm, absent: twice })).toEqual({
      kind: 'absent',
      names: ['a'],
      addresses: ['a:1', 'a:2'],
      reused: [],
      isComplete: true,
    })
    expect(judge({ hasTerm, absent, seeds: fixed(2) })).toMatchObject({ isComplete: false })
  })

  test('waits for a living member that has not answered', () => {
    expect(judge({ hasTerm, unheard: ['b'] })).toEqual({ kind: 'unheard', names: ['b'] })
  })

  test('waits for each address that a name lists', () => {
    const seeds = { isComplete: true, reached: 9, silent: ['c:1'] }
    expect(judge({ hasTerm, seeds })).toEqual({ kind: 'seeds', names: ['c:1'] })
  })

  test('names a member of another release before any other obstacle', () => {
    expect(judge({ hasTerm, absent, outdated: ['old'] })).toEqual({
      kind: 'outdated',
      names: ['old'],
    })
  })
})

describe('a cold start', () => {
  test('must reach more fixed seeds than it misses, while a known term needs none', () => {
    expect(judge({ hasTerm: false, seeds: fixed(2, 'c:1') })).toBeUndefined()
    expect(judge({ hasTerm: false, seeds: fixed(1, 'c:1') })?.kind).toBe('seeds')
    expect(judge({ seeds: fixed(0, 'c:1') })).toBeUndefined()
  })

  test('needs no seeds on a laptop', () => {
    expect(judge({ hasTerm: false, seeds: fixed(0) })).toBeUndefined()
  })

  test('waits for the name server, while a known term does not', () => {
    expect(judge({ hasTerm: false, seeds: undefined })).toEqual({ kind: 'no-listing' })
    expect(judge({ seeds: undefined })).toBeUndefined()
  })

  test('waits while a running cluster may be searching for a member', () => {
    expect(judge({ hasTerm: false, isSought: true })).toEqual({ kind: 'starting' })
    expect(judge({ isSought: true })).toBeUndefined()
  })
})

test('a roll call waits out the lease of a silent member, with or without a listing', () => {
  expect(judge({ mayLackLeases: true })).toEqual({ kind: 'leases' })
  expect(judge({ mayLackLeases: true, seeds: undefined })).toEqual({ kind: 'leases' })
})

describe("with splitBrain: 'allow', a roll call", () => {
  test('counts silent members, seeds and holders as ended', () => {
    const silence = { absent, mayLackLeases: true, seeds: fixed(0, 'c:1') }
    expect(judge({ allowsSplit: true, hasTerm: false, ...silence })).toBeUndefined()
  })

  test('still waits for living members, and for the end of an upgrade', () => {
    expect(judge({ allowsSplit: true, unheard: ['b'] })?.kind).toBe('unheard')
    expect(judge({ allowsSplit: true, outdated: ['old'] })?.kind).toBe('outdated')
  })
})
