// The example of workers on one port: a reload replaces all of them, and nobody notices.

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { addAbortSignal } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { Copy } from './support/copy.ts'
import type { Example } from './support/example.ts'

const copy = new Copy('cluster')
beforeEach(() => copy.run('npx hearsay data reset --yes'))

/** Starts the example. It ends by SIGKILL, so that a failed test does not wait for it. */
async function start(count: number, env: Record<string, string> = {}) {
  const visits = copy.start('node main.mjs', { PORT: '0', WORKERS: `${count}`, ...env })
  onTestFinished(async () => {
    visits.signal('SIGKILL')
    await visits.status()
  })
  const [url = ''] = await visits.prints(/(http:\S+)/, count)
  const [pid] = await visits.prints(/-USR2 (\d+)/)
  const workers = () =>
    readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g)?.map(Number) ?? []
  return { visits, url, workers }
}

/** Gives new workers other code. The result restores the old code. */
function deploy(code: string): () => void {
  const original = copy.read('worker.mjs')
  const write = (content: string) => writeFileSync(join(copy.folder, 'worker.mjs'), content)
  write(code)
  onTestFinished(() => write(original))
  return () => write(original)
}

async function reload(visits: Example, outcome: RegExp): Promise<void> {
  visits.signal('SIGUSR2', 'first')
  await expect.poll(() => visits.output).toMatch(outcome)
}

async function connectTo(url: string) {
  const client = connect(Number(new URL(url).port), 'localhost').on('error', () => {})
  onTestFinished(() => void client.destroy())
  await once(client, 'connect')
  return client
}

test('a reload loses no request and no visit, and no worker is called failed', async () => {
  await using visits = copy.start(copy.steps[0])
  const [url = ''] = await visits.prints(/(http:\S+)/, 3)
  let sent = 0
  /** Sends a request; resolves with how many of all visits the worker does not know of yet. */
  const visit = async () => {
    sent += 1
    const [counted] = /\d+/.exec(await (await fetch(url)).text()) ?? []
    return sent - Number(counted)
  }

  const reloaded = visits.prints(/reloaded 3 workers/)
  visits.signal('SIGUSR2', 'first')
  let isOver = false
  const ended = reloaded.finally(() => {
    isOver = true
  })
  while (!isOver) await visit()
  await ended

  await expect.poll(visit).toBe(0)
  expect(visits.output).not.toMatch(/crashed/)
})

test('the count survives a reload and then a stop of all workers', async () => {
  const env = { PORT: '0', WORKERS: '1' }
  for (const count of [1, 2]) {
    await using visits = copy.start('node main.mjs', env)
    const [url = ''] = await visits.prints(/(http:\S+)/)
    visits.signal('SIGUSR2', 'first')
    await visits.prints(/reloaded/)
    expect(await (await fetch(url)).text()).toContain(`visit ${count},`)
  }
})

test('a connection that is on its way to a stopping worker reaches another one', async () => {
  const { visits, url, workers } = await start(2)
  // A replacement is last in turn, so the next connection goes to the other worker.
  const [next = Number.NaN, replaced = Number.NaN] = workers()
  process.kill(replaced, 'SIGKILL')
  await visits.prints(/http:/, 3)

  // As on a loaded machine, the primary runs only after the worker had the time to leave.
  visits.signal('SIGSTOP', 'first')
  const client = await connectTo(url)
  client.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n')
  process.kill(next, 'SIGTERM')
  await sleep(3000)
  visits.signal('SIGCONT', 'first')

  expect(await text(addAbortSignal(AbortSignal.timeout(30_000), client))).toContain('visit 1,')
  await expect.poll(workers).not.toContain(next)
})

test('a connection without a request does not block a reload', async () => {
  const { visits, url } = await start(1)
  await connectTo(url)
  await fetch(url) // the worker has both connections now
  await reload(visits, /reloaded/)
  expect(visits.output).not.toMatch(/crashed|killed/)
})

test('a reload ends if a new worker exits, and the next reload works', async () => {
  const { visits, url, workers } = await start(1)
  const before = workers()
  const repair = deploy('process.exit(1)')
  await reload(visits, /reload failed/)
  expect(workers()).toEqual(before)
  expect((await fetch(url)).status).toBe(200)
  repair()
  await reload(visits, /reloaded/)
  expect(workers()).toHaveLength(1)
})

test('a reload ends if a new worker never listens', async () => {
  const repair = deploy(`console.log('http://unused'); process.send('ready')`)
  const { visits, workers } = await start(1, { START_MS: '10000' })
  const before = workers()
  repair()
  deploy('setInterval(() => {}, 1000)')
  await reload(visits, /reload failed/)
  expect(workers()).toEqual(before)
})

test('a reload ends if an old worker never exits', async () => {
  const { visits, workers } = await start(1, { STOP_MS: '1000' })
  const [old = Number.NaN] = workers()
  process.kill(old, 'SIGSTOP')
  deploy(`process.send('ready')`)
  await reload(visits, /reloaded/)
  expect(workers()).not.toContain(old)
})

test('a reload ends with as many workers if an old one crashes meanwhile', async () => {
  const { visits, workers } = await start(2)
  const before = workers()
  visits.signal('SIGUSR2', 'first')
  await expect.poll(workers, { interval: 5 }).toHaveLength(3)
  process.kill(before[0] ?? Number.NaN, 'SIGKILL')
  await expect.poll(() => visits.output).toMatch(/reloaded/)
  expect(workers().filter((pid) => !before.includes(pid))).toHaveLength(2)
})

test('a signal during a reload ends all processes', async () => {
  const { visits, workers } = await start(2)
  visits.signal('SIGUSR2', 'first')
  await expect.poll(workers, { interval: 5 }).toHaveLength(3)
  visits.signal('SIGTERM', 'first')
  expect(await Promise.race([visits.status(), sleep(30_000, 'runs', { ref: false })])).toBe(0)
})

test('PM2 starts and reloads the workers', async () => {
  // In its discrete mode, PM2 does not ask its makers for a newer version.
  const env = { PM2_HOME: join(copy.folder, '.pm2'), PM2_DISCRETE_MODE: 'true' }
  onTestFinished(async () => void (await copy.run('node_modules/.bin/pm2 kill', env)))
  await copy.run(copy.steps[2], env)
  await copy.ask('curl localhost:3000   # visit 1,')
})
