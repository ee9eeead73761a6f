// What a member remembers of taken keys, and what it accepts from others about them.

import { describe, expect, test } from 'vitest'
import {
  CLAIM_MS_MAX,
  type ClaimRequest,
  KEY_LENGTH_MAX,
  REQUESTS_MAX,
  type Reply,
  readReply,
  readRequests,
  writeReply,
  writeRequests,
} from '../../../src/host/coordination/leases/protocol/claim-messages.ts'
import {
  CLAIMS_MAX,
  type Claim,
  Claims,
  DEPARTED,
} from '../../../src/host/coordination/leases/protocol/claims.ts'
import { termOf } from './council/terms.ts'

const HOUR_MS = 3_600_000

/** The bid of a run for the key `k`. Its holder is `a`, `b` and so on, in the order of the tokens. */
function bid(token: number, differs: Partial<Claim> = {}): Claim {
  const holder = ' abc'.charAt(token)
  const run = { run: `${holder}-1`, holder, address: `${holder}:7946`, token }
  return { key: 'k', ...run, stage: 'tentative', hasFailed: false, untilMs: 1000, ...differs }
}
const running = (token: number, differs: Partial<Claim> = {}) =>
  bid(token, { stage: 'running', ...differs })
const done = (token: number, differs: Partial<Claim> = {}) =>
  bid(token, { stage: 'done', address: '', untilMs: HOUR_MS, ...differs })

function tableOf(kept: readonly Claim[], exited: readonly string[] = []): Claims {
  const claims = new Claims({ hasExited: (holder) => exited.includes(holder) })
  for (const claim of kept) claims.keep(claim, 0)
  return claims
}
const holdersOf = (claims: Claims) => claims.open(0).map(({ holder }) => holder)

describe('a bid', () => {
  test.each([bid(1), running(1), done(1)])('is refused until a $stage claim ends', (claim) => {
    const claims = tableOf([claim])
    expect(claims.rivalOfBid(bid(2), claim.untilMs - 1)?.holder).toBe('a')
    expect(claims.rivalOfBid(bid(2), claim.untilMs)).toBeUndefined()
  })

  test('is not refused by its own copy, but by another run behind that', () => {
    expect(tableOf([bid(1)]).rivalOfBid(bid(1), 0)).toBeUndefined()
    expect(tableOf([bid(1), bid(2)]).rivalOfBid(bid(1), 0)?.holder).toBe('b')
  })

  test('learns of a finished run first, and then of one that has begun', () => {
    const claims = tableOf([bid(2), running(1)])
    expect([claims.get('k', 0)?.holder, claims.rivalOfBid(bid(3), 0)?.holder]).toEqual(['a', 'a'])
    claims.keep(done(1), 0)
    expect(claims.rivalOfBid(bid(3), 0)?.stage).toBe('done')
  })

  test('has a vote only in the term that gave it, and a copy changes nothing', () => {
    const claims = tableOf([bid(2)])
    claims.keep(bid(1), 0, 'term 1')
    claims.keep(bid(1), 0)
    const votes = ['term 1', 'term 2'].map((term) => claims.hasVotedFor(bid(1), term, 0))
    expect(votes).toEqual([true, false])
    expect(claims.copies(0).map(({ holder }) => holder)).toEqual(['b'])
  })
})

describe('a renewal', () => {
  test('is refused beside a bid that may still win, also if that is a copy', () => {
    expect(tableOf([bid(2)]).rivalOf(running(1), 0)?.holder).toBe('b')
    expect(tableOf([bid(2, { token: 1 })]).rivalOf(running(1), 0)?.holder).toBe('b')
  })

  test('passes its own claim and an earlier bid, which it removes', () => {
    const claims = tableOf([bid(1), bid(2)])
    expect(claims.rivalOf(running(2), 0)).toBeUndefined()
    claims.keep(running(2), 0)
    expect(holdersOf(claims)).toEqual(['b'])
  })

  test('outlasts a late copy of its bid', () => {
    const claims = tableOf([running(1, { untilMs: 5000 }), bid(1)])
    expect(claims.get('k', 4999)?.stage).toBe('running')
  })
})

describe('a taken key', () => {
  test.each([
    ['a lock before its first renewal', bid(2, { untilMs: 5000 }), bid(1)],
    ['a lock beside a later bid', bid(2, { untilMs: 5000 }), bid(3)],
    ['a running job', running(2, { untilMs: 5000 }), done(1, { untilMs: 1000 })],
    ['a finished job', done(2), done(1, { untilMs: 1000 })],
  ])('of %s outlasts the copy of another run, in either order', (_, live, late) => {
    expect(tableOf([live, late]).get('k', 2000)?.holder).toBe('b')
    expect(tableOf([late, live]).get('k', 2000)?.holder).toBe('b')
  })

  test('is free once its holder has exited, unless the job has finished', () => {
    const exited: string[] = []
    const claims = tableOf([running(1), done(1, { key: 'finished', run: 'a-2' })], exited)
    expect(claims.get('k', 0)).toBeDefined()
    exited.push('a')
    expect([claims.get('k', 0), claims.get('finished', 0)?.holder]).toEqual([undefined, 'a'])
  })

  test('of a departed run does not end with its name, also after a late copy', () => {
    const exited: string[] = []
    const claims = tableOf([running(1, { address: DEPARTED }), running(1)], exited)
    exited.push('a')
    expect(claims.get('k', 0)?.holder).toBe('a')
  })

  test('stays finished when a renewal arrives late', () => {
    const claims = tableOf([running(1), done(1)])
    expect(claims.keep(running(1), 0)).toBe(false)
    expect([claims.get('k', 0)?.stage, holdersOf(claims)]).toEqual(['done', []])
  })

  test('of a finished job is not prolonged by a delayed copy', () => {
    const claims = tableOf([done(1), done(1, { untilMs: HOUR_MS + 500 })])
    expect(claims.get('k', HOUR_MS)).toBeUndefined()
  })

  test('is free if the time after its job is over on arrival, also after a late renewal', () => {
    expect(tableOf([running(1), done(1, { untilMs: 0 }), running(1)]).get('k', 0)).toBeUndefined()
  })

  test('stays free when a copy of a released run arrives late', () => {
    const claims = tableOf([])
    claims.release(bid(1), 0, true)
    expect([claims.keep(running(1), 1), claims.get('k', 1)]).toEqual([false, undefined])
  })

  test.each([
    { hasWon: false, left: ['a', 'c'] },
    { hasWon: true, left: ['c'] },
  ])('loses earlier bids with a release only if that run had won: $hasWon', ({ hasWon, left }) => {
    const claims = tableOf([bid(1), bid(2), bid(3)])
    claims.release(bid(2), 0, hasWon)
    expect(holdersOf(claims)).toEqual(left)
  })
})

