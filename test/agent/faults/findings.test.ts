// The severity, the words and the limits of the findings of counted faults.

import { expect, test } from 'vitest'
import { surveyOf } from '../../../src/agent/activity/survey.ts'
import { checkFaults } from '../../../src/agent/doctor/fault-check.ts'
import type { Survey } from '../../../src/agent/http/activity-shapes.ts'
import { countedFaults } from '../../../src/host/reports/faults/fault-table.ts'
import { RECENT_MS } from '../../../src/host/reports/faults/faults.ts'
import { doctorOn, ignore, type Stage, stageOf } from './stage.ts'

const fail = () => Promise.reject(new Error('down'))
const episode = (fault: string) => ({ fault, count: 1, firstAgoMs: 0, lastAgoMs: 0, subjects: [] })

function linesOf(faultsByMember: Record<string, string[]>, silent: string[] = []) {
  const members = Object.entries(faultsByMember).map(([member, faults]) => ({
    member,
    faults: faults.map(episode),
  }))
  const survey = { members, silent, cannotSay: [], notAsked: [] } as unknown as Survey
  return checkFaults(survey, 'ann').map(
    ({ severity, check, message }) => `${severity} ${check}: ${message}`,
  )
}

test('one case changes the exit code if it is a sure loss, or a fault of the cluster on the asked member', () => {
  const warned = (member: string) =>
    linesOf({ ann: [], [member]: Object.keys(countedFaults) }).flatMap(
      (line) => /^(?:warning|error) (\S+):/.exec(line)?.[1] ?? [],
    )
  const losses = warned('bob')
  expect(losses.toSorted()).toEqual(['merge', 'reader', 'tick', 'unawaited'])
  expect(
    warned('ann')
      .filter((fault) => !losses.includes(fault))
      .sort(),
  ).toEqual(['clock', 'key', 'label', 'name', 'overload', 'room', 'version'])
})

test('a silent member is called unknown, not fine', () => {
  const unknown = 'note faults: the recent faults of bob are unknown'
  const coverage = (lines: readonly string[]) => lines.filter((line) => line.includes(' faults:'))
  expect(coverage(linesOf({ ann: [] }, ['bob']))).toEqual([unknown])
  expect(coverage(linesOf({ ann: [], bob: [] }))).toEqual([
    expect.stringMatching(/^ok .* 2 members/),
  ])
})

test('the order of the findings does not depend on which fault came last', () => {
  const names = (faults: string[]) => linesOf({ ann: faults }).map((line) => line.split(':')[0])
  expect(names(['gap', 'later', 'schema'])).toEqual(names(['schema', 'gap', 'later']))
  expect(names(['gap', 'schema']).slice(0, 2)).toEqual(['note schema', 'note gap'])
})

test('without a fault, `doctor | grep error` finds nothing, also beside a silent member', () => {
  for (const silent of [[], ['bob']])
    expect(linesOf({ ann: [] }, silent).join('\n')).not.toMatch(/error|warning/i)
})

test('a fault of a later release is a note, and its name stays text', () => {
  expect(linesOf({ ann: [], bob: ['constructor\n'] })[0]).toMatch(
    /^note constructor\\u\{a\}: a later release .* on bob/,
  )
})

test('the warning for a stray process ends ten minutes after that process', async () => {
  const { cluster } = await stageOf()
  const label = async () => (await doctorOn(cluster)).filter(({ check }) => check === 'label')
  cluster.start('stray', { label: 'blog', logger: false })
  await cluster.run(3000)
  cluster.kill('stray')
  await cluster.run(RECENT_MS - 15_000)
  expect(await label()).toMatchObject([{ severity: 'warning' }])
  await cluster.run(30_000)
  expect(await label()).toEqual([])
})

test('a report keeps the latest subjects, and begins to count anew after a quiet time', async () => {
  const { cluster, n1 } = await stageOf()
  const throwIn = async (topic: string) => {
    await cluster.complete(n1.topic(topic).subscribe(fail))
    await cluster.complete(n1.topic(topic).publish('').then(ignore))
    await cluster.run(10)
  }
  const faults = async () =>
    (await cluster.complete(surveyOf(n1, '', { timeoutMs: 500 }))).members[0]?.faults
  for (const name of 'abcdefg') await throwIn(name)
  const subjects = [...'cdefg'].map((name) => `topic ${name}`)
  expect(await faults()).toMatchObject([{ fault: 'listener', count: 7, subjects }])
  await cluster.run(RECENT_MS)
  await throwIn('h')
  expect(await faults()).toMatchObject([{ count: 1, subjects: ['topic h'] }])
})

test.each<[string, string, (stage: Stage) => unknown]>([
  ['listener', 'user', ({ n3 }) => [n3.on('user', fail), n3.broadcast('a', '')]],
  [
    'listener',
    'channel mail',
    ({ n3 }) => [n3.channel('mail').on(fail), n3.channel('mail').send('n3', '')],
  ],
  [
    'listener',
    'presence',
    ({ n3 }) => [n3.presence('hall').onChange(fail), n3.presence('hall').track('ann')],
  ],
  ['listener', 'message', ({ n2, n3 }) => [n3.onMessage(fail), n2.send('n3', Uint8Array.of(1))]],
  [
    'request',
    'price, no answer from n2',
    ({ n2, n3 }) => [
      n2.onRequest('price', () => new Promise<never>(ignore)),
      n3.request({}, 'price', '', { timeoutMs: 800 }).catch(ignore),
    ],
  ],
  ['job-error', 'mailer', ({ n3 }) => n3.singleton('mailer', fail)],
  [
    'limit',
    'subscriptions',
    ({ n3 }) => [...'ab'].map((name) => n3.topic(name).subscribe(ignore).catch(ignore)),
  ],
  ['reader', 'events', ({ n3 }) => [n3.events(), ...times(1100, () => n3.broadcast('a', ''))]],
  ['queue', 'events', ({ n3 }) => times(5000, () => n3.broadcast('a', ''))],
  [
    'reader',
    'a watch of state',
    ({ n2, n3 }) => [
      n3.state.map('a').watch(),
      ...times(10_001, (at) => (at % 2 ? n2 : n3).state.map('a').set(`${at}`, 1)),
    ],
  ],
])('doctor finds the fault %s for %s', async (check, subject, cause) => {
  const stage = await stageOf(() => ({ limits: { topics: 1 } }))
  cause(stage)
  await stage.cluster.run(1000)
  const found = (await doctorOn(stage.cluster)).find((one) => one.check === check)
  expect(found?.message).toContain(`on n3 (${subject}`)
})

function times(count: number, call: (at: number) => Promise<unknown>): readonly unknown[] {
  return Array.from({ length: count }, (_, at) => call(at).catch(ignore))
}
