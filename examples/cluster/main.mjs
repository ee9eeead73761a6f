// Runs several workers on one port. SIGUSR2 replaces them one by one, without a lost request.

import cluster from 'node:cluster'
import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

// `createNode` takes up to 90 s. A stop takes up to 10 s for requests, and 5 s for `leave()`.
const { WORKERS = availableParallelism(), START_MS = 120_000, STOP_MS = 20_000 } = process.env
cluster.setupPrimary({ exec: fileURLToPath(new URL('worker.mjs', import.meta.url)) })

const serving = new Set()
let isStopping = false

/** Waits for an event of a worker, or for its exit. At the limit, it kills the worker. */
async function waitFor(worker, event, limitMs) {
  const limit = setTimeout(() => {
    console.log(`killed worker ${worker.process.pid}: no ${event} within ${limitMs} ms`)
    worker.process.kill('SIGKILL')
  }, Number(limitMs))
  await new Promise((done) => worker.once(event, done).once('exit', done))
  clearTimeout(limit)
}

/** Resolves with a new worker when it is a member and takes requests, or with nothing. */
async function start() {
  if (isStopping) return undefined
  const worker = cluster.fork().on('error', console.error) // as for a message to a crashed worker
  if (worker.process.pid === undefined) return undefined // the system started no process
  await waitFor(worker, 'message', START_MS)
  if (worker.isDead()) return undefined
  serving.add(worker)
  return worker
}

async function startWithRetries() {
  while (!(await start()) && !isStopping) await sleep(1000)
}

async function stop(worker) {
  serving.delete(worker)
  worker.process.kill('SIGTERM')
  await waitFor(worker, 'exit', STOP_MS)
}

async function reload() {
  for (const old of [...serving]) {
    const fresh = await start()
    if (!fresh) return console.log('reload failed: a new worker ended before it took requests')
    await stop(serving.has(old) ? old : fresh) // a crashed worker has its replacement already
  }
  console.log(`reloaded ${WORKERS} workers`)
}

cluster.on('exit', (worker, code) => {
  if (serving.delete(worker) && code !== 0) startWithRetries() // it has crashed
})
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.on(signal, () => {
    isStopping = true
    for (const worker of Object.values(cluster.workers)) if (!worker.isDead()) stop(worker)
  })
}

// A reload waits for the start, and for the reload before it.
let busy = Promise.all(Array.from({ length: Number(WORKERS) }, startWithRetries))
process.on('SIGUSR2', () => {
  busy = busy.then(reload)
})
console.log(`reload with: kill -USR2 ${process.pid}`)
