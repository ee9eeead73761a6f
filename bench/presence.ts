// The cost of a join among 5,000 and 50,000 present users, in one room of five processes on loopback.
// Ends with status 1 if the processor time more than doubles.
//
//   npm run bench presence

import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import type { Result, Step } from './presence-worker.ts'
import { readFlags } from './support/flags.ts'
import { emit, median, round } from './support/lines.ts'

readFlags('npm run bench presence')

const PROCESSES = 5
const ROUNDS = 7
/** Joins of one process in a round. They are so far apart that each has a write of its own. */
const JOINS = { change: 50, apartMs: 15 }
const RATIO_MAX = 2

async function answerOf<T>(worker: ChildProcess): Promise<T> {
  const [answer] = await once(worker, 'message', { signal: AbortSignal.timeout(60_000) })
  return answer
}

/** Microseconds for one join, in all processes together. */
async function costAmong(users: number): Promise<number> {
  const workers: ChildProcess[] = []
  const seeds: string[] = []
  while (workers.length < PROCESSES) {
    const worker = fork(new URL('presence-worker.js', import.meta.url), seeds)
    workers.push(worker)
    seeds.push(await answerOf(worker))
  }
  let size = 0
  const all = (step: Omit<Step, 'size'>) => {
    size += step.change * PROCESSES
    for (const worker of workers) worker.send({ size, ...step })
    return Promise.all(workers.map(answerOf<Result>))
  }
  const filled = await all({ change: users / PROCESSES })
  const costs: number[] = []
  while (costs.length < ROUNDS) {
    costs.push(processorUs(await all(JOINS)) / PROCESSES / JOINS.change)
    await all({ change: -JOINS.change })
  }
  for (const worker of workers) worker.disconnect()
  const most = (name: keyof Result) => Math.round(Math.max(...filled.map((one) => one[name])))
  emit({
    users,
    all_listed_ms: most('tookMs'),
    cpu_ms: Math.round(processorUs(filled) / 1000),
    heap_growth_mib: most('heapMiB'),
    cpu_us_per_join: Math.round(median(costs)),
  })
  return median(costs)
}

function processorUs(results: readonly Result[]): number {
  return results.reduce((sum, { cpuUs }) => sum + cpuUs, 0)
}

const [few, many] = [await costAmong(5000), await costAmong(50_000)]
emit({ ratio: round(many / few, 2) })
if (many > RATIO_MAX * few) process.exitCode = 1
