// One service proves the defaults (postgres/billing.mjs). As one, two and three pods beside PostgreSQL, it goes through one fault after the other.
// After each, postgres/judge.ts must find no double charge, missed run, lost edit or flag, stale price, fresh quota, false refusal or slow lock.
// The sizes run side by side, and leave their records in build/defaults. It needs root, for its network namespaces.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { page } from '../docs/pages.ts'
import { Billing } from './postgres/billing.ts'
import * as faults from './postgres/faults.ts'
import { type Fault, Trial } from './postgres/trial.ts'
import { Copy } from './support/copy.ts'

const recipe = (language: string) =>
  page('docs/guide/sharding.md').blocks.find((block) => block.language === language)?.code ?? ''

/** Mistakes of an application, which together break every rule of the judge. */
const MISTAKES: readonly (readonly [string, string])[] = [
  ['{ store: postgresStore(db) }', "{ durability: 'none' }"],
  [
    "runOnce(node, 'billing', bill, { withSignal: true })",
    '() => bill({ date: new Date(Math.round(Date.now() / 10_000) * 10_000) })',
  ],
  ['Boolean(await pay(id))', 'true'],
  ['[...document.lines, line]', '[line, line]'],
  ["await node.broadcast('price-changed', item)", ''],
  ['points: 5', 'points: 4'],
  ['node.lock(id, () => true)', 'node.lock(id, () => sleep(15_000))'],
  ['.then(({ ran }) => ran)', '.then(({ ran }) => ran || Promise.reject(new Error()))'],
]

const copy = new Copy('service')

beforeAll(async () => {
  await copy.run('npm install express@5.3.0 express-rate-limit@8.7.6 rate-limiter-flexible@11.10.0')
  const service = readFileSync(new URL('postgres/billing.mjs', import.meta.url), 'utf8')
  const program = service.replace(/^import \{ serveDocuments.*/m, () => recipe('js'))
  let mistaken = program
  for (const [right, wrong] of MISTAKES) {
    expect(mistaken).toContain(right)
    mistaken = mistaken.replace(right, wrong)
  }
  writeFileSync(join(copy.folder, 'billing.mjs'), program)
  writeFileSync(join(copy.folder, 'mistaken.mjs'), mistaken)
})

/** Runs a program during the calling suite, and returns the function that plays a fault on it. */
function install(program: string, size: number): Trial['play'] {
  let service: Billing
  let trial: Trial
  beforeAll(async () => {
    service = await Billing.create(copy, `${program}.mjs`)
    await service.createDatabase(recipe('sql'))
    await service.start(size)
    trial = new Trial(`${program}-${size}`, service)
  })
  afterAll(() => service?.[Symbol.asyncDispose]())
  return (name, fault) => trial.play(name, fault)
}

describe.concurrent.each([1, 2, 3])('a service of size %i', (size) => {
  const play = install('billing', size)
  const outlasts = (name: string, fault: Fault) =>
    test(`outlasts ${name}`, { concurrent: false, timeout: 600_000 }, async ({ expect }) => {
      expect(await play(name, fault)).toEqual({})
    })

  outlasts('a rolling deployment, which fails no request', faults.rollingDeployment)
  outlasts('a deployment that removes the old network', faults.deploymentWithoutNetwork)
  for (let at = size - 1; at >= 0; at--)
    outlasts(`the loss of host ${at + 1}`, faults.lossOfHost(at))
  outlasts('a shutdown in the middle of a long run', faults.shutdownOfRunner)
  outlasts('a kill in the middle of a run', faults.killOfRunner)
  outlasts('a pause of 10 s in the middle of a run', faults.pauseOfRunner)
  if (size > 1) outlasts('a partition in which both sides reach the database', faults.partition)
  outlasts('a partition in which one host reaches nothing', faults.isolation)
  outlasts('a restart of all by signal', faults.restartBySignal)
  outlasts('a kill of all across a planned run', faults.killAcrossNight)
  outlasts('a failover of the database', faults.failover)
  outlasts('a kill of all as a run begins', faults.killAsRunBegins)
  outlasts('a failover that loses commits', faults.lossyFailover)
  outlasts('a kill of all right after confirmed requests and refusals', faults.killAfterAnswers)
})

describe.concurrent('a service with mistakes', () => {
  const play = install('mistaken', 2)

  test('breaks every rule of the judge', async ({ expect }) => {
    const findings = await play('a kill of all across a planned run', async (stage) => {
      await faults.killAcrossNight(stage)
      for (const pod of stage.service.serving) await stage.clients.ask('/price/tea', pod)
      await stage.changePrice()
      // The judge delivers it again, which fails only if the new pods have seen it.
      await stage.clients.ask('/once/after-the-kill')
    })
    expect(Object.keys(findings)).toEqual([
      'double charges',
      'missed runs',
      'repeated webhooks',
      'lost webhooks',
      'double edits',
      'lost edits',
      'lost flags',
      'stale prices',
      'fresh quotas',
      'false refusals',
      'slow locks',
      'failures after the fault',
    ])
  })
})
