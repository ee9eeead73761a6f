// Tests that doctor names each problem once, by its cause.

import { expect, test } from 'vitest'
import { checkAgent } from '../../src/agent/doctor/agent-checks.ts'
import { seenFrom, withCauses } from '../../src/agent/doctor/causes.ts'
import { isHealthy, warning } from '../../src/agent/doctor/findings.ts'
import type { Finding } from '../../src/agent/http/shapes.ts'
import type { Member } from '../../src/host/api/event-api.ts'
import { simCluster } from '../../src/testing/index.ts'

const CALM = { lag: { p99Ms: 1, maxMs: 1 }, isEncrypted: true, isExposed: false, label: 'shop' }
const problemsIn = (findings: readonly Finding[]) =>
  findings.filter((one) => !isHealthy([one])).map(({ check }) => check)

test.each([
  ['n1', CALM.lag],
  ['n3', { p99Ms: 400, maxMs: 400 }],
])('doctor on %s counts the busy member n3 as one problem', async (name, lag) => {
  await using cluster = await simCluster({ nodes: 3 })
  cluster.node('n3').onRequest('work', () => 'done')
  cluster.busy('n3', 400)
  for (let call = 0; call < 30; call++)
    await cluster.complete(cluster.node('n1').request('n3', 'work'))
  const node = cluster.node(name)
  const findings = await cluster.complete(checkAgent({ ...CALM, lag, node, seeds: undefined }))
  expect(problemsIn(findings)).toHaveLength(1)
})

const hostByName = { ann: '10.0.0.1', bob: '10.0.0.2', cat: 'fd00::3', dan: '::ffff:10.0.0.4' }
const members = Object.entries(hostByName).map(([name, host]) => ({ name, host }) as Member)
const silence = (...names: string[]) => seenFrom('ann', names, warning('udp', '', 'open the port'))

test('silence stays a problem unless all silent members are busy', () => {
  const problems = (...names: string[]) =>
    problemsIn(withCauses([silence(...names)], { members, slow: ['bob'] }))
  expect(problems('bob')).toEqual([])
  expect(problems('bob', 'dan')).toEqual(['udp'])
})

test('lag explains the own health score, and is no second problem on a slow member', () => {
  const own = ['health', 'loop'].map((check) => seenFrom('ann', ['ann'], warning(check, '', '')))
  expect(problemsIn(withCauses(own, { members, slow: [] }))).toEqual(['loop'])
  expect(problemsIn(withCauses(own, { members, slow: ['ann'] }))).toEqual([])
  expect(problemsIn(withCauses(own.slice(0, 1), { members, slow: [] }))).toEqual(['health'])
})

test.each([
  [['cat'], /IPv4 and the other IPv6/],
  [['bob'], /open the port/],
  [['dan'], /open the port/],
  [['bob', 'cat'], /open the port/],
])('the advice on the silence of %j matches %s', (names, advice) => {
  expect(withCauses([silence(...names)], { members, slow: [] })[0]?.fix).toMatch(advice)
})
