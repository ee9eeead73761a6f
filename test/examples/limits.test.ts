// The example of a shared rate limit: it holds over three servers, also for requests at once.

import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { stateIn } from '../systems.ts'
import { Copy } from './support/copy.ts'

const copy = new Copy('limits')

test('the commands of its page count 30 requests that pass, and 30 that do not', async () => {
  const [start, requests] = copy.steps
  await using servers = copy.start(start)
  await servers.prints(/http:/, 3)
  expect(await copy.run(requests)).toMatch(/^ *30 200\n *30 429$/)
})

test('exactly 30 of 120 requests at once pass three servers', async () => {
  // The usual folder still has the count of the test before.
  const state = stateIn(join(copy.folder, 'state'))
  await using servers = copy.start('npm start', { PORTS: '0,0,0', ...state })
  const urls = await servers.prints(/(http:\S+)/, 3)
  const requests = Array.from({ length: 40 }, () => urls).flat()
  const statuses = await Promise.all(requests.map(async (url) => (await fetch(url)).status))
  expect(statuses.filter((status) => status === 200)).toHaveLength(30)
  expect(statuses.filter((status) => status === 429)).toHaveLength(90)
})

test('a server answers a load balancer that stops routing after SIGTERM', async () => {
  const state = stateIn(join(copy.folder, 'late-state'))
  await using server = copy.start('node server.mjs', { PORT: '0', ...state })
  const [url = ''] = await server.prints(/(http:\S+)/)
  server.signal('SIGTERM')
  await sleep(200)
  expect((await fetch(url)).status).toBe(200)
  expect(await server.status()).toBe(0)
})
