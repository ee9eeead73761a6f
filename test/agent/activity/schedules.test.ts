// The history of scheduled jobs in `hearsay jobs`, the HTTP API and doctor, with an agent and an application on real sockets.

import { afterAll, beforeAll, expect, test } from 'vitest'
import { runOnce } from '../../../src/adapters/once.ts'
import { createNode, type Node } from '../../../src/index.ts'
import { FakeWorld } from '../support/fake-world.ts'
import { type RunningAgent, startAgent } from '../support/running-agent.ts'

const HOSTILE = 'bill\u001b[2J'
const LOGIN = Object.assign(new Error('wrong password tulip-42'), { code: 'E_LOGIN' })
const PLANNED_MS = Date.UTC(2200, 0)
const kept: unknown[] = []
let agent: RunningAgent
let ann: Node
let bob: Node

async function run(node: Node, name: string, job: (tick: object) => unknown): Promise<void> {
  const date = new Date(PLANNED_MS)
  await runOnce(node, name, job)({ date, triggeredAt: date }).catch(String)
}

// The member that has run the jobs is gone by the time of the questions.
beforeAll(async () => {
  const options = { label: 'schedules', bind: '127.0.0.1:0', logger: false } as const
  bob = await createNode({ name: 'bob', ...options })
  const shop = await createNode({ name: 'shop', join: bob.address, ...options })
  ann = await createNode({ name: 'ann', join: bob.address, ...options })
  await Promise.all([ann, shop].map((node) => node.ready({ atLeast: 3 })))
  agent = await startAgent([], Object.assign(new FakeWorld(), { createNode: async () => ann }))
  await run(shop, 'report', () => {})
  await run(shop, HOSTILE, () => Promise.reject(LOGIN))
  kept.push(runOnce(ann, 'backup', () => {}))
  await shop.leave()
})
afterAll(async () => {
  await agent[Symbol.asyncDispose]()
  await bob.close()
})

test('on a terminal, jobs has a table of scheduled jobs, with the failing one first', async () => {
  const { exit, out } = await agent.ask('jobs --color never', { isTerminal: true })
  expect(exit).toBe(0)
  expect(out).toMatch(
    /^bill\\u\{1b\}\[2J\s.*failed with E_LOGIN \S+ ago.*backup.*none in.*report/ms,
  )
})

test.each(['jobs', 'jobs -o wide'])('in a pipe, %s names jobs on standard error', async (words) => {
  const { exit, out, err } = await agent.ask(words)
  expect([exit, out]).toEqual([0, ''])
  expect(err.split('\n')).toEqual([
    expect.stringContaining('the last run of bill\\u{1b}[2J failed with E_LOGIN on shop'),
    expect.stringMatching(/^no living member has the jobs bill\S+(,| and) report$/),
    '`hearsay jobs --history` lists the last runs of 3 scheduled jobs',
    '',
  ])
})

test('jobs --history prints plain columns with exact times', async () => {
  const { out, err } = await agent.ask('jobs --history')
  const time = expect.stringMatching(/^[\d-]+T[\d:]+Z$/)
  const run = ['shop', '2200-01-01T00:00:00Z', time, expect.stringMatching(/^\d+$/)]
  const rows = out.trimEnd().split('\n').slice(-3)
  expect(rows.map((row) => row.split('\t'))).toEqual([
    [expect.stringMatching(/^bill\\/), 'failed', 'E_LOGIN', ...run, '-', time, '0', 'no'],
    ['backup', ...Array(8).fill('-'), '0', 'yes'],
    ['report', 'succeeded', '-', ...run, time, '-', '0', 'no'],
  ])
  expect(err).toBe('')
  expect((await agent.ask('jobs other --history')).err).toBe('no scheduled jobs found\n')
})

test('the API and the JSON of jobs have the runs, without the text of an error', async () => {
  const answered = await (await agent.read('/v1/activity')).text()
  for (const text of [answered, (await agent.ask('jobs -o json')).out]) {
    const last = { member: 'shop', plannedMs: PLANNED_MS, result: 'failed', errorType: 'E_LOGIN' }
    expect(JSON.parse(text).schedules).toMatchObject([
      { name: HOSTILE, isFailing: true, last, lastFailure: last },
      { name: 'backup', isFailing: false },
      { name: 'report', isFailing: false, lastSuccess: { member: 'shop' } },
    ])
    expect(text).not.toContain('tulip')
  }
})

test('doctor names the failing job, in a warning, and exits with 1', async () => {
  const { exit, out } = await agent.ask('doctor -o json')
  const { findings } = JSON.parse(out)
  expect(exit).toBe(1)
  const message = expect.stringContaining('run of bill\\u{1b}[2J failed with E_LOGIN on shop')
  expect(findings).toContainEqual(expect.objectContaining({ severity: 'warning', message }))
})
