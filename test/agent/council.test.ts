// What an operator sees of the council, and the command that settles the loss of half of its seats.

import { expect, test } from 'vitest'
import { surveyOf } from '../../src/agent/activity/survey.ts'
import type { CommandContext } from '../../src/agent/command.ts'
import { remove } from '../../src/agent/commands/remove.ts'
import { CommandError, exits } from '../../src/agent/contract.ts'
import { checkCouncil } from '../../src/agent/doctor/council-check.ts'
import { isHealthy } from '../../src/agent/doctor/findings.ts'
import { removeEverywhere } from '../../src/agent/http/remove-everywhere.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { doctorOn } from './faults/stage.ts'

const options = { logger: false } as const

async function findingsOn(cluster: SimCluster, name: string) {
  const survey = surveyOf(cluster.node(name), '', { timeoutMs: 1000 })
  return checkCouncil(await cluster.complete(survey), name)
}

async function seated(nodes: number, seeds: 'name' | 'fixed') {
  const cluster = await simCluster({ nodes, seeds, options })
  await cluster.run(70_000)
  const [finding] = await findingsOn(cluster, 'n1')
  expect(finding).toMatchObject({ severity: 'ok', message: expect.stringMatching(/^voters: /) })
  const seats = finding?.message.slice('voters: '.length).split(/, | and /) ?? []
  const others = cluster.nodes.map(({ name }) => name).filter((name) => !seats.includes(name))
  return { cluster, seats, others }
}

test.each([
  [2, 1],
  [4, 2],
  [10, 8],
])(
  'of %i members with fixed seeds %i vanish, and the one command of doctor settles it',
  async (nodes, count) => {
    const { seats, others, ...stage } = await seated(nodes, 'fixed')
    await using cluster = stage.cluster
    const names = [...seats, ...others]
    const survivor = names.at(-1) as string
    for (const name of names.slice(0, count)) cluster.crash(name)
    await cluster.run(180_000)
    const [finding] = await findingsOn(cluster, survivor)
    expect(finding).toMatchObject({ severity: 'error', check: 'council' })
    const [, advised = ''] = /stopped for good: hearsay remove (.+)$/.exec(finding?.fix ?? '') ?? []
    expect(names.slice(0, count)).toEqual(expect.arrayContaining(advised.split(' ')))
    for (const name of advised.split(' '))
      await cluster.complete(removeEverywhere(cluster.node(survivor), name))
    await cluster.run(5000)
    expect(await findingsOn(cluster, survivor)).toMatchObject([{ severity: 'ok' }])
    expect(await cluster.complete(cluster.node(survivor).claim('report', { ttlMs: 30_000 }))).toBe(
      true,
    )
  },
)

test('a member that joined after the loss can remove a seat that its table never had', async () => {
  const { seats, ...stage } = await seated(2, 'fixed')
  await using cluster = stage.cluster
  const [lost, survivor] = seats as [string, string]
  cluster.crash(lost)
  await cluster.run(120_000)
  const late = cluster.start('late')
  await cluster.run(30_000)
  expect(
    late
      .members()
      .map(({ name }) => name)
      .sort(),
  ).toEqual(['late', survivor])
  expect((await findingsOn(cluster, 'late'))[0]?.fix).toContain(`hearsay remove ${lost}`)
  await cluster.complete(removeEverywhere(late, lost))
  await cluster.run(5000)
  expect(await cluster.complete(late.claim('report', { ttlMs: 30_000 }))).toBe(true)
})

test('a lost seat whose name has returned at another address can be removed, and its successor stays', async () => {
  const { seats, ...stage } = await seated(2, 'fixed')
  await using cluster = stage.cluster
  const [lost, survivor] = seats as [string, string]
  cluster.crash(lost)
  await cluster.run(120_000)
  const successor = cluster.start(lost, options, { newAddress: true })
  await cluster.run(60_000)
  expect(cluster.node(survivor).members({ status: 'alive' })).toHaveLength(2)
  expect((await findingsOn(cluster, survivor))[0]?.fix).toContain(`hearsay remove ${lost}`)
  await cluster.complete(removeEverywhere(cluster.node(survivor), lost))
  await cluster.run(5000)
  expect(await cluster.complete(successor.claim('report', { ttlMs: 30_000 }))).toBe(true)
  await expect(cluster.complete(cluster.node(survivor).remove(lost))).rejects.toMatchObject({
    code: 'HEARSAY_MEMBER_ALIVE',
  })
})

