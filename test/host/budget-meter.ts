// A program that fills the table which its argument names, and prints what the budget has counted and what
// the heap has gained. It needs `--expose-gc` and a process of its own: beside other tests, their garbage is
// freed at any moment, which changes the result by more than a wrong cost would.

import { getHeapStatistics } from 'node:v8'
import { Budget, MESSAGE_LIMITS } from '../../src/host/index.ts'
import { simCluster } from '../../src/testing/index.ts'
import { TABLES, type Usage } from './budget-tables.ts'

/** The first entries also compile their code and open the tables, so they are not measured. */
const FIRST_ENTRIES = 500
const ENTRIES = 3000
const ignore = () => {}

const table = TABLES[process.argv[2] ?? '']
if (table === undefined) throw new Error(`name one of: ${Object.keys(TABLES).join(', ')}`)
const budget = new Budget()
Object.assign(MESSAGE_LIMITS, { budget })
const cluster = await simCluster({ nodes: table.isAlone ? 1 : 3, options: { logger: false } })
const node = cluster.node('n1')
const others = cluster.nodes.slice(1)
for (const other of others) {
  other.onRequest('x', () => '')
  for (const name of ['x', 'z']) await cluster.complete(other.topic(name).subscribe(ignore))
}
for (const name of ['x', 'z']) await cluster.complete(node.topic(name).publish(''))
await cluster.run(3000)
const idleBytes = budget.bytes
const ending = new AbortController()
const add = await table.prepare(node, cluster, ending.signal)
for (const { name } of others) cluster.freeze(name, 500)

async function fill(from: number, count: number) {
  for (let at = from; at < from + count; at++) add(at).then(ignore, ignore)
  await cluster.run(1)
  for (let round = 0; round < 2; round++) globalThis.gc?.()
  return { heap: getHeapStatistics().used_heap_size, counted: budget.bytes }
}

const before = await fill(0, FIRST_ENTRIES)
const after = await fill(FIRST_ENTRIES, ENTRIES)
await cluster.run(1000)
ending.abort()
await cluster.run(5000)
const usage: Usage = {
  countedBytes: (after.counted - before.counted) / ENTRIES,
  heapBytes: (after.heap - before.heap) / ENTRIES,
  keptBytes: (budget.bytes - idleBytes) / (FIRST_ENTRIES + ENTRIES),
}
console.log(JSON.stringify(usage))
await cluster.close()
