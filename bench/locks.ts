// `node.lock` in three processes with a key, beside Redlock on one Redis without TLS. Prints the medians
// of rounds in which the two take turns.

import { type ChildProcess, execFileSync, fork } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import type { Order, Start } from './locks/worker.ts'
import { startServer } from './messages/processes.ts'
import { emit, median } from './support/lines.ts'

const REDLOCK_FOLDER = new URL('../../bench/locks/redlock/', import.meta.url)
const PROCESSES = 3
const ROUNDS = 5
const WARM_UP_LOCKS = 10_000
const TASKS = {
  '30_contended_sections_of_20_ms': { processes: 3, callers: 10, isContended: true },
  uncontended_3_x_32_callers: { processes: 3, callers: 32 },
  uncontended_3_x_1_caller: { processes: 3, callers: 1 },
  uncontended_1_caller: { processes: 1, callers: 1 },
}

async function answerOf<T>(child: ChildProcess, order?: Order): Promise<T> {
  if (order !== undefined) child.send(order)
  return (await once(child, 'message'))[0]
}

async function startGroup(start: Start): Promise<readonly ChildProcess[]> {
  const group: ChildProcess[] = []
  const join: string[] = []
  while (group.length < PROCESSES) {
    const child = fork(new URL('locks/worker.js', import.meta.url), [
      JSON.stringify({ ...start, join }),
    ])
    child.on('exit', () => process.exit(1))
    join.push(await answerOf(child))
    group.push(child)
  }
  return group
}

async function locksPerSecond(group: readonly ChildProcess[], order: Order): Promise<number> {
  const startMs = performance.now()
  const counts = await Promise.all(group.map((child) => answerOf<number>(child, order)))
  return (1000 * counts.reduce((sum, count) => sum + count)) / (performance.now() - startMs)
}

if (!existsSync(new URL('node_modules', REDLOCK_FOLDER)))
  execFileSync('npm', ['ci', '--ignore-scripts', '--loglevel=error'], { cwd: REDLOCK_FOLDER })
const { address } = await startServer('redis')
const groups = {
  hearsay: await startGroup({ key: randomBytes(32).toString('base64') }),
  redlock: await startGroup({ redis: address, redlock: REDLOCK_FOLDER.href }),
}
const systems: (keyof typeof groups)[] = ['redlock', 'hearsay']
// Both compile their code during these locks.
for (const system of systems)
  await locksPerSecond(groups[system], { callers: 8, countMin: WARM_UP_LOCKS })
for (const [name, { processes, ...order }] of Object.entries(TASKS)) {
  const rounds = []
  for (let round = 0; round < ROUNDS; round++, systems.reverse()) {
    const rates = { hearsay: 0, redlock: 0 }
    for (const system of systems)
      rates[system] = await locksPerSecond(groups[system].slice(0, processes), order)
    rounds.push(rates)
  }
  emit({
    name,
    hearsay_per_s: Math.round(median(rounds.map(({ hearsay }) => hearsay))),
    redlock_per_s: Math.round(median(rounds.map(({ redlock }) => redlock))),
    ratio: Number(median(rounds.map(({ hearsay, redlock }) => hearsay / redlock)).toFixed(2)),
  })
}
process.exit()
