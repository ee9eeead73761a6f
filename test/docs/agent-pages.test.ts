// Tests that the pages made from tables are up to date. `npm run docs` writes them.

import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freePorts } from '../../src/agent/demo/members.ts'
import { routes } from '../../src/agent/http/routes.ts'
import { metricWords } from '../../src/agent/metrics/table.ts'
import { COUNTER_NAMES } from '../../src/core/contract/counter-names.ts'
import { errorTable } from '../../src/core/contract/error-table.ts'
import type { JoinFailure } from '../../src/core/index.ts'
import type { UnresolvedSeed } from '../../src/host/members/resolver.ts'
import type { NotTakenReason } from '../../src/host/network/links/errors.ts'
import { start } from '../agent/support/real-agent.ts'
import { inFolder } from '../agent/support/terminal.ts'
import { commandLinePage } from './generators/command-line.ts'
import { configurationPage } from './generators/configuration.ts'
import { errorsPage } from './generators/errors.ts'
import { faultsPage } from './generators/faults.ts'
import { httpApiPage } from './generators/http-api.ts'
import { metricsPage } from './generators/metrics.ts'

test('docs/cli.md matches the table of commands', async () => {
  await expect(`${commandLinePage()}\n`).toMatchFileSnapshot('../../docs/cli.md')
})

// The compiler requires a row for each reason that has a type. No caller receives `expired`.
errorTable.HEARSAY_NOT_TAKEN.reasons satisfies Record<Exclude<NotTakenReason, 'expired'>, object>
errorTable.HEARSAY_JOIN_FAILED.reasons satisfies Record<
  (JoinFailure | UnresolvedSeed)['reason'],
  object
>

test('docs/errors.md matches the table of errors', async () => {
  await expect(`${errorsPage()}\n`).toMatchFileSnapshot('../../docs/errors.md')
})

test('docs/configuration.md matches the option tables', async () => {
  await expect(`${configurationPage()}\n`).toMatchFileSnapshot('../../docs/configuration.md')
})

test('docs/http-api.md matches the route table', async () => {
  await expect(`${httpApiPage()}\n`).toMatchFileSnapshot('../../docs/http-api.md')
})

test('every route has its own section', () => {
  const page = httpApiPage()
  for (const { method, path } of Object.values(routes)) {
    expect(page).toContain(`\n## ${method} ${path}\n`)
  }
})

test('docs/troubleshooting/faults.md matches the table of faults', async () => {
  await expect(`${faultsPage()}\n`).toMatchFileSnapshot('../../docs/troubleshooting/faults.md')
})

test('docs/metrics.md matches the table of metrics', async () => {
  await expect(`${metricsPage()}\n`).toMatchFileSnapshot('../../docs/metrics.md')
})

test('every counter of the core has a description, and no other name has one', () => {
  expect(COUNTER_NAMES.filter((name) => !metricWords.get(name))).toEqual([])
  const dropped = [...metricWords.keys()].filter((name) => name.startsWith('rx_drop_'))
  expect(dropped.filter((name) => !COUNTER_NAMES.some((known) => known === name))).toEqual([])
})

/** Away from the ports of other tests. The agent is its own seed, so it contacts no other. */
const OWN_PORTS = 27_946

test('every metric of a running agent has a description: write one in src/agent/metrics', async () => {
  await inFolder(async (folder) => {
    const address = `127.0.0.1:${await freePorts(1, OWN_PORTS)}`
    const words = ['--join', address, '--data-dir', join(folder, 'data')]
    const agent = await start('ann', address, folder, words)
    const text = await agent.metrics()
    await agent.stop()
    const names = [...text.matchAll(/^# TYPE hearsay_(\w+)/gm)].map(([, name = '']) => name)
    expect(names).toContain('disk_failing')
    expect(names.filter((name) => !metricWords.get(name))).toEqual([])
  })
})
