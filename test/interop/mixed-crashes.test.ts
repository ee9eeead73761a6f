// Members of 0.3.0 or later and of this version act as witnesses for each other, and take each other's reports.

import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { versionsFrom } from '../../verify/releases/list.ts'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const FAMILY = 121

test.each(versionsFrom('0.3.0'))(
  'a kill beside release %s is known before any suspicion could end',
  async (release) => {
    const [earlier, today] = [distOf(release), TODAY]
    const addressOf = (at: number) => `${loopback(FAMILY, at + 1)}:7946`
    const members = [earlier, today, earlier, today].map(
      (dist, at) =>
        new ReleaseMember(dist, {
          name: `m${at}`,
          bind: addressOf(at),
          label: 'mixed',
          join: [addressOf(0)],
        }),
    )
    onTestFinished(async () => void (await Promise.all(members.map((member) => member.kill()))))
    for (const member of members) {
      const seesAll = async () => ((await member.ask('alive')) as string[]).length === 4
      await until(`${member.name} sees all`, seesAll, 20_000)
    }
    for (const killed of [['m3'], ['m3', 'm2']]) {
      // Neighbours connect shortly after each change.
      await sleep(1500)
      await members.pop()?.kill()
      const failed = () => members.map((one) => one.events('member-failed').map(({ name }) => name))
      await until('all know', () => failed().every(({ length }) => length >= killed.length), 1900)
      expect(failed()).toEqual(members.map(() => killed))
    }
  },
)
