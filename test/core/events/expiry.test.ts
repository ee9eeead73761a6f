// Old events and silent feeds free their memory, and no event is repeated or lost because of that.

import { expect, test } from 'vitest'
import { EMPTY } from '../../../src/core/base/bytes.ts'
import { EventLog } from '../../../src/core/events/log/events.ts'
import { Rig } from '../rig.ts'

const DAY = 86_400_000
const FEED = { author: 'a', generation: 7 }

function receive(log: EventLog, nowMs: number, ltime: bigint, seq?: number) {
  const origin = seq === undefined ? undefined : { seq, ...FEED }
  const heard = { bytes: EMPTY, from: 'a', atMs: nowMs, heardMs: nowMs }
  return log.receive({ ltime, name: 'e', payload: EMPTY, origin }, heard, nowMs)
}

test('an old event is dropped, and events without an origin are judged as before', () => {
  const log = new EventLog()
  receive(log, 0, 2n)
  receive(log, 0, 5n, 1)
  log.expire(DAY)
  expect(log.at(5n)).toEqual([])
  expect(receive(log, DAY, 5n, 1)).toBe('echo')
  expect([receive(log, DAY, 2n), receive(log, DAY, 3n)]).toEqual(['echo', 'new'])
})

test('a packed feed still recognizes its events, and counts those that it has missed since', () => {
  const log = new EventLog()
  receive(log, 0, 1n, 1)
  log.expire(3 * DAY)
  expect([...log.feeds]).toEqual([])
  expect([receive(log, 3 * DAY, 1n, 1), receive(log, 3 * DAY, 4n, 4)]).toEqual(['echo', 'new'])
  expect(log.feeds.find(FEED)?.beginAt(4, 3 * DAY)).toBe(2)
})

test('a packed feed does not stand for another author with the same generation', () => {
  const log = new EventLog()
  receive(log, 0, 1n, 1)
  log.expire(3 * DAY)
  expect(log.feeds.of({ ...FEED, author: 'b' }, 3 * DAY).has(1)).toBe(false)
})

test('an event is dropped after an hour even if no further one follows', () => {
  const rig = new Rig()
  const sent = rig.command({ kind: 'broadcast', name: 'e', payload: EMPTY, coalesce: false })
  if (sent?.kind !== 'event') throw new Error('the event was refused')
  const askAfter = (minutes: number) => {
    rig.run(minutes * 60_000)
    return rig.command({ kind: 'ask-event', event: sent.event, timeoutMs: 1 })
  }
  expect(askAfter(59)).toMatchObject({ missing: [] })
  expect(askAfter(12)).toMatchObject({ missing: ['me'] })
})
