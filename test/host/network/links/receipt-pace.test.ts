// Tests how long receipts of messages wait: not at all for a sender that awaits them, and some
// milliseconds for one that goes on sending.

import { expect, test } from 'vitest'
import { ReceiptPace } from '../../../../src/host/network/links/receipt-pace.ts'

/** Lets a member send for a while; returns how long each of its messages waited for a receipt. */
function waits(pace: ReceiptPace, count: number, awaits: boolean): readonly number[] {
  let nowMs = 1000
  let toldMs = nowMs
  let dueMs = Number.POSITIVE_INFINITY
  let untold: number[] = []
  const waited: number[] = []
  const tell = () => {
    waited.push(...untold.map((sentMs) => nowMs - sentMs))
    untold = []
    toldMs = nowMs
    dueMs = Number.POSITIVE_INFINITY
  }
  while (waited.length + untold.length < count) {
    if (!awaits || untold.length === 0) {
      untold.push(nowMs)
      const delayMs = pace.arrived(nowMs)
      if (delayMs === 0) tell()
      else dueMs = Math.min(dueMs, nowMs + delayMs)
    }
    nowMs++
    if (nowMs < dueMs) continue
    const longerMs = pace.due(nowMs, toldMs)
    if (longerMs === 0) tell()
    else dueMs = nowMs + longerMs
  }
  return waited
}

const waiting = (waited: readonly number[]) => waited.filter((ms) => ms > 0).length

test('a sender that awaits each message hardly ever waits longer', () => {
  expect(waiting(waits(new ReceiptPace(), 10_000, true))).toBeLessThan(10)
})

test('a sender that goes on sending gets its receipts together, within 40 ms', () => {
  const waited = waits(new ReceiptPace(), 10_000, false)
  expect(waiting(waited)).toBeGreaterThan(9500)
  expect(Math.max(...waited)).toBe(40)
})

test('a sender that begins to await each message soon gets its receipts at once again', () => {
  const pace = new ReceiptPace()
  waits(pace, 10_000, false)
  const waited = waits(pace, 10_000, true)
  expect(waiting(waited)).toBeLessThan(10)
  expect(Math.max(...waited)).toBeLessThanOrEqual(20)
})

test('a steady sender that pauses for a few milliseconds still gets its receipts together', () => {
  const pace = new ReceiptPace()
  waits(pace, 1000, false)
  pace.arrived(3000)
  pace.due(3008, 2990)
  expect(pace.arrived(3009)).toBeGreaterThan(0)
})
