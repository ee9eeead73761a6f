// Tests requests that find their handler beside members of earlier releases. Those of 0.3.0 announce none.

import { expect, onTestFinished, test } from 'vitest'
import { versionsFrom } from '../../verify/releases/list.ts'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const place = (at: number) => `${loopback(140, at + 1)}:7946`

test.each(versionsFrom('0.3.0'))(
  'members of %s get their share if they have the handler, and are passed over if not',
  async (release) => {
    const [earlier, today] = [distOf(release), TODAY]
    const start = (name: string, dist: string, at: number) => {
      const member = new ReleaseMember(dist, { name, bind: place(at), join: [place(0)] })
      onTestFinished(() => member.kill())
      return member
    }
    const [caller, old] = [
      start('new', today, 0),
      start('old', earlier, 1),
      start('idle', earlier, 2),
    ]
    await until(
      'all have joined',
      async () => ((await caller.ask('alive')) as string[]).length === 3,
      20_000,
    )

    const answers = (await caller.ask('request', {}, 'echo', ['a', 'a', 'a'])) as string[]
    expect(answers.sort()).toEqual(['idle to new: a', 'new to new: a', 'old to new: a'])
    expect(await old.ask('request', 'new', 'echo', ['b'])).toEqual(['new to old: b'])

    await old.ask('serveJson', 'stock')
    for (const key of 'abcdefgh') {
      await expect(caller.ask('request', { key }, 'stock', ['1'])).rejects.toThrow(
        'old failed to answer: none left',
      )
    }
    const hasWarned = caller.complaints().join().includes('requests without their deadline')
    expect(hasWarned).toBe(release === '0.3.0')
  },
  180_000,
)
