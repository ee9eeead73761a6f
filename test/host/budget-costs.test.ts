// The budget counts about as much as each table really takes, and gets all of it back.

import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { build } from 'rolldown'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { runOnce } from '../../src/adapters/once.ts'
import { simCluster } from '../../src/testing/index.ts'
import { useBudget } from './budget-rig.ts'
import { TABLES, type Usage } from './budget-tables.ts'

/** Without these, V8 compiles on other threads and at first use, and drops old code. So the heap would depend on load and timing. */
const REPEATABLE = ['--single-threaded', '--no-lazy', '--no-flush-bytecode']
/** Their full cost would refuse entries that a small heap holds. */
const COUNTED_LOW = ['subscriptions', 'hanging scheduled runs']
const folder = mkdtempSync(join(tmpdir(), 'hearsay-budget-'))
const meter = join(folder, 'meter.mjs')

beforeAll(async () => {
  const input = fileURLToPath(new URL('budget-meter.ts', import.meta.url))
  await build({ input, platform: 'node', output: { file: meter, codeSplitting: false } })
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

test.each(Object.entries(TABLES))('%s count about what they take', async (name, { isAlone }) => {
  const words = ['--expose-gc', ...REPEATABLE, meter, name]
  const { stdout } = await promisify(execFile)(process.execPath, words)
  const { countedBytes, heapBytes, keptBytes }: Usage = JSON.parse(stdout)
  expect(countedBytes / heapBytes).toBeGreaterThan(COUNTED_LOW.includes(name) ? 0.7 : 0.8)
  expect(countedBytes / heapBytes).toBeLessThan(2)
  // The keys of finished runs still count.
  if (isAlone) expect(keptBytes).toBeLessThan(countedBytes / 10)
  else expect(keptBytes).toBe(0)
})

test('the budget of a heap of 128 MiB has room for 7,000 scheduled runs', async () => {
  // The budget is half of the heap.
  useBudget(64 * 1_048_576)
  await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
  await cluster.run(3000)
  const onSkip = vi.fn()
  const job = (_: object) => new Promise<void>((end) => cluster.after(1500, end))
  const tick = { date: new Date(0), triggeredAt: new Date(0) }
  const calls = Array.from({ length: 7000 }, (_, at) =>
    runOnce(cluster.node('n1'), `tenant ${at}`, job, { onSkip })(tick),
  )
  await cluster.complete(Promise.all(calls))
  expect(onSkip).not.toHaveBeenCalled()
})
