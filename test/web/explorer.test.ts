// The explorer in a real browser, served as `hearsay explore` serves it, and from disk.

import { request } from 'node:http'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { readPages } from '../../src/agent/http/pages.ts'
import { type PageServer, servePages } from '../../src/agent/web/page-server.ts'
import { startBrowser, violations } from './support/browser.ts'

const BUILT = new URL('../../dist/web/', import.meta.url)
const DESKTOP = { width: 1280, height: 800 }
const PHONE = { width: 360, height: 740 }

let browser: Browser
let server: PageServer
const errors: string[] = []

beforeAll(async () => {
  browser = await startBrowser()
  const pages = readPages(BUILT)
  server = await servePages({ pages, host: '127.0.0.1', port: 0, fallForward: false })
})
afterAll(async () => {
  await browser.close()
  await server.close()
})
afterEach(() => {
  expect(errors.splice(0)).toEqual([])
})

async function open(options: BrowserContextOptions = {}, url = server.url): Promise<Page> {
  const context = await browser.newContext({ viewport: DESKTOP, ...options })
  const page = await context.newPage()
  page.on('pageerror', (error) => errors.push(String(error)))
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text())
  })
  await page.goto(url)
  return page
}

const countsOf = async (page: Page, scene: string): Promise<readonly string[]> =>
  await page.locator(`${scene} .count`).allTextContents()

describe('the race', () => {
  test('runs by itself, and says in the end what it has shown', async () => {
    const page = await open()
    const headline = page.locator('#race h1')
    await headline.filter({ hasText: 'One node alone needs 999' }).waitFor({ timeout: 200_000 })
    expect(await headline.textContent()).toContain('all 1000 know after 22 sends in a row')
    expect(await countsOf(page, '#race')).toEqual(['23 of 1000 know', '1000 of 1000 know'])
  })

  test('stands still for a reader who wants little motion, and steps by rounds', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    await page.locator('#race').waitFor()
    expect((await countsOf(page, '#race'))[1]).toBe('1000 of 1000 know')
    await page.getByRole('button', { name: 'Again' }).first().focus()
    await page.keyboard.press('Home')
    expect(await countsOf(page, '#race')).toEqual(['1 of 1000 know', '1 of 1000 know'])
    await page.keyboard.press('ArrowRight')
    expect(await countsOf(page, '#race')).toEqual(['3 of 1000 know', '3 of 1000 know'])
    // The button that stepped to the end still has the focus, and so the keys.
    await page.getByRole('button', { name: 'One round on' }).first().focus()
    for (let round = 2; round <= 11; round++) await page.keyboard.press('Enter')
    expect((await countsOf(page, '#race'))[1]).toBe('1000 of 1000 know')
    await page.keyboard.press('ArrowLeft')
    expect((await countsOf(page, '#race'))[1]).toBe('997 of 1000 know')
  })

  test('obeys the keys that the question mark lists, without a click', async () => {
    const page = await open()
    await page.getByRole('button', { name: 'Pause' }).waitFor()
    await page.keyboard.press('Space')
    await page.locator('#race').getByRole('button', { name: 'Play' }).waitFor()
    const before = Number.parseInt((await countsOf(page, '#race'))[1] ?? '', 10)
    await page.keyboard.press('ArrowRight')
    expect(Number.parseInt((await countsOf(page, '#race'))[1] ?? '', 10)).toBeGreaterThan(before)
    await page.keyboard.press('?')
    await page.getByRole('dialog', { name: 'Keys' }).getByText('plays and pauses').waitFor()
  })

  test('is a finished picture where no script runs', async () => {
    const page = await open({ javaScriptEnabled: false })
    expect(await page.locator('h1').textContent()).toContain(
      '22 sends in a row. One node alone needs 999',
    )
    expect(await page.locator('svg path').count()).toBe(6)
  })

  test('fits a small phone with both grids', async () => {
    const page = await open({ viewport: PHONE, reducedMotion: 'reduce' })
    const counts = page.locator('#race .count')
    await counts.nth(1).waitFor()
    const last = await counts.nth(1).boundingBox()
    expect((last?.y ?? Number.NaN) + (last?.height ?? 0)).toBeLessThan(PHONE.height)
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width)
  })
})

