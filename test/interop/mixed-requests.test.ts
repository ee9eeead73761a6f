// Tests requests that find their handler beside members of the last release, which announce none.

import { expect, onTestFinished, test } from 'vitest'
import { buildRelease, buildToday, RELEASES, ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const place = (at: number) => `${loopback(140, at + 1)}:7946`

test('members of 0.3.0 get their share if they have the handler, and are passed over if not', async () => {
  const [earlier, today] = [await buildRelease(RELEASES[2]), await buildToday()]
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
  expect(caller.complaints().join()).toContain('requests without their deadline')
}, 180_000)
