// What a member remembers of taken keys, and what it accepts from others about them.

import { describe, expect, test } from 'vitest'
import {
  REQUEST_CLAIMS_MAX,
  readReply,
  readRequest,
  writeReply,
  writeRequest,
} from '../../../src/host/coordination/leases/protocol/claim-messages.ts'
import {
  CLAIMS_MAX,
  type Claim,
  Claims,
} from '../../../src/host/coordination/leases/protocol/claims.ts'

const claim = (key: string, differs: Partial<Claim> = {}): Claim => ({
  key,
  run: 'a-1',
  holder: 'a',
  address: '',
  stage: 'running',
  hasQuorum: false,
  sinceMs: 0,
  untilMs: 1000,
  ...differs,
})
const others = { run: 'b-1', holder: 'b' }

describe('a taken key', () => {
  test('belongs to the first run until its time is over', () => {
    const claims = new Claims({ fateOf: () => 'alive' })
    expect(claims.acquire(claim('k'), 0)?.holder).toBe('a')
    expect(claims.acquire(claim('k', others), 999)?.holder).toBe('a')
    expect(claims.acquire(claim('k', others), 1000)?.holder).toBe('b')
  })

  test('is free once its holder is gone, unless the job has ended', () => {
    const claims = new Claims({ fateOf: (name) => (name === 'a' ? 'silent' : 'alive') })
    claims.acquire(claim('running'), 0)
    claims.acquire(claim('ended', { stage: 'done' }), 0)
    expect(claims.acquire(claim('running', others), 1)?.holder).toBe('b')
    expect(claims.acquire(claim('ended', others), 1)?.holder).toBe('a')
  })

  test('stays ended when a renewal of the running job arrives late', () => {
    const claims = new Claims({ fateOf: () => 'alive' })
    claims.acquire(claim('k', { stage: 'done' }), 0)
    expect(claims.acquire(claim('k'), 1)?.stage).toBe('done')
  })

  test('stays with a failed holder until its lease ends, if it has a quorum', () => {
    const claims = new Claims({ fateOf: (name) => (name === 'a' ? 'silent' : 'alive') })
    const later = claim('k', { ...others, hasQuorum: true, sinceMs: 5, untilMs: 2000 })
    claims.acquire(claim('k', { hasQuorum: true }), 0)
    expect(claims.merge(later, 999)?.holder).toBe('a')
    expect(claims.acquire(later, 1000)?.holder).toBe('b')
  })

  test('passes to a lease with a quorum that an outdated copy had hidden', () => {
    const claims = new Claims({ fateOf: () => 'alive' })
    claims.merge(claim('k', { hasQuorum: true }), 0)
    claims.merge(claim('k', { ...others, hasQuorum: true }), 1)
    claims.release('k', 'a-1', 2)
    expect(claims.acquire(claim('k', { run: 'c-1', holder: 'c' }), 3)?.holder).toBe('b')
  })

  test('stays free when a copy of a released lease arrives late', () => {
    const claims = new Claims({ fateOf: () => 'alive' })
    claims.release('k', 'a-1', 0)
    claims.merge(claim('k'), 1)
    expect(claims.acquire(claim('k', others), 2)?.holder).toBe('b')
  })

  test('is free if the time after its job is over on arrival, also after a late renewal', () => {
    const claims = new Claims({ fateOf: () => 'alive' })
    claims.merge(claim('k'), 0)
    claims.merge(claim('k', { stage: 'done', untilMs: 5 }), 5)
    claims.merge(claim('k'), 6)
    expect(claims.get('k', 6)).toBeUndefined()
  })

  test('is given back only by the run that has it', () => {
    const claims = new Claims({ fateOf: () => 'alive' })
    claims.acquire(claim('k'), 0)
    claims.withdraw('k', 'b-1', 0)
    expect(claims.keys(1)).toHaveLength(1)
    claims.withdraw('k', 'a-1', 0)
    expect(claims.keys(1)).toEqual([])
  })
})

test('a member remembers 100,000 keys and not one more, until some have ended', () => {
  const claims = new Claims({ fateOf: () => 'alive' })
  for (let i = 0; i < CLAIMS_MAX; i++) claims.acquire(claim(`k${i}`), 0)
  expect(claims.acquire(claim('more'), 0)).toBeUndefined()
  expect(claims.acquire(claim('k7'), 0)?.key).toBe('k7')
  expect(claims.acquire(claim('more', { untilMs: 90_000 }), 20_000)?.key).toBe('more')
  expect(claims.keys(20_000)).toHaveLength(1)
})

describe('messages about keys', () => {
  test('are read as they were written, by a clock of another member', () => {
    const request = {
      hasWon: true,
      free: { key: 'old', run: 'a-0' },
      put: [claim('k', { untilMs: 5000 })],
    }
    const text = JSON.stringify(writeRequest(request, 1000))
    expect(readRequest(JSON.parse(text), 70_000)).toEqual({
      ...request,
      put: [claim('k', { untilMs: 74_000 })],
    })
    const reply = { size: 5, claims: [claim('k', { untilMs: 5000 }), null] }
    expect(readReply(writeReply(reply, 5000), 5000)).toEqual(reply)
  })

  test.each([
    'null',
    '[]',
    '{"put":7}',
    '{"put":[null]}',
    '{"put":[{"key":7}]}',
    '{"put":[{"key":"k","run":"r","holder":"h","ttlMs":-1}]}',
    '{"put":[{"key":"k","run":"r","holder":"h","ttlMs":1e99}]}',
    JSON.stringify({ put: [{ key: 'k'.repeat(1025), run: 'r', holder: 'h', ttlMs: 1 }] }),
    JSON.stringify({ put: Array(REQUEST_CLAIMS_MAX + 1).fill({}) }),
    '{"put":[],"free":{"key":"k"}}',
  ])('%.60s is refused', (text) => {
    expect(() => readRequest(JSON.parse(text), 0)).toThrow()
  })
})
