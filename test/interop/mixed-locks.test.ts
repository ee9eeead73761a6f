// Handles of locks, `holder` and repeats of scheduled runs, beside real members of releases 0.5.0 and 0.6.0.

import { expect, onTestFinished, test, vi } from 'vitest'
import { ScheduledJob } from '../../src/adapters/once/scheduled-job.ts'
import { runOnce } from '../../src/adapters/once.ts'
import { createNode } from '../../src/index.ts'
import { distOf } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const FAMILY = 173
/** Longer than a lease. */
const POLL = { timeout: 45_000 }
const TRY = { timeoutMs: 0 }

async function start(release: '0.5.0' | '0.6.0' = '0.5.0') {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error: warn }
  const join = `${loopback(FAMILY, 1)}:7946`
  const node = await createNode({ name: 'new', label: 'locks', bind: join, logger })
  onTestFinished(() => node.close())
  const startOld = (name: string, host: number) => {
    const bind = `${loopback(FAMILY, host)}:7946`
    const member = new ReleaseMember(distOf(release), { name, label: 'locks', bind, join })
    onTestFinished(async () => void (await member.kill()))
    return member
  }
  const [old, other] = [startOld('old', 2), startOld('other', 3)]
  for (const member of [old, other])
    await until('they meet', async () => (await member.ask('ownerCount')) === 3, POLL.timeout)
  return { node, old, other, warn }
}

test.each([
  ['0.5.0', 'a release before 0.6.0'],
  ['0.6.0', 'runs release 0.6.0'],
] as const)(
  'a handle and a lock of %s exclude each other, and holder names both',
  async (release, line) => {
    const { node, old, warn } = await start(release)
    expect(await node.holder('theirs')).toBeUndefined()
    await old.ask('holdLock', 'theirs', {})
    expect(await node.holder('theirs')).toBe('old')
    await expect(node.acquire('theirs', TRY)).rejects.toMatchObject({ reason: 'busy' })

    const handle = await node.acquire('ours')
    expect(await node.holder('ours')).toBe('new')
    expect(await old.ask('askForLock', 'ours', TRY)).toBe('HEARSAY_TIMEOUT')
    await handle.extend(100)
    expect(await old.ask('askForLock', 'ours', { timeoutMs: POLL.timeout })).toBe('ran')
    await expect.poll(() => node.holder('ours'), POLL).toBeUndefined()

    const lines = warn.mock.calls.filter(([, text]) => text.includes(line))
    expect(lines).toMatchObject([
      [{ member: expect.stringMatching(/old|other/) }, expect.any(String)],
    ])
  },
)

test('each release repeats a scheduled run that was cut off on the other', async () => {
  const { node, old, other } = await start()
  const plannedMs = Date.now() - 1000
  await old.ask('tick', 'billing', plannedMs)
  await expect.poll(() => old.events('job'), POLL).toHaveLength(1)
  const job = vi.fn(() => new Promise(() => {}))
  using found = vi.spyOn(ScheduledJob.prototype, 'found')
  runOnce(node, 'billing', job, { takeOver: true })
  // Release 0.5.0 begins a run before the members have its note.
  await expect.poll(() => found, POLL).toHaveBeenCalled()
  await old.kill()
  await expect.poll(() => job, POLL).toHaveBeenCalledOnce()
  await other.ask('tick', 'billing', plannedMs)
  await node.close()
  await expect.poll(() => other.events('job'), POLL).toHaveLength(1)
})