describe('the scenes below', () => {
  test('the columns count the nodes of each round, for each number of receivers', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    const counts = page.locator('#count .rounds strong')
    for (const [fanout, first] of [
      ['1', '1'],
      ['3', '3'],
    ] as const) {
      await page.locator('#count').getByRole('button', { name: fanout, exact: true }).click()
      expect(await counts.nth(1).textContent()).toBe(first)
      const all = (await counts.allTextContents()).reduce((sum, text) => sum + Number(text), 0)
      expect(all).toBe(1000)
    }
  })

  test('a crashed source ends the broadcast, and not the gossip', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    await page.getByRole('button', { name: 'Crash the source now' }).click()
    await page.locator('#break').getByText('The source is gone').waitFor()
    const [direct, gossip] = await countsOf(page, '#break')
    expect([direct, gossip]).toEqual(['6 of 999 know', '999 of 999 know'])
  })

  test('the laboratory goes on with the run of a scene', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    const scene = page.locator('#break')
    await scene.getByRole('button', { name: 'Crash the source now' }).click()
    await scene.getByRole('link', { name: 'Change this yourself' }).click()
    await page.getByText('1000 of 1000 know').waitFor()
    expect(await page.locator('.command code').textContent()).toContain('--crash-node 0@6')
  })
})

describe('everywhere', () => {
  test.each(['light', 'dark'] as const)('no accessibility rule is broken, %s', async (scheme) => {
    const page = await open({ colorScheme: scheme, reducedMotion: 'reduce' })
    await page.locator('#bill').waitFor()
    expect(await violations(page)).toEqual([])
  })

  test('it works from disk', async () => {
    const page = await open({ reducedMotion: 'reduce' }, new URL('index.html', BUILT).href)
    await page.locator('#count').waitFor()
  })

  test('another name for this machine is refused, a link from elsewhere is not', async () => {
    const ask = (headers: Readonly<Record<string, string>>): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const asked = request(server.url, { headers }, (answer) => {
          answer.resume()
          resolve(answer.statusCode)
        })
        asked.on('error', reject).end()
      })
    expect(await ask({ Host: 'gossip.example' })).toBe(421)
    expect(await ask({ 'Sec-Fetch-Site': 'cross-site', 'Sec-Fetch-Mode': 'navigate' })).toBe(200)
  })
})

describe('dead, or just slow?', () => {
  test('a killed member is called failed, and the case says why', async () => {
    const page = await open()
    const scene = page.locator('#dead-or-slow')
    await scene.scrollIntoViewIfNeeded()
    await scene.getByText('All 12 are alive').waitFor()
    await scene.getByRole('button', { name: 'Kill one' }).click()
    await scene.getByText('its process is gone, its host is up').waitFor()
    await scene.locator('.tile.failed').getByText('failed to all').waitFor()
    await scene.getByText('Its port is closed, so nobody waited longer').waitFor()
    await scene.getByRole('button', { name: 'Switch off a host' }).click()
    await scene.getByText('its host is down, or the network drops everything').waitFor()
    expect(await violations(page)).toEqual([])
  })

  test('a member that is frozen for five seconds answers: a false alarm', async () => {
    const page = await open()
    const scene = page.locator('#dead-or-slow')
    await scene.scrollIntoViewIfNeeded()
    await scene.getByRole('button', { name: 'Freeze one for 5 s' }).click()
    await scene.getByRole('heading', { name: 'a false alarm' }).waitFor()
    expect(await scene.locator('.tile.alive').count()).toBe(12)
  })
})
