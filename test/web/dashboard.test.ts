// The dashboard in a real browser, served by one of five agents that run as processes of their own,
// while one of them is killed and one is frozen.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ViewsJson } from '../../src/agent/http/shapes.ts'
import { type RunningAgent, startAgent } from './support/agent-process.ts'
import { headline, startBrowser, violations } from './support/browser.ts'

const NAME_OF_FOCUS = 'document.activeElement.ariaLabel ?? document.activeElement.textContent'
const HOSTILE = '<img src=x onerror=alert(1)>'
const folder = mkdtempSync(join(tmpdir(), 'hearsay-dashboard-'))
const agents = new Map<string, RunningAgent>()
let browser: Browser
let url = ''

beforeAll(async () => {
  browser = await startBrowser()
  for (const name of ['ann', 'bob', 'cat', 'dan', 'eve']) {
    const tags = name === 'bob' ? ['--tag', `note=${HOSTILE}`] : []
    agents.set(name, await startAgent({ folder, name, flags: ['--ui-write', ...tags] }))
  }
  url = agents.get('ann')?.url ?? ''
})
afterAll(async () => {
  await browser.close()
  for (const agent of agents.values()) agent.kill('SIGKILL')
  rmSync(folder, { recursive: true, force: true })
})

async function open(place: string, options: BrowserContextOptions = {}): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1000, height: 700 }, ...options })
  const page = await context.newPage()
  page.on('pageerror', (error) => expect.fail(String(error)))
  await page.goto(`${url}/${place}`)
  return page
}

test('a healthy cluster is one sentence, and a tile for each member', async () => {
  const page = await open('')
  await headline(page, 'All 5 members are alive, and agree on it.')
  expect(await page.locator('.tile').count()).toBe(5)
  expect(await violations(page)).toEqual([])
})

test('an event of the application is shown with everybody that heard it', async () => {
  const page = await open('#rumors')
  await agents.get('bob')?.run('event', 'deploy', HOSTILE)
  await page.getByRole('link', { name: 'deploy' }).click()
  await headline(page, '5 of 5 heard')
  await page.locator('svg.spread text', { hasText: 'eve' }).waitFor()
  expect(await violations(page)).toEqual([])
})

test('a killed and a frozen member are told apart, each with the next step', async () => {
  const page = await open('')
  await headline(page, 'All 5')
  agents.get('eve')?.kill('SIGKILL')
  agents.get('dan')?.kill('SIGSTOP')
  await headline(page, /(dan|eve) is suspected/)
  await page.locator('.tile.failed').nth(1).waitFor()
  await page.getByRole('link', { name: 'eve', exact: true }).click()
  await headline(page, /eve failed .*: its process is gone, its host is up/)
  expect(await page.locator('.next').textContent()).toContain('check its exit code')
  expect(await page.locator('.answers').textContent()).toContain('The host refuses the connection')
  expect(await violations(page)).toEqual([])
  await page.goBack()
  await page.getByRole('link', { name: 'dan' }).click()
  await headline(page, /dan failed .*: its process hangs, its host is up/)
  agents.get('dan')?.kill('SIGCONT')
  await headline(page, 'dan is alive. It was declared failed')
})

test('everything can be reached by keyboard', async () => {
  // Until all members have the return of dan, the page may replace its headline by their difference.
  const views = async () => (await (await fetch(`${url}/v1/views`)).json()) as ViewsJson
  const isAgreed = ({ groups }: ViewsJson) => groups[0]?.members.length === 4
  await expect.poll(async () => isAgreed(await views()), { timeout: 30_000 }).toBe(true)
  const page = await open('')
  await headline(page, 'eve failed')
  for (const stop of [
    'Members',
    'Failures',
    'Events',
    'Shared values',
    'Requests and jobs',
    'Find a member',
    'Keys',
    'Why?',
  ]) {
    await page.keyboard.press('Tab')
    expect(await page.evaluate(NAME_OF_FOCUS)).toBe(stop)
  }
  await page.keyboard.press('Enter')
  await headline(page, 'its process is gone')
})

test.each(['light', 'dark'] as const)('it fits a phone, in %s colours', async (colorScheme) => {
  const viewport = { width: 360, height: 740 }
  for (const place of ['#now', '#case/eve']) {
    const page = await open(place, { viewport, colorScheme })
    await headline(page, 'eve')
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
    expect(await violations(page)).toEqual([])
  }
})

test('a change asks for the token, and then goes on', async () => {
  const page = await open('#case/eve')
  await page.getByRole('button', { name: 'Forget eve' }).click()
  await page.getByRole('button', { name: 'Forget everywhere' }).click()
  const pid = agents.get('ann')?.pid
  const token = readFileSync(join(folder, 'hearsay/agents', `${pid}.token`), 'utf8')
  await page.getByLabel('Token', { exact: true }).fill('guess')
  await page.getByRole('button', { name: 'Continue' }).click()
  await page.getByText('that is not the token').waitFor()
  expect(await violations(page)).toEqual([])
  await page.getByLabel('Token', { exact: true }).fill(token)
  await page.getByRole('button', { name: 'Continue' }).click()
  await page.getByText('is forgotten').waitFor()
})

test('an agent that stops leaves an old picture that says so, and is followed when it is back', async () => {
  const page = await open('')
  await headline(page, 'All 4 members are alive')
  const port = new URL(url).port
  agents.get('ann')?.kill('SIGKILL')
  await page.getByText('No connection to ann').waitFor()
  agents.set('ann', await startAgent({ folder, name: 'ann', flags: ['--ui', '--http', port] }))
  await page.getByText('as seen by ann, live').waitFor()
})
