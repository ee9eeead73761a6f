// The dashboard needs the token: from its form, or from a link.

import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { FakeWorld } from '../agent/support/fake-world.ts'
import { headline, startBrowser } from './support/browser.ts'
import { serveClosed } from './support/served.ts'

const TOKEN = 'a-token-of-sixteen-letters-or-more'
const folder = mkdtempSync(join(tmpdir(), 'hearsay-mounted-'))
const server = createServer((_request, response) => response.end('the shop'))
let browser: Browser

beforeAll(async () => {
  vi.stubEnv('XDG_STATE_HOME', folder)
  browser = await startBrowser()
  await once(server.listen(0, '127.0.0.1'), 'listening')
})
afterAll(async () => {
  await browser.close()
  server.close()
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

test('a browser behind a proxy sends the token once, and then follows the cluster', async () => {
  const world = new FakeWorld()
  const served = await serveClosed(await world.createNode({ name: 'ann' }), {
    server,
    token: TOKEN,
  })
  const extraHTTPHeaders = { 'X-Forwarded-For': '203.0.113.9' }
  const context = await browser.newContext({ extraHTTPHeaders })
  const page = await context.newPage()
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/hearsay/`)
  await page.setViewportSize({ width: 360, height: 740 })
  await page.getByText('the option token of serveAgent').waitFor()
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
  await page.getByLabel('Token').fill(TOKEN)
  await page.getByRole('button', { name: 'Open' }).click()
  await page.getByRole('heading', { name: 'ann is alone' }).waitFor()
  await page.reload()
  await page.getByRole('heading', { name: 'ann is alone' }).waitFor()
  await page.getByRole('link', { name: 'Events' }).click()
  world.broadcast('ann', 'deploy', new Uint8Array())
  await page.getByRole('link', { name: 'deploy' }).waitFor()
  const [cookie] = await context.cookies()
  expect(cookie).toMatchObject({ httpOnly: true, sameSite: 'Strict' })
  await context.close()
  await served.close()
})

test('the link opens the dashboard and leaves the address, and an outdated one leads to the form', async () => {
  const served = await serveClosed(await new FakeWorld().createNode({ name: 'ann' }))
  const context = await browser.newContext()
  const page = await context.newPage()
  const urls: string[] = []
  page.on('request', (request) => urls.push(request.url()))
  await page.goto(`${served.url}#token=outdated`)
  await page.getByRole('heading', { name: 'This member needs its token' }).waitFor()
  await page.getByText('The link that you opened has another token').waitFor()
  expect(await page.locator('body').textContent()).not.toContain('ann')
  for (const tab of [page, await (await browser.newContext()).newPage()]) {
    await tab.goto(served.link)
    await tab.getByRole('heading', { name: 'ann is alone' }).waitFor()
    expect(tab.url()).toBe(served.url)
    await tab.context().close()
  }
  expect(urls.join()).not.toContain(served.token)
  await served.close()
})

test('an agent that restarts with a new token says so, also after a reload, and its new link opens it', async () => {
  const start = async () =>
    serveClosed(await new FakeWorld().createNode({ name: 'ann' }), { server })
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hearsay/`
  const first = await start()
  const page = await (await browser.newContext()).newPage()
  await page.goto(`${url}#token=${first.token}`)
  await headline(page, 'ann is alone')
  await first.close()
  const second = await start()
  await headline(page, 'This member has a new token.')
  await page.getByText('It has restarted').waitFor()
  await page.reload()
  await headline(page, 'This member has a new token.')
  await page.goto(`${url}#token=${second.token}`)
  await headline(page, 'ann is alone')
  await page.context().close()
  await second.close()
})
