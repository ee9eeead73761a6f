// A process of the last release that is no living member any more may still hold a key. Updated members wait for that key alone.

import { expect, onTestFinished, test, vi } from 'vitest'
import { LAST, TODAY } from './support/builds.ts'
import { loopback } from './support/place.ts'
import { Process, WAIT_MS } from './support/upgrade/process.ts'
import { until } from './support/waiting.ts'

const KEY = Buffer.alloc(32, 7).toString('base64')
/** Longer than the pause between two renewals. */
const HELD_MS = 12_000

/** Returns a function that starts one more member, and waits until it sees so many. */
function cluster(family: number) {
  const addresses: string[] = []
  return async (name: string, dist: string, size: number) => {
    const bind = `${loopback(family, addresses.length + 1)}:7946`
    addresses.push(bind)
    const member = { name, bind, join: addresses, keyring: [KEY], leaveTimeoutMs: 3000 }
    const terms = { name, workload: 'holders', members: [member] }
    const one = new Process(dist, terms)
    onTestFinished(() => one.kill())
    await untilSees(one, size)
    return one
  }
}

const untilSees = (one: Process, size: number) =>
  vi.waitFor(async () => expect((await one.ask<number[]>('sizes'))[0]).toBe(size), WAIT_MS)

test.each([
  ['the last old member', 235, false],
  ['an old member whose trustee is replaced too', 236, true],
])('the section of %s outlasts its leave, and keeps its key', async (_, family, hasPeer) => {
  const start = cluster(family)
  const holder = await start('old-1', LAST, 1)
  const peer = hasPeer ? await start('old-2', LAST, 2) : undefined
  await holder.ask('hold')
  if (peer) await holder.ask('leave').catch(String)
  const updated = await start('new', TODAY, 2)
  const waiting = updated.ask('tryLock', HELD_MS + 6000)
  await (peer ?? holder).ask('leave').catch(String)
  await peer?.kill()
  expect(await waiting).toMatch(/old-1/)
  await holder.ask('end')
  expect(await updated.ask('tryLock', 5000)).toBe('granted')
})

test('updated members pause beside an old member, and go on once it has failed', async () => {
  const start = cluster(237)
  const first = await start('new-1', TODAY, 1)
  const second = await start('new-2', TODAY, 2)
  expect(await first.ask('tryLock', 20_000)).toBe('granted')
  const old = await start('old', LAST, 3)
  await untilSees(first, 3)
  expect(await first.ask('tryLock', 3000)).toMatch(/old runs another release/)
  old.pause()
  for (const one of [first, second])
    await until('the old member has failed', () => one.ask('hasFailed', 'old'), WAIT_MS)
  expect(await first.ask('tryLock', 10_000)).toBe('granted')
})