test('pages carry open and finished claims in the order of their last change', () => {
  const claimOf = (key: string, stage: Claim['stage']) => done(1, { key, run: key, stage })
  const claims = tableOf([
    claimOf('w', 'running'),
    claimOf('x', 'done'),
    claimOf('y', 'running'),
    claimOf('z', 'done'),
    claimOf('w', 'done'),
  ])
  const first = claims.changes(0, 3, 0)
  const second = claims.changes(first.version, 3, 0)
  const keys = [first, second].map((page) => page.claims.map(({ key }) => key))
  expect(keys).toEqual([['x', 'y', 'z'], ['w']])
  expect(second.version).toBe(claims.version)
})

test('a table is full at 300,000 keys until some have ended, and still takes a copy', () => {
  const claims = tableOf([])
  for (let at = 1; at < CLAIMS_MAX; at++) claims.keep(done(1, { key: `k${at}` }), 0)
  expect(claims.isFull(0)).toBe(false)
  claims.keep(running(2), 0)
  expect([CLAIMS_MAX, claims.isFull(0)]).toEqual([300_000, true])
  expect(claims.keep(running(3, { key: 'copy' }), 0)).toBe(true)
  expect(claims.isFull(1000)).toBe(false)
})

describe('messages about keys', () => {
  const claimsUntil = (untilMs: number) => [
    bid(1, { untilMs }),
    running(2, { untilMs }),
    done(3, { untilMs, hasFailed: true }),
  ]

  test('carry requests with the time that is left, to a member with another clock', () => {
    const requestsUntil = (untilMs: number): ClaimRequest[] => [
      ...claimsUntil(untilMs).map((put) => ({ put, yields: true })),
      { free: { key: 'k', run: 'a-1', token: 1 }, hasWon: true },
      { awaits: { key: 'k', patienceMs: 50, hasBacklog: true, isFailing: false } },
    ]
    const text = writeRequests('term 1', requestsUntil(5000), 1000, { 3: 7 })
    expect(readRequests(text, 70_000)).toEqual({
      termId: 'term 1',
      requests: requestsUntil(74_000),
      cursors: { 3: 7 },
    })
  })

  test('carry a result for each request, and the term of the seat', () => {
    const term = termOf(2, 'ab')
    const replyUntil = (untilMs: number): Reply => ({
      termId: term.id,
      term,
      votes: true,
      isBarred: true,
      token: 3,
      results: ['kept', 'awaited', 'low', 'full', 'over', ...claimsUntil(untilMs)],
    })
    expect(readReply(writeReply(replyUntil(5000), 1000), 70_000)).toEqual(replyUntil(74_000))
  })

  const put = { key: 'k', run: 'r', holder: 'h', token: 1, ttlMs: 1 }
  const read = (requests: unknown) => () =>
    readRequests(JSON.stringify({ termId: '', requests }), 0)

  test.each([
    ['no list', 7],
    ['too many requests', Array(REQUESTS_MAX + 1).fill({ put })],
    ['an unknown request', [{}]],
    ['a claim that is no object', [{ put: null }]],
    ['a key that is too long', [{ put: { ...put, key: 'k'.repeat(KEY_LENGTH_MAX + 1) } }]],
    ['a negative time', [{ put: { ...put, ttlMs: -1 } }]],
    ['a time that is too long', [{ put: { ...put, ttlMs: CLAIM_MS_MAX + 1 } }]],
    ['an inexact token', [{ put: { ...put, token: 2 ** 53 } }]],
    ['a release without a run', [{ free: { key: 'k', token: 1 } }]],
    ['a wait without a time', [{ awaits: { key: 'k' } }]],
  ])('are refused for %s', (_, requests) => {
    expect(read([{ put }])).not.toThrow()
    expect(read(requests)).toThrow(/message of another member/)
  })

  test.each([{ termId: 1 }, { token: -1 }, { results: ['unknown'] }, { term: {} }])(
    'are refused for a reply with %j',
    (wrong) => {
      const reply = { termId: '', token: 1, results: ['kept'] }
      expect(() => readReply(JSON.stringify(reply), 0)).not.toThrow()
      expect(() => readReply(JSON.stringify({ ...reply, ...wrong }), 0)).toThrow(
        /message of another member/,
      )
    },
  )
})
