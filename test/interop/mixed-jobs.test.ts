// Jobs, locks and counts of rate limits during a rolling update from each release since 0.2, as real processes.

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { versionsFrom } from '../../verify/releases/list.ts'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const FAMILY = 147
const CLIENTS = Array.from({ length: 100 }, (_, i) => `client ${i}`)
const QUORUMS = [{}, { quorum: 'majority' }]

const members = new Map<string, ReleaseMember>()
const started: ReleaseMember[] = []
const dists = { old: '', new: TODAY }
const addresses: string[] = []
let hits = 0
let rounds = 0

const askAll = (call: string, ...given: unknown[]) =>
  Promise.all([...members.values()].map((member) => member.ask(call, ...given)))

async function untilAllOwnKeys(): Promise<void> {
  const agree = async () => (await askAll('ownerCount')).every((count) => count === members.size)
  await until('all members own keys', agree, 20_000)
}

async function start(release: keyof typeof dists): Promise<void> {
  const host = addresses.push(`${loopback(FAMILY, addresses.length + 1)}:7946`)
  const options = {
    name: `${release}-${host}`,
    bind: addresses.at(-1),
    label: 'jobs',
    join: addresses,
  }
  const member = new ReleaseMember(dists[release], options)
  const others = [...members.values()]
  members.set(member.name, member)
  started.push(member)
  // Release 0.2 doubles counts among its own members if one begins to count while it joins.
  if (dists[release] === distOf('0.2.0')) {
    await untilAllOwnKeys()
    await Promise.all(others.map((other) => other.ask('limit', 'get', CLIENTS)))
  }
  await member.ask('limit', 'get', [])
  for (const options of QUORUMS) await member.ask('schedule', options)
}

async function leave(name: string): Promise<void> {
  // Release 0.2 still begins jobs after it has left, and then cannot report their end.
  if (name.startsWith('old') && dists.old === distOf('0.2.0'))
    await members.get(name)?.ask('unschedule')
  await members.get(name)?.ask('leave')
  members.delete(name)
}

/** All members count the same hits, new jobs run once, and those of earlier rounds do not run. */
async function checkRound(): Promise<void> {
  await untilAllOwnKeys()
  const counts = async () => new Set((await askAll('limit', 'get', CLIENTS)).flat())
  await expect.poll(counts, { timeout: 5000 }).toEqual(new Set([hits]))
  await askAll('limit', 'increment', CLIENTS)
  hits += members.size
  expect(await counts()).toEqual(new Set([hits]))
  rounds++
  for (const options of QUORUMS) {
    const keys = Array.from({ length: 20 * rounds }, (_, i) => `job ${i} ${options.quorum}`)
    const ran = await askAll('runOnce', keys, options)
    expect(ran.flat().sort()).toEqual(keys.slice(-20).sort())
    const spans = (await askAll('lockedSpans', `lock ${options.quorum}`, options)).flat() as [
      number,
      number,
    ][]
    spans.sort(([one], [other]) => one - other)
    expect(spans.filter(([from], at) => from < (spans[at - 1]?.[1] ?? 0))).toEqual([])
  }
}

const told = (kind: string) =>
  started.flatMap((member) => member.events(kind)).map(({ name }) => name)

describe.each(versionsFrom('0.2.0'))('beside release %s', (release) => {
  beforeAll(() => {
    dists.old = distOf(release)
  })
  afterAll(async () => {
    await Promise.all([...members.values()].map((member) => member.kill()))
    members.clear()
    addresses.length = started.length = hits = rounds = 0
  })

  test.each([
    ['two old members start', () => start('old').then(() => start('old'))],
    ['a new member joins', () => start('new')],
    ['a second new member joins', () => start('new')],
    ['an old member leaves', () => leave('old-1')],
    ['an old member joins', () => start('old')],
    ['a new member leaves', () => leave('new-3')],
    ['another old member leaves', () => leave('old-2')],
    ['the last old member leaves', () => leave('old-5')],
  ])('jobs run once and counts stay exact after %s', async (_, change) => {
    await change()
    await checkRound()
  })

  test('no scheduled job has run twice meanwhile, and each singleton has moved without overlap', () => {
    const jobs = told('job')
    expect(jobs.length).toBeGreaterThan(50)
    expect(jobs.filter((job, at) => jobs.indexOf(job) !== at)).toEqual([])
    for (const { quorum } of QUORUMS) {
      const steps = told('task').filter((text) => text.endsWith(` ${quorum}`))
      steps.sort((one, other) => Number.parseFloat(one) - Number.parseFloat(other))
      expect(steps.map((text) => text.split(' ')[1]).join(' ')).toMatch(/^(begins ends )*begins$/)
    }
  })
})
