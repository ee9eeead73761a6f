// What a member remembers of taken keys, and what it accepts from others about them.

import { describe, expect, test } from 'vitest'
import {
  BATCH_MAX,
  readReply,
  readRequest,
  writeReply,
  writeRequest,
} from '../../../src/host/once/slot-messages.ts'
import { SLOTS_MAX, type Slot, Slots } from '../../../src/host/once/slots.ts'

const slot = (key: string, differs: Partial<Slot> = {}): Slot => ({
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
    const slots = new Slots({ isGone: () => false })
    expect(slots.take(slot('k'), 0)?.holder).toBe('a')
    expect(slots.take(slot('k', others), 999)?.holder).toBe('a')
    expect(slots.take(slot('k', others), 1000)?.holder).toBe('b')
  })

  test('is free once its holder is gone, unless the job has ended', () => {
    const slots = new Slots({ isGone: (name) => name === 'a' })
    slots.take(slot('running'), 0)
    slots.take(slot('ended', { stage: 'done' }), 0)
    expect(slots.take(slot('running', others), 1)?.holder).toBe('b')
    expect(slots.take(slot('ended', others), 1)?.holder).toBe('a')
  })

  test('stays ended when a renewal of the running job arrives late', () => {
    const slots = new Slots({ isGone: () => false })
    slots.take(slot('k', { stage: 'done' }), 0)
    expect(slots.take(slot('k'), 1)?.stage).toBe('done')
  })

  test('stays with a failed holder until its lease ends, if it has a quorum', () => {
    const slots = new Slots({ isGone: (name) => name === 'a' })
    const later = slot('k', { ...others, hasQuorum: true, sinceMs: 5, untilMs: 2000 })
    slots.take(slot('k', { hasQuorum: true }), 0)
    expect(slots.merge(later, 999)?.holder).toBe('a')
    expect(slots.take(later, 1000)?.holder).toBe('b')
  })

  test('passes to a lease with a quorum that an outdated copy had hidden', () => {
    const slots = new Slots({ isGone: () => false })
    slots.merge(slot('k', { hasQuorum: true }), 0)
    slots.merge(slot('k', { ...others, hasQuorum: true }), 1)
    slots.release('k', 'a-1', 2)
    expect(slots.take(slot('k', { run: 'c-1', holder: 'c' }), 3)?.holder).toBe('b')
  })

  test('stays free when a copy of a released lease arrives late', () => {
    const slots = new Slots({ isGone: () => false })
    slots.release('k', 'a-1', 0)
    slots.merge(slot('k'), 1)
    expect(slots.take(slot('k', others), 2)?.holder).toBe('b')
  })

  test('is given back only by the run that has it', () => {
    const slots = new Slots({ isGone: () => false })
    slots.take(slot('k'), 0)
    slots.withdraw('k', 'b-1', 0)
    expect(slots.keys(1)).toHaveLength(1)
    slots.withdraw('k', 'a-1', 0)
    expect(slots.keys(1)).toEqual([])
  })
})

test('a member remembers 100,000 keys and not one more, until some have ended', () => {
  const slots = new Slots({ isGone: () => false })
  for (let i = 0; i < SLOTS_MAX; i++) slots.take(slot(`k${i}`), 0)
  expect(slots.take(slot('more'), 0)).toBeUndefined()
  expect(slots.take(slot('k7'), 0)?.key).toBe('k7')
  expect(slots.take(slot('more', { untilMs: 90_000 }), 20_000)?.key).toBe('more')
  expect(slots.keys(20_000)).toHaveLength(1)
})

describe('messages about keys', () => {
  test('are read as they were written, by a clock of another member', () => {
    const request = {
      hasWon: true,
      free: { key: 'old', run: 'a-0' },
      put: [slot('k', { untilMs: 5000 })],
    }
    const text = JSON.stringify(writeRequest(request, 1000))
    expect(readRequest(text, 70_000)).toEqual({ ...request, put: [slot('k', { untilMs: 74_000 })] })
    const reply = { size: 5, slots: [slot('k', { untilMs: 5000 }), null] }
    expect(readReply(JSON.stringify(writeReply(reply, 5000)), 5000)).toEqual(reply)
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
    JSON.stringify({ put: Array(BATCH_MAX + 1).fill({}) }),
    '{"put":[],"free":{"key":"k"}}',
    'no JSON',
  ])('%.60s is refused', (text) => {
    expect(() => readRequest(text, 0)).toThrow()
  })
})
