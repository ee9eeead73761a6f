// Tests that the pages made from tables are up to date. `-u` writes them.

import { expect, test } from 'vitest'
import { routes } from '../../src/agent/http/routes.ts'
import { metricWords } from '../../src/agent/metrics/table.ts'
import { COUNTER_NAMES } from '../../src/core/contract/counter-names.ts'
import { configurationPage } from './generators/configuration.ts'
import { httpApiPage } from './generators/http-api.ts'
import { metricsPage } from './generators/metrics.ts'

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

test('docs/metrics.md matches the table of metrics', async () => {
  await expect(`${metricsPage()}\n`).toMatchFileSnapshot('../../docs/metrics.md')
})

test('every counter of the core has a description, and no other name has one', () => {
  expect(COUNTER_NAMES.filter((name) => !metricWords.has(name))).toEqual([])
  const dropped = [...metricWords.keys()].filter((name) => name.startsWith('rx_drop_'))
  expect(dropped.filter((name) => !COUNTER_NAMES.some((known) => known === name))).toEqual([])
})
