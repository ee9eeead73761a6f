// The history of scheduled jobs during a rolling update from release 0.8.0, as real processes.

import { afterAll, expect, test } from 'vitest'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const FAMILY = 181
const POLL = { timeout: 45_000 }
/** Among four old members and two new ones, some of these jobs have only old ones as their nearest three. */
const JOBS = Array.from({ length: 30 }, (_, at) => `report ${at}`)
const ADDRESSES = [1, 2, 3, 4, 5, 6].map((host) => `${loopback(FAMILY, host)}:7946`)

const members = new Map<number, ReleaseMember>()
const at = (index: number) => members.get(index) as ReleaseMember
afterAll(() => Promise.all([...members.values()].map((member) => member.kill())))

function start(index: number, dist: string): void {
  const options = { name: `m${index}`, bind: ADDRESSES[index], label: 'history', join: ADDRESSES }
  members.set(index, new ReleaseMember(dist, options))
}

async function untilAllMeet(): Promise<void> {
  for (const member of members.values())
    await until('they meet', async () => (await member.ask('ownerCount')) === 6, POLL.timeout)
}

async function expectLastRuns(reader: ReleaseMember, last: object): Promise<void> {
  const expected = JOBS.map(() => ({ last }))
  await expect.poll(() => reader.ask('histories', JOBS), POLL).toMatchObject(expected)
}

const FAILED = { member: 'm4', result: 'failed', errorType: 'E_LOGIN' }

test('new members keep the history of their runs beside a majority of old ones', async () => {
  for (const index of ADDRESSES.keys()) start(index, index < 4 ? distOf('0.8.0') : TODAY)
  await untilAllMeet()
  await at(4).ask('runScheduled', JOBS, 1000, 'E_LOGIN')
  await expectLastRuns(at(5), FAILED)
})

test('old members repeat none of these runs, and their own runs are not recorded', async () => {
  expect(await at(0).ask('runScheduled', JOBS, 1000)).toEqual([])
  expect(await at(0).ask('runScheduled', JOBS, 2000)).toHaveLength(JOBS.length)
  await expectLastRuns(at(5), FAILED)
  for (const index of [0, 1, 2, 3]) {
    expect(await at(index).ask('metric', 'handler_errors_total')).toBe(0)
    expect(await at(index).ask('metric', 'jobs_lost_total')).toBe(0)
    expect(at(index).complaints().join('\n')).not.toMatch(/error|invalid|schedule-/i)
  }
})

test('the history outlasts the update, and then the loss of both members that had it first', async () => {
  for (const index of [0, 1, 2, 3, 4, 5]) {
    if (index < 4) await at(index).ask('leave')
    await at(index).kill()
    start(index, TODAY)
    await untilAllMeet()
    await expectLastRuns(at(index), FAILED)
  }
})
