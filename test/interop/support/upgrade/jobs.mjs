// A workload of application.mjs: locks, a singleton, and three scheduled jobs. One of these fails on demand,
// and one skips ticks. It also serves what operators watch: a page of metrics, and the API for `hearsay doctor`.

import { once } from 'node:events'
import { readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { setTimeout as sleep } from 'node:timers/promises'

const { Cron } = createRequire(new URL('../../../adapters/', import.meta.url))('croner-11.2')

const IMPORT_MS = 5000
const MAJORITY = { quorum: 'majority' }
/** Calls wait while both releases run, and a process must be able to end its loops meanwhile. */
const SHORT = { timeoutMs: 3000 }
/** All processes of a machine share this clock. */
const nowMs = () => Number(process.hrtime.bigint() / 1000n) / 1000

/** Notes in `list` when the work began and ended. */
async function work(list, task) {
  const one = { fromMs: nowMs() }
  list.push(one)
  await task()
  one.toMs = nowMs()
}

/** Throws once after the test has written a code into this file. */
function failOnDemand(path) {
  const code = readFileSync(path, { encoding: 'utf8', flag: 'a+' })
  if (code === '') return
  rmSync(path)
  throw Object.assign(new Error('planned failure'), { code })
}

export async function start(terms) {
  const { members, folder, host, startMs, periodMs, createNode, load, noteError, repeat } = terms
  const { jobHistory, runOnce } = await load('adapters/once')
  const node = await createNode(members[0])
  process.env.XDG_STATE_HOME = folder
  const { url } = await (await load('agent/index')).serveAgent(node)
  createServer((await load('agent/health')).metrics(node)).listen(3000, host)
  await node.state.ready({ required: true, timeoutMs: 100_000 })
  const journal = { ticks: [], runs: [], failures: [] }
  Object.assign(journal, { holds: [], majorityHolds: [], leads: [], imports: [], desks: [] })
  const crons = []
  const stopped = new AbortController()

  function eachPeriod(job, onError = noteError) {
    const options = { startAt: new Date(startMs), interval: periodMs / 1000, catch: onError }
    crons.push(new Cron('* * * * * *', options, job))
  }

  function schedule() {
    const noteRun = ({ date }) => journal.runs.push(date.getTime())
    const report = runOnce(node, 'report', noteRun, { withSignal: true })
    eachPeriod((cron) => {
      journal.ticks.push(Date.now())
      return report(cron)
    })
    const invoices = runOnce(node, 'invoices', () => failOnDemand(`${folder}/failure`))
    eachPeriod(invoices, ({ code }) => journal.failures.push(code))
    const importAll = () => work(journal.imports, () => sleep(IMPORT_MS))
    eachPeriod(runOnce(node, 'import', importAll, { noOverlap: true }))
  }

  const hold = (key, list, options) =>
    node.lock(key, () => work(list, () => sleep(20)), { ...SHORT, ...options })
  const lead = ({ signal }) =>
    work(journal.leads, () => new Promise((end) => signal.addEventListener('abort', end)))

  const calls = {
    serve: () => {
      schedule()
      repeat(() => hold('stock', journal.holds), 200)
      repeat(() => hold('ledger', journal.majorityHolds, MAJORITY), 200)
      node.singleton('leader', lead)
    },
    isAtWork: () => [journal.ticks, journal.holds, journal.majorityHolds].every((one) => one[1]),
    runEach: (keys) => {
      const run = (key, at) =>
        node.once(key, () => {}, { ttlMs: 3_600_000, ...SHORT, ...(at % 2 ? MAJORITY : {}) })
      return Promise.all(keys.map((key, at) => run(key, at).then(({ ran }) => ran, String)))
    },
    tryLock: () => hold('stock', journal.holds).then(() => 'granted', String),
    // The lock is held until its signal aborts, or until the process stops serving.
    holdDesk: async () => {
      const { signal, release } = await node.acquire('desk', SHORT)
      const ended = AbortSignal.any([signal, stopped.signal])
      void work(journal.desks, () => once(ended, 'abort'))
        .then(release)
        .catch(noteError)
    },
    history: (job) => jobHistory(node, job),
    url: () => url,
  }
  const stop = () => {
    for (const cron of crons) cron.stop()
    stopped.abort()
  }
  return { nodes: [node], journal, calls, stop }
}
