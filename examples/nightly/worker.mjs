// One of several equal processes. All of them want to write the report, and one of them does.

import { createNode } from 'hearsay'

const { EVERY_S = '10' } = process.env // 86400 for a nightly job, at midnight UTC
const everyMs = Number(EVERY_S) * 1000

const node = await createNode({ label: 'nightly', bind: 'localhost', join: 'localhost' })
schedule()

function schedule() {
  const next = Math.floor(Date.now() / everyMs + 1) * everyMs
  setTimeout(() => {
    schedule()
    // `once` rejects if the job throws, or if too few members vote. The next run takes place anyway.
    run(new Date(next).toISOString()).catch((error) => console.error(error))
  }, next - Date.now())
}

async function run(time) {
  // The key has the time, so that all processes mean the same run.
  const { ran, by } = await node.once(`report ${time}`, writeReport, { ttlMs: 86_400_000 })
  console.log(ran ? `${node.name}: wrote the report of ${time}` : `${node.name}: left it to ${by}`)
}

async function writeReport() {
  // The job itself. If this process fails meanwhile, the key is free again.
  // Let its errors through, or throw them again: a job that returns counts as a success.
}

async function stop() {
  await node.leave()
  process.exit()
}
process.on('SIGTERM', stop)
process.on('SIGINT', stop)
