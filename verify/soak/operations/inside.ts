// Runs inside the namespaces: plays the operations, checks the values after each, and prints the verdict.

import { setTimeout as sleep } from 'node:timers/promises'
import { Cluster } from './cluster.ts'
import { judge, TAKE_OVER_MS } from './judge.ts'
import { OPERATIONS } from './operations.ts'

const [folder = '', ...plan] = process.argv.slice(2)
// The input closes with the parent process, also if that is killed.
process.stdin.on('end', () => process.exit(1)).resume()
const cluster = await Cluster.open(folder)
console.log(`the log is ${folder}/log`)
try {
  await cluster.startAll()
  await cluster.setSale(true)
  for (const [step, name] of plan.entries()) await play(name, `step-${step}`)
  await sleep(TAKE_OVER_MS)
  await cluster.end(cluster.pods, 'SIGTERM')
} catch (error) {
  cluster.problems.push(`the run has stopped: ${error}`)
}
const verdict = judge(cluster.runs)
const problems = [...cluster.problems, ...verdict.problems]
console.log(`result: ${problems.length} problems; ${verdict.figures}`)
for (const problem of problems) console.log(`  PROBLEM ${problem}`)
process.exit(problems.length === 0 ? 0 : 1)

async function play(name: string, value: string): Promise<void> {
  const sinceMs = Date.now()
  await cluster.oldest('shop').hearsay(['kv', 'set', 'step', value])
  // Data folders get a write a moment later.
  await sleep(2000)
  await OPERATIONS[name]?.(cluster)
  for (const pod of cluster.all('shop')) {
    const read = await pod.hearsay(['kv', 'get', 'step'])
    if (read !== value)
      cluster.problems.push(`after ${name}, ${pod.name} has ${read}, not ${value}`)
  }
  console.log(`${name}: ${Math.round((Date.now() - sinceMs) / 1000)} s`)
}
