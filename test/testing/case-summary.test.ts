// Tests the headline that the dashboard makes from the evidence of several members.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { whyJson } from '../../src/agent/http/views.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { summarizeCase } from '../../src/web/case/case-summary.ts'
import { ticksOf } from '../../src/web/case/lanes.ts'

async function storyOfN4(cluster: SimCluster) {
  const why = await cluster.complete(cluster.node('n1').investigate('n4'))
  if (why === undefined) throw new Error('n1 does not know n4')
  const kinds = why.evidence.map(({ kind }) => kind).join(' ')
  return { kinds, ...summarizeCase(whyJson(why, 'n1', why.evidence.at(-1)?.atMs ?? 0)) }
}

// Recorded on virtual clusters: the member wakes up around the verdict, which has reached only some members
// by then. These orders are so rare that a seed would lose them with any further packet.
const RETURNS: Record<string, ReturnType<typeof whyJson>> = JSON.parse(
  readFileSync(new URL('returns-from-failure.json', import.meta.url), 'utf8'),
)

test.each(Object.entries(RETURNS))('a return from a failure is no false alarm: %s', (_, why) => {
  const { headline, answers } = summarizeCase(why)
  expect(headline).toMatch(/^n4 is alive\. It was declared failed/)
  expect(answers.map(({ question }) => question)).toContain('Did it answer a ping?')
  expect(answers.at(-1)?.answer).toMatch(/^No, not in/)
})

test('a false alarm after a failure is a case of its own', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 1 })
  cluster.freeze('n4', 15_000)
  await cluster.run(60_000)
  cluster.freeze('n4', 4000)
  await cluster.run(20_000)
  const { kinds, headline, verdictMs } = await storyOfN4(cluster)
  expect(kinds).toMatch(/dead joined .*suspect.* refuted$/)
  expect(headline).toMatch(/a false alarm\.$/)
  expect(verdictMs).toBeUndefined()
})

test('a quick restart is no false alarm', async () => {
  await using cluster = await simCluster({ nodes: 5, options: { fastCrashDetection: false } })
  cluster.kill('n4')
  await cluster.until(() => cluster.node('n1').members({ status: 'suspect' }).length === 1)
  cluster.start('n4')
  await cluster.run(5000)
  const { headline, answers } = await storyOfN4(cluster)
  expect(headline).toMatch(/: a quick restart\.$/)
  expect(answers.at(-1)?.answer).toBe('Yes: this was a quick restart.')
})

test('the time line of a crash has times, although its verdict takes under a second', () => {
  expect(ticksOf(-1000, 210, 7)).toEqual([-800, -600, -400, -200, 0, 200])
  expect(ticksOf(0, 160, 4)).toEqual([0, 50, 100, 150])
})

test('the time line of a long suspicion has a few whole seconds', () => {
  expect(ticksOf(-1000, 9500, 4)).toEqual([0, 3000, 6000, 9000])
})
