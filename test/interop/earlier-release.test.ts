// Tests a rolling update: members of the first release and of this version, as processes with real
// sockets and state on disk.

import { afterAll, describe, expect, test } from 'vitest'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { temporaryFolder } from './support/program.ts'
import { until } from './support/waiting.ts'

const RELEASED = '0.1.0'
const FAMILY = 77

const members: ReleaseMember[] = []
const dists = { earlier: distOf(RELEASED), today: TODAY }

function start(release: keyof typeof dists, name: string, host: number, more = {}): ReleaseMember {
  const bind = `${loopback(FAMILY, host)}:7946`
  const seed = `${loopback(FAMILY, 1)}:7946`
  const options = { name, bind, label: 'mixed', join: [seed], ...more }
  const member = new ReleaseMember(dists[release], options)
  members.push(member)
  return member
}

async function eachSees(seeing: readonly ReleaseMember[], names: readonly string[]): Promise<void> {
  for (const member of seeing) {
    const wanted = names.join(' ')
    const sees = async () => ((await member.ask('alive')) as string[]).join(' ') === wanted
    await until(`${member.name} sees ${wanted}`, sees, 20_000)
  }
}

describe(`members of release ${RELEASED} and of this version`, () => {
  afterAll(async () => {
    await Promise.all(members.map((member) => member.kill()))
  })

  test('form one cluster, in any order of starts', async () => {
    start('earlier', 'old-1', 1)
    start('today', 'new-1', 2)
    start('earlier', 'old-2', 3)
    start('today', 'new-2', 4)
    await eachSees(members, ['new-1', 'new-2', 'old-1', 'old-2'])
  })

  test('receive each other’s events once', async () => {
    for (const [at, member] of members.entries()) {
      await member.ask('broadcast', 'said', `by ${member.name}, ${at}`)
    }
    const wanted = members.map((member, at) => `by ${member.name}, ${at}`).sort()
    const heard = (member: ReleaseMember) => member.events('user').map(({ text }) => text)
    for (const member of members) {
      await until(`${member.name} hears all`, () => heard(member).length >= wanted.length, 10_000)
    }
    for (const member of members) expect(heard(member).sort()).toEqual(wanted)
    const [, today] = members
    const authors = today?.events('user').map(({ text, author }) => `${author}: ${text}`)
    const isByOld = (text: string) => text.startsWith('by old')
    const said = wanted.map((text) => `${isByOld(text) ? undefined : text.slice(3, 8)}: ${text}`)
    expect(authors?.sort()).toEqual(said.sort())
  })

  test('read each other’s state, and acknowledge writes', async () => {
    for (const member of members) {
      await member.ask('setOwn', 'role', `of ${member.name}`)
      await member.ask('setShared', member.name, 1, members.length)
      await member.ask('add', 1)
    }
    for (const reader of members) {
      for (const { name } of members) {
        const read = async () => (await reader.ask('ownOf', name, 'role')) === `of ${name}`
        await until(`${reader.name} reads the role of ${name}`, read, 10_000)
        expect(await reader.ask('shared', name)).toBe(1)
      }
      const counts = async () => (await reader.ask('count')) === members.length
      await until(`${reader.name} counts ${members.length}`, counts, 10_000)
    }
  })

  test('send each other raw bytes, and say what an earlier release cannot receive', async () => {
    const [old1, new1, , new2] = members
    for (const sender of members) {
      for (const { name } of members) {
        if (name !== sender.name) await sender.ask('send', name, `raw of ${sender.name}`)
      }
    }
    for (const member of members) {
      const wanted = members.filter((one) => one !== member).map(({ name }) => `raw of ${name}`)
      const raw = () => member.events('message').map(({ text }) => text)
      await until(`${member.name} hears all`, () => raw().length >= wanted.length, 10_000)
      expect(raw().sort()).toEqual(wanted.sort())
    }
    expect(await new1?.ask('sendTo', new2?.name, 'hello')).toBe('taken')
    expect(await new1?.ask('sendTo', old1?.name, 'hello')).toBe('release')
  })

  test('answer requests for their views', async () => {
    for (const member of members) expect(await member.ask('silentInViews')).toEqual([])
  })

  test('keep their data during a rolling update', async () => {
    const state = { dataDir: temporaryFolder(), durability: 'fsync' }
    const before = start('earlier', 'kept', 5, { state })
    await eachSees([before], ['kept', 'new-1', 'new-2', 'old-1', 'old-2'])
    await before.ask('setOwn', 'role', 'keeper')
    await before.ask('leave')
    members.pop()
    const after = start('today', 'kept', 5, { state })
    await eachSees(members, ['kept', 'new-1', 'new-2', 'old-1', 'old-2'])
    expect(await after.ask('ownOf', 'kept', 'role')).toBe('keeper')
    expect(await after.ask('shared', 'old-1')).toBe(1)
  })

  test('distinguish a leave from a crash', async () => {
    const [old1, new1, old2, new2, kept] = members as [
      ReleaseMember,
      ReleaseMember,
      ReleaseMember,
      ReleaseMember,
      ReleaseMember,
    ]
    await old2.ask('leave')
    await new2.ask('leave')
    const rest = [old1, new1]
    for (const member of rest) {
      const left = () => member.events('member-leave').length >= 3
      await until(`${member.name} sees all goodbyes`, left, 10_000)
      expect(member.events('member-failed')).toEqual([])
    }
    await kept.kill()
    for (const member of rest) {
      const failed = () => member.events('member-failed').map(({ name }) => name)
      await until(`${member.name} sees the crash`, () => failed().length > 0, 40_000)
      expect(failed()).toEqual(['kept'])
    }
  })
})
