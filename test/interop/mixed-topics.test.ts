// Tests topics beside real processes of earlier releases, which read neither marks, stamps nor the tree.

import { expect, onTestFinished, test } from 'vitest'
import { buildRelease, buildToday, RELEASES, ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const TEXTS = ['one', 'x'.repeat(100_000), 'three']

test.each([1, 2] as const)(
  'topics work in both directions beside release number %i, also after restarts',
  async (release) => {
    const dists = { old: await buildRelease(RELEASES[release]), new: await buildToday() }
    const places = {
      old: `${loopback(150 + release, 1)}:7946`,
      new: `${loopback(150 + release, 2)}:7946`,
    }
    const start = (name: 'old' | 'new') => {
      const member = new ReleaseMember(dists[name], {
        name,
        bind: places[name],
        join: Object.values(places),
      })
      onTestFinished(() => member.kill())
      return member
    }
    const members = { old: start('old'), new: start('new') }
    const exchange = async (topic: string) => {
      const both = Object.values(members)
      for (const member of both)
        await until(
          'both have joined',
          async () => String(await member.ask('alive')) === 'new,old',
          20_000,
        )
      for (const member of both) await member.ask('subscribe', topic)
      await members.new.ask('publishWithoutReceipts', topic, TEXTS)
      expect(await members.new.ask('publish', topic, ['four'])).toEqual([
        { taken: ['new', 'old'], failed: [] },
      ])
      await members.old.ask('publish', topic, ['five'])
      for (const member of both) {
        const heard = () => member.events('topic').filter(({ name }) => name === topic)
        await until(`${member.name} has all messages`, () => heard().length === 5, 20_000)
        expect(heard().map(({ text }) => text)).toEqual([...TEXTS, 'four', 'five'])
      }
    }

    await exchange('first')
    await members.new.ask('leave')
    await members.new.kill()
    members.new = start('new')
    await exchange('after a leave')
    expect(members.old.events('gap').filter(({ name }) => name?.includes('first'))).toEqual([])
    await members.old.kill()
    await until('new has a gap', () => members.new.events('gap').length > 0, 20_000)
    members.old = start('old')
    await exchange('after a crash')
  },
  300_000,
)
