// Uses the main features on two nodes, with a data folder if one is given. Prints "done" at the end.

import assert from 'node:assert'
import { createNode } from 'hearsay'
import { metricsText } from 'hearsay/health'
import { expressStore } from 'hearsay/limits'
import { runOnce } from 'hearsay/once'

const [dataDir] = process.argv.slice(2)
const common = {
  label: 'permission',
  keyring: [Buffer.alloc(32, 7)],
  bind: 'localhost:0',
  logger: false,
}
const a = await createNode({ name: 'a', ...common, ...(dataDir && { state: { dataDir } }) })
const b = await createNode({ name: 'b', ...common, join: a.address })
await b.ready({ atLeast: 2 })
const write = a.state.map('flags').set('sale', true, { acks: 'all' })
// The default folder is out of reach.
const refusal = { reason: 'no-storage', message: /create .*data, and name it in --allow-fs-read/ }
await (dataDir ? write : assert.rejects(write, refusal))
const job = a.once('mail', () => {}, { ttlMs: 60_000 })
await (dataDir ? job : assert.rejects(job, { ...refusal, message: /the job has not run/ }))
const claim = a.claim('payout', { ttlMs: 60_000 })
await (dataDir ? claim : assert.rejects(claim, refusal))
await b.lock('report', () => {})
await runOnce(a, 'report', () => {})()
await expressStore(a, 'api').increment('client')
await metricsText(a)
await Promise.all([a.leave(), b.leave()])
console.log('done')
