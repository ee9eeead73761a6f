// Tests the event for a refuted suspicion, which contains the evidence of the false alarm.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'
import { loggerInto } from '../fake-node.ts'

test('the return of a frozen member differs from a change of tags', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 1 })
  const heard: string[] = []
  const node = cluster.node('n1')
  node.on('member-update', ({ member }) => heard.push(`update ${member.name}`))
  node.on('member-refuted', ({ member, why }) => {
    const kinds = why.evidence.map(({ kind }) => kind)
    heard.push(`refuted ${member.name}: ${kinds.at(-1)}`)
  })
  await cluster.complete(cluster.node('n3').setTags({ role: 'api' }))
  await cluster.run(5000)
  expect(heard).toEqual(['update n3'])
  cluster.freeze('n2', 4000)
  await cluster.run(20_000)
  expect(heard).toEqual(['update n3', 'update n2', 'refuted n2: refuted'])
})

test('the log does not rule out a restart when a new process refutes the suspicion', async () => {
  const lines: string[] = []
  await using cluster = await simCluster({ nodes: 3, options: { logger: loggerInto(lines) } })
  let isSuspected = false
  cluster.node('n1').on('member-suspect', () => (isSuspected = true))
  cluster.crash('n3')
  await cluster.until(() => isSuspected)
  cluster.start('n3')
  await cluster.run(2000)
  expect(lines).toContainEqual(expect.stringMatching(/n3 was suspected.*or a quick restart/))
})

test('a restart within the suspicion is no false alarm', async () => {
  const lines: string[] = []
  const options = { fastCrashDetection: false, logger: loggerInto(lines) }
  await using cluster = await simCluster({ nodes: 2, options })
  const node = cluster.node('n1')
  cluster.kill('n2')
  await cluster.until(() => node.members({ status: 'suspect' }).length === 1)
  cluster.start('n2')
  await cluster.run(2000)
  expect(lines).toContainEqual(expect.stringContaining('has answered: a quick restart'))
  expect(node.why('n2')?.advice).toContain('It was restarted quickly')
  expect(JSON.stringify(node.why('n2'))).not.toContain('false alarm')
})

test('only the first suspicion of a member that has just joined is no warning', async () => {
  const lines: string[] = []
  const options = (name: string) => ({ logger: name === 'n1' && loggerInto(lines) })
  await using cluster = await simCluster({ nodes: 2, options })
  for (const _ of ['first', 'second']) {
    cluster.freeze('n2', 3500)
    await cluster.run(10_000)
  }
  const suspicions = lines.filter((line) => line.includes('SUSPECT'))
  expect(suspicions.map((line) => line.slice(0, 4))).toEqual(['info', 'warn'])
  expect(suspicions.join()).not.toMatch(/0 of 0|time above/)
})
