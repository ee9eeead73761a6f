// The State page of the dashboard: without a key and with ten thousand, alone and among a thousand
// members, of a node that only pretends to hold them.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, BrowserContext, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import type { Served } from '../../src/agent/index.ts'
import type { Node } from '../../src/index.ts'
import { headline, startBrowser, violations } from './support/browser.ts'
import { HOSTILE } from './support/fake-cluster.ts'
import { emptyNode, nodeHolding } from './support/fake-state.ts'
import { serveAgent } from './support/served.ts'

const folder = mkdtempSync(join(tmpdir(), 'hearsay-state-page-'))
const open: Served[] = []
const contexts: BrowserContext[] = []
let browser: Browser
let small: Served
let large: Served

beforeAll(async () => {
  vi.stubEnv('XDG_STATE_HOME', folder)
  browser = await startBrowser()
  small = await serve((await nodeHolding(20, 6)).node)
  large = await serve((await nodeHolding(10_000, 1000)).node)
})
// An open page goes on to ask its agent.
afterEach(async () => {
  for (const context of contexts.splice(0)) await context.close()
})
afterAll(async () => {
  await browser.close()
  for (const served of open) await served.close()
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

async function serve(node: Node): Promise<Served> {
  const served = await serveAgent(node)
  open.push(served)
  return served
}

async function show(
  { url }: Served,
  place = '#state',
  options: BrowserContextOptions = {},
): Promise<Page> {
  const context = await browser.newContext(options)
  contexts.push(context)
  const page = await context.newPage()
  page.on('pageerror', (error) => expect.fail(String(error)))
  await page.goto(new URL(place, url).href)
  return page
}

test('an empty store says how to write the first value', async () => {
  const page = await show(await serve((await emptyNode()).node))
  await headline(page, 'No member has stored anything yet.')
  await page.getByText('hearsay kv set limit 100').waitFor()
  expect(await violations(page)).toEqual([])
})

test('the names of all shared values lead to their keys', async () => {
  const page = await show(small)
  await headline(page, 'ann shares its state with 5 other members.')
  await page.getByRole('row', { name: 'prices map 20' }).waitFor()
  await page.getByRole('link', { name: 'visits' }).click()
  await page.getByText('The value is 3; made of one slot.').waitFor()
  await page.goBack()
  await page.getByRole('link', { name: 'prices' }).click()
  await page.getByRole('row', { name: 'item-00007 7 EUR web-1' }).waitFor()
  expect(await page.getByRole('button', { name: 'Next' }).count()).toBe(0)
  await page.getByRole('link', { name: 'item-00007' }).click()
  await page.locator('pre').filter({ hasText: '7 EUR' }).waitFor()
  await page.getByText('Members that may have an older value or none: cat.').waitFor()
  expect(await violations(page)).toEqual([])
})

test('deleted keys that wait for an absent member say what to do', async () => {
  const page = await show(small)
  await page.getByRole('heading', { name: 'Deleted keys wait for absent members' }).waitFor()
  await page.getByText('hearsay remove web-5').waitFor()
})

describe('ten thousand keys among a thousand members', () => {
  test('are shown in parts, and found by their beginning', async () => {
    const page = await show(large, '#state/map/prices')
    await page.getByText('1 to 50 of 10 000').waitFor()
    await page.getByRole('button', { name: 'Next' }).click()
    await page.getByRole('link', { name: 'item-00050' }).waitFor()
    await page.getByText('51 to 100 of 10 000').waitFor()
    await page.getByLabel('Keys that begin with').fill('item-0999')
    await page.getByRole('link', { name: 'item-09990' }).waitFor()
    expect(await page.getByRole('row').count()).toBe(11)
    expect(await violations(page)).toEqual([])
  })

  test('name the members that are furthest behind', async () => {
    const page = await show(large)
    await page.getByRole('row', { name: /^web-2 500/ }).waitFor()
    await page.getByText('and 495 more').waitFor()
  })
})

test('hostile names and values are text', async () => {
  const page = await show(small, '#state/map/flags')
  await page.getByRole('link', { name: HOSTILE }).click()
  await headline(page, HOSTILE)
  await page.locator('pre').filter({ hasText: HOSTILE }).waitFor()
  expect(await page.title()).not.toBe('taken')
})

test('a key is compared with all members on request', async () => {
  const { node, world } = await nodeHolding(1, 4)
  world.state.versions = { same: ['web-1'], behind: ['web-2', HOSTILE] }
  const page = await show(await serve(node), '#state/map/flags/sale')
  await page.getByRole('button', { name: 'Compare with all members' }).click()
  await page.getByText(`An older version: web-2 and ${HOSTILE}.`).waitFor()
  await page.getByText('Failed: web-5.').waitFor()
  expect(await violations(page)).toEqual([])
})

test('everything can be reached by keyboard', async () => {
  const page = await show(small)
  await page.getByRole('row', { name: 'flags map 3' }).waitFor()
  await page.getByRole('button', { name: 'Keys' }).focus()
  for (const link of ['web-5', 'web-2', 'web-3', 'web-4', 'flags']) {
    await page.keyboard.press('Tab')
    expect(await page.evaluate('document.activeElement.textContent')).toBe(link)
  }
  await page.keyboard.press('Enter')
  await headline(page, 'The map flags')
})

describe.each(['light', 'dark'] as const)('on a phone, in %s colours,', (colorScheme) => {
  const viewport = { width: 360, height: 740 }

  test.each(['#state', '#state/map/flags', '#state/map/flags/note', '#state/own'])(
    '%s fits',
    async (place) => {
      const page = await show(small, place, { viewport, colorScheme })
      await page.locator('table, pre').first().waitFor()
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
      expect(await violations(page)).toEqual([])
    },
  )
})

test('changes are possible only where the agent allows them', async () => {
  const page = await show(small, '#state/map/flags/sale')
  await page.locator('pre').filter({ hasText: 'true' }).waitFor()
  expect(await page.getByText('Change or delete it').count()).toBe(0)
})

test('internal maps are hidden, and a refusal is not taken for a missing key', async () => {
  const { node } = await nodeHolding(2, 2)
  await node.state.map('hearsay.presence').set('page', 1)
  const page = await show(await serve(node))
  await page.getByRole('link', { name: 'flags' }).waitFor()
  expect(await page.getByText('hearsay.presence').count()).toBe(0)
  await page.getByText('full, with presence').first().waitFor()
  const total = await page.locator('.figures dd').first().textContent()
  expect(total).toBe(`${node.state.stats().keys - 1}`)
  const json = { error: { message: 'too many requests' } }
  await page.route('**/maps/flags/sale', (route) => route.fulfill({ status: 429, json }))
  await page.getByRole('link', { name: 'flags' }).click()
  await page.getByRole('link', { name: 'sale' }).click()
  await page.getByText('too many requests').waitFor()
})

test('the tiles of pods show the end of their names', async () => {
  const { node, world } = await emptyNode()
  await world.createNode({ name: 'gateway-7d9f8b6c5-x2k4p' })
  const link = (await show(await serve(node), '#now')).getByRole('link', { name: 'x2k4p' })
  const hiddenPixels = await link.evaluate((one) => one.scrollWidth - one.clientWidth)
  expect(hiddenPixels).toBe(0)
})
