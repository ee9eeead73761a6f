// A lock whose section outlasts `leave()`, and `holder`, beside release 0.4.0, as real processes.

import { afterEach, expect, test } from 'vitest'
import { createNode } from '../../src/index.ts'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const FAMILY = 163
const LEASE_MS = 4000
const dists = { old: distOf('0.4.0'), new: TODAY }
const members: ReleaseMember[] = []

afterEach(() => Promise.all(members.splice(0).map((member) => member.kill())))

/** Starts a member at the host of this number, and waits until the first member counts as many. */
async function start(release: keyof typeof dists, host: number) {
  const [bind, join] = [host, 1].map((one) => `${loopback(FAMILY, one)}:7946`)
  const member = new ReleaseMember(dists[release], { name: `m${host}`, label: 'end', bind, join })
  members.push(member)
  const [first = member] = members
  const isKnown = async () => ((await first.ask('alive')) as string[]).length === host
  await until(`${member.name} joins`, isKnown, 20_000)
  return member
}

test('an earlier release gets the lock only once the process has exited by itself', async () => {
  const old = await start('old', 1)
  await start('new', 2)
  const holder = await start('new', 3)
  await holder.ask('holdLock', 'k', { leaseMs: LEASE_MS })
  await holder.ask('leaveAndStay', { timeoutMs: 2000 })
  // The successor has the port and the name of the holder.
  await until('the leave is known', () => old.events('member-leave').length > 0, 20_000)
  await start('new', 3)
  expect(await old.ask('askForLock', 'k', { timeoutMs: 1.5 * LEASE_MS })).toBe('HEARSAY_TIMEOUT')
  await holder.ask('stopReading')
  expect(await old.ask('askForLock', 'k', { timeoutMs: 1700 })).toBe('ran')
})

test('beside only an earlier release, the process says that its key waits for the lease', async () => {
  const old = await start('old', 1)
  const holder = await start('new', 2)
  await holder.ask('holdLock', 'k', { leaseMs: LEASE_MS })
  await holder.ask('leaveAndStay', { timeoutMs: 2000 })
  expect(await old.ask('askForLock', 'k', { timeoutMs: 3 * LEASE_MS })).toBe('ran')
  expect(holder.complaints().join('\n')).toContain('no member follows the jobs and locks')
})

test('members of an earlier release name the holder, and the question takes no key', async () => {
  const old = await start('old', 1)
  const holder = await start('old', 2)
  await holder.ask('holdLock', 'k', { leaseMs: LEASE_MS })
  const [bind, join] = [`${loopback(FAMILY, 3)}:7946`, `${loopback(FAMILY, 1)}:7946`]
  await using node = await createNode({ label: 'end', bind, join, logger: false })
  expect([await node.holder('k'), await node.holder('free')]).toEqual(['m2', undefined])
  expect(await old.ask('askForLock', 'free', { timeoutMs: 3000 })).toBe('ran')
})
