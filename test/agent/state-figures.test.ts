// Tests that each row of the table of state statistics reaches every output.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { pageOf } from '../../src/agent/http/metrics.ts'
import { figureRows } from '../../src/core/contract/state-figures.ts'
import { simCluster } from '../../src/testing/index.ts'
import { startAgent } from './support/running-agent.ts'

const page = (name: string) =>
  readFileSync(join(import.meta.dirname, '../../docs', `${name}.md`), 'utf8')

let stats: object
let json: object
let table: string
let metrics: string

beforeAll(async () => {
  const cluster = await simCluster({ nodes: 1, seed: 1 })
  const node = cluster.node('n1')
  stats = node.state.stats()
  metrics = pageOf(node, { p99Ms: 0, maxMs: 0 })
  await cluster.close()
  await using agent = await startAgent()
  json = JSON.parse((await agent.ask('kv stats --json')).out)
  table = (await agent.ask('kv stats')).out
})

test.each(figureRows)('the figure %s reaches every output', (name, row) => {
  const { help, metric, label, unit } = row
  expect(stats).toHaveProperty(name)
  expect(json).toHaveProperty(name)
  expect(page('api/state')).toContain(`| \`${name}\` | `)
  expect(page('api/state')).toContain(help)
  expect(page('http-api')).toContain(`\n  ${name}: `)
  const cell = unit === 'feed' ? `${label} version` : label
  if (label !== undefined) expect(table).toContain(`${cell}\t`)
  if (label !== undefined) expect(table).toContain(`\t${help}\n`)
  if (metric === undefined) return
  expect(metrics).toContain(`# HELP hearsay_${metric} ${help}\n# TYPE hearsay_${metric} gauge\n`)
  expect(page('metrics')).toContain(`| \`hearsay_${metric}\` | ${help} |`)
})
