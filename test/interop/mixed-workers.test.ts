// Tests workers that only dial out beside each release since 0.3.0, as processes with real sockets. Each worker
// advertises an address at which nothing listens.

import { afterEach, expect, test } from 'vitest'
import { versionsFrom } from '../../verify/releases/list.ts'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const dists = { old: '', new: TODAY }
const members: ReleaseMember[] = []
const place = (host: number) => `${loopback(117, host)}:7946`

function start(side: keyof typeof dists, name: string, options: object = {}): ReleaseMember {
  const [bind, join] = [place(members.length + 1), members.length === 0 ? [] : [place(1)]]
  const member = new ReleaseMember(dists[side], { name, bind, join, ...options })
  members.push(member)
  return member
}

async function untilAll(
  what: string,
  holds: (member: ReleaseMember) => Promise<boolean> | boolean,
) {
  for (const member of members) await until(`${member.name} ${what}`, () => holds(member), 30_000)
}

const logOf = (member: ReleaseMember) => member.complaints().join('\n')

afterEach(() => Promise.all(members.splice(0).map((member) => member.kill())))

test.each(versionsFrom('0.3.0'))(
  'servers and workers of %s and of this version exchange requests, events and values',
  async (release) => {
    dists.old = distOf(release)
    const servers = [start('old', 'old-server'), start('new', 'new-server')] as const
    await servers[0].ask('alive')
    const workers = [
      start('old', 'old-worker', { outboundOnly: true, advertise: place(101) }),
      start('new', 'new-worker', { outboundOnly: true, advertise: place(102) }),
      start('new', 'unaware-worker', { advertise: place(103) }),
    ] as const
    await untilAll('sees all', async (one) => ((await one.ask('alive')) as string[]).length === 5)
    await until('the worker notices', () => logOf(workers[2]).includes('cannot connect'), 20_000)
    for (const worker of workers) {
      for (const server of servers) {
        expect(await server.ask('request', worker.name, 'echo', ['x'])).toHaveLength(1)
        expect(await worker.ask('request', server.name, 'echo', ['x'])).toHaveLength(1)
      }
    }
    for (const member of members) {
      await member.ask('broadcast', 'small', 'x')
      await member.ask('broadcast', 'large', 'x'.repeat(5000))
      await member.ask('add', 1)
    }
    await untilAll('has all events', (member) => member.events('user').length === 10)
    await untilAll('has all values', async (member) => (await member.ask('count')) === 5)
    expect(members.flatMap((member) => member.events('member-failed'))).toEqual([])
    const lacksWorkers = release === '0.3.0'
    expect(logOf(servers[1]).includes('this worker runs an earlier release')).toBe(lacksWorkers)
    expect(logOf(workers[1]).includes('this member runs an earlier release')).toBe(lacksWorkers)
  },
  120_000,
)

test('all logs name two workers with one address', async () => {
  await start('new', 'server').ask('alive')
  for (const name of ['a', 'b']) start('new', name, { outboundOnly: true, advertise: place(101) })
  await untilAll('names the cause', (member) => logOf(member).includes('the same address'))
})
