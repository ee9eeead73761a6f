// The example of workers on one port: a reload replaces all of them, and nobody notices.

import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { Copy } from './support/copy.ts'

const copy = new Copy('cluster')
beforeEach(() => copy.run('npx hearsay data reset --yes'))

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

test('PM2 starts and reloads the workers', async () => {
  // In its discrete mode, PM2 does not ask its makers for a newer version.
  const env = { PM2_HOME: join(copy.folder, '.pm2'), PM2_DISCRETE_MODE: 'true' }
  onTestFinished(async () => void (await copy.run('node_modules/.bin/pm2 kill', env)))
  await copy.run(copy.steps[2], env)
  await copy.ask('curl localhost:3000   # visit 1,')
})