test('a member that is cut off advises no removal without proof from the host', async () => {
  await using cluster = (await seated(3, 'name')).cluster
  const node = cluster.node('n3')
  cluster.partition(['n3'])
  node.singleton('mailer', () => {})
  await cluster.run(90_000)
  const fixes = (await doctorOn(cluster, 'n3')).map(({ fix }) => fix)
  const texts = [...fixes, node.why('n1')?.advice ?? '', node.why('n2')?.advice ?? '']
  const advices = texts.filter((text) => /remove/.test(text))
  expect(advices.length).toBeGreaterThan(2)
  for (const text of advices)
    expect(text).toMatch(/only if you have seen on (its|their) hosts? .*: hearsay remove n/)
})

test.each([1, 2, 3])(
  'the finding of a member without a seat ends with the partition, after %i min',
  async (minutes) => {
    const { others, ...stage } = await seated(7, 'name')
    await using cluster = stage.cluster
    cluster.partition(others)
    await cluster.run(minutes * 60_000)
    expect(isHealthy(await findingsOn(cluster, others[0] as string))).toBe(false)
    cluster.heal()
    await cluster.run(60_000)
    expect(await findingsOn(cluster, 'n1')).toMatchObject([{ severity: 'ok' }])
  },
)

test('after a name has settled a lost host, no finding of the council or of its jobs stays', async () => {
  const { seats, ...stage } = await seated(2, 'name')
  await using cluster = stage.cluster
  const [lost, survivor] = seats as [string, string]
  cluster.crash(lost)
  await cluster.run(20_000)
  await expect(
    cluster.complete(cluster.node(survivor).claim('nightly', { ttlMs: 30_000, timeoutMs: 9000 })),
  ).rejects.toThrow()
  await cluster.run(180_000)
  const findings = (await doctorOn(cluster, survivor)).filter((one) => !isHealthy([one]))
  expect(findings.filter(({ check }) => check === 'council' || check === 'jobs')).toEqual([])
})

test('a cold start and a deployment give no finding at any time', async () => {
  await using cluster = await simCluster({ nodes: 1, options })
  const watch = async () => {
    for (let step = 0; step < 30; step++) {
      for (const { name } of cluster.nodes.slice(-1))
        expect(isHealthy(await findingsOn(cluster, name))).toBe(true)
      await cluster.run(100)
    }
  }
  for (const name of ['n2', 'n3']) cluster.start(name).singleton('mailer', () => {})
  await watch()
  for (const name of ['n1', 'n2', 'n3']) {
    cluster.start(`new-${name}`).singleton('mailer', () => {})
    await watch()
    void cluster.node(name).leave()
    await watch()
  }
})

test('doctor warns if only some members allow a split brain', async () => {
  await using cluster = (await seated(2, 'name')).cluster
  cluster.start('n3', { splitBrain: 'allow' })
  await cluster.run(5000)
  expect((await findingsOn(cluster, 'n1')).at(-1)).toMatchObject({
    severity: 'warning',
    message: "only some members have splitBrain: 'allow': n3",
  })
})

test.each([
  ['never had', [], 'absent, and the council waits for it'],
  [
    'shows alive',
    [{ status: 'alive' }],
    'alive, but the council waits for its process at an earlier address',
  ],
])('the command remove accepts a missed seat that the table %s', async (_, members, status) => {
  const obstacle = { cause: 'absent', names: ['n1'] }
  const answers: Readonly<Record<string, unknown>> = {
    members: { members },
    stateStats: { waitingFor: [] },
    activity: { members: [{ council: { obstacle } }] },
  }
  const ask = async (route: string) =>
    answers[route] ?? Promise.reject(new CommandError(exits.unknown, 'no such member'))
  const lines: string[] = []
  const print = { answer: ({ text }: { text: () => void }) => text(), line: lines.push.bind(lines) }
  const context = { print, flags: { dryRun: true }, arguments: ['n1'], agent: () => ({ ask }) }
  await remove(context as unknown as CommandContext)
  expect(lines).toEqual([`would remove n1, which is ${status}`])
})

test('doctor finds the seeds of a virtual node in its cluster, and asks no name server', async () => {
  await using cluster = await simCluster({ nodes: 2, options })
  const findings = await doctorOn(cluster, 'n1', ['n2'])
  expect(findings.filter(({ check }) => check === 'dns')).toMatchObject([
    { severity: 'ok', message: 'n2 resolves to 10.0.0.2' },
  ])
})
