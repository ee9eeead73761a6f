// The explorer in a real browser, served as `hearsay explore` serves it, and from disk.

import { request } from 'node:http'
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { readPages } from '../../src/agent/http/pages.ts'
import { type PageServer, servePages } from '../../src/agent/web/page-server.ts'
import { traceRun } from '../../src/sim/lab/traced/trace.ts'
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
afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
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
    await headline
      .filter({ hasText: 'One node alone needs 999 sends in a row.' })
      .waitFor({ timeout: 200_000 })
    expect(await headline.textContent()).toContain(
      'all 1000 know after 11 rounds: 22 sends in a row',
    )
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
      '11 rounds: 22 sends in a row. One node alone needs 999 sends in a row.',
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
    expect([direct, gossip]).toEqual(['6 of 999 living nodes know', '999 of 999 living nodes know'])
  })

  test('the source crashes once, however often the button is pressed, and can return', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    const scene = page.locator('#break')
    const button = (name: string) => scene.getByRole('button', { name })
    const link = async () => await scene.getByRole('link').getAttribute('href')
    await button('Crash the source now').click()
    await button('One round back').click()
    await button('Crash the source now').press('Enter')
    expect(await link()).toMatch(/seed=24&down=0@6$/)
    expect(await button('Crash the source now').isDisabled()).toBe(true)
    await scene.getByText('The source is down after 6 sends in a row.').waitFor()
    await button('Undo the crash').click()
    expect(await link()).toMatch(/seed=24$/)
    expect(await countsOf(page, '#break')).toEqual(['23 of 1000 know', '1000 of 1000 know'])
  })

  test('crashed nodes have a legend, and do not count as missed', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    await page.getByLabel('Nodes crashed').fill('30')
    expect((await countsOf(page, '#break'))[1]).toBe('700 of 700 living nodes know')
    expect(await page.locator('#break .legend').textContent()).toContain('crashed')
  })

  test('after a new random run, all scenes give the figures of that run', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    await page.locator('#bill').waitFor()
    // Seed 5 differs from the first race in its rounds and messages.
    await page.evaluate('crypto.getRandomValues = (list) => list.fill(5)')
    await page.getByRole('button', { name: 'New random run' }).click()
    const run = traceRun({ protocol: 'push', nodes: 1000 }, { seed: 5 })
    const messages = run.messagesAfter(run.steps)
    expect(run.rounds).not.toBe(11)
    expect(await page.locator('.honesty').textContent()).toContain(`${messages} messages`)
    expect(await page.locator('#bill').textContent()).toContain(`${messages} messages`)
    expect(await page.locator('#break').textContent()).toContain(`needs ${run.rounds} rounds`)
    expect(await page.locator('.rounds li').count()).toBe(run.rounds + 1)
    expect(await page.locator('.onward[href*="seed=5"]').count()).toBe(3)
  })

  test('the laboratory goes on with the run of a scene', async () => {
    const page = await open({ reducedMotion: 'reduce' })
    const scene = page.locator('#break')
    await scene.getByRole('button', { name: 'Crash the source now' }).click()
    await scene.getByRole('link', { name: 'Change this yourself' }).click()
    await page.getByText('999 of 999 living nodes know').waitFor()
    expect(await page.locator('.command code').textContent()).toContain('--crash-node 0@6')
  })
})

describe('on a phone of 390 px', () => {
  const viewport = { width: 390, height: 740 }
  async function expectInView(element: Locator): Promise<void> {
    const { y = Number.NaN, height = 0 } = (await element.boundingBox()) ?? {}
    expect(y).toBeGreaterThanOrEqual(0)
    expect(y + height).toBeLessThanOrEqual(viewport.height)
  }

  test.each(['1', '2', '3'])('the counts of fanout %s do not run together', async (fanout) => {
    const page = await open({ viewport, reducedMotion: 'reduce' })
    await page.locator('#count').getByRole('button', { name: fanout, exact: true }).click()
    const touching = await page.evaluate(`[...document.querySelectorAll('.rounds li > *')]
      .map((label) => {
        const range = document.createRange()
        range.selectNodeContents(label)
        return [label.textContent, range.getBoundingClientRect()]
      })
      .filter(([, a], at, all) => a.width > 0 && all.slice(at + 1).some(([, b]) =>
        b.top === a.top && b.left < a.right + 3))
      .map(([text]) => text)`)
    expect(touching).toEqual([])
  })

  test('the verdict on gossip is in view beside the slider that changes it', async () => {
    const page = await open({ viewport, reducedMotion: 'reduce' })
    await page.locator('#bill').waitFor()
    await page.evaluate("document.getElementById('break').scrollIntoView()")
    await page.getByLabel('Messages lost').fill('30')
    await expectInView(page.getByText('rounds when nothing fails, and'))
  })

  test('the verdict on a killed member is in view, with its tile and the button', async () => {
    const page = await open({ viewport, reducedMotion: 'reduce' })
    await page.locator('#bill').waitFor()
    await page.evaluate("document.getElementById('dead-or-slow').scrollIntoView()")
    const kill = page.getByRole('button', { name: 'Kill one' })
    await kill.click()
    await expectInView(page.getByRole('heading', { name: 'its process is gone' }))
    await expectInView(page.locator('.tile.failed'))
    await expectInView(kill)
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width)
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

  test('no member can be broken during a cut, and again once the halves have met', async () => {
    const page = await open()
    const scene = page.locator('#dead-or-slow')
    const button = (name: string) => scene.getByRole('button', { name })
    await scene.scrollIntoViewIfNeeded()
    await button('Cut the network in two').click()
    await scene.locator('.tile.failed').nth(11).waitFor({ timeout: 200_000 })
    for (const name of ['Kill one', 'Switch off a host', 'Freeze one']) {
      expect(await button(name).isDisabled()).toBe(true)
    }
    await scene.getByText('Mend the network before you break a member.').waitFor()
    await button('Mend the network').click()
    await button('Kill one').click({ timeout: 200_000 })
    await scene.getByText('is killed').waitFor()
  })

  test('the address of the scene scrolls to it, and its members start', async () => {
    const page = await open({}, `${server.url.replace(/\/$/, '')}/#dead-or-slow`)
    await page.getByText('All 12 are alive').waitFor()
    const { y = Number.NaN } = (await page.locator('#dead-or-slow').boundingBox()) ?? {}
    expect(y).toBeGreaterThan(-1)
    expect(y).toBeLessThan(DESKTOP.height / 4)
  })

  test('a host that is switched off has seconds left, and then has failed just now', async () => {
    const page = await open()
    const scene = page.locator('#dead-or-slow')
    await scene.scrollIntoViewIfNeeded()
    await scene.getByRole('button', { name: 'Switch off a host' }).click()
    const left = await scene.getByText('Not yet: at most').textContent()
    expect(left).toMatch(/at most (\d\d?\.\d\ss|\d+\sms) left/)
    await scene.getByRole('heading', { name: /failed (just now|\d\d?\ss ago)/ }).waitFor()
    await scene.getByRole('heading', { name: /failed \d\d?\ss ago/ }).waitFor()
  })

  test('the tile of a host that is switched off says so, and Esc closes its card', async () => {
    const page = await open()
    const scene = page.locator('#dead-or-slow')
    await scene.scrollIntoViewIfNeeded()
    await scene.getByRole('button', { name: 'Switch off a host' }).click()
    await scene.getByText('really: switched off').waitFor()
    await scene.locator('.case').first().waitFor()
    await page.keyboard.press('Escape')
    await expect.poll(() => scene.locator('.case').count()).toBe(0)
  })

  test.each([
    ['Freeze one', 'its process hangs', 'check its log, CPU and memory'],
    ['Switch off a host', 'its host is down', 'check whether this host can reach'],
  ])('after a cut has been mended, "%s" gets a case of its own', async (action, cause, advice) => {
    const page = await open()
    const scene = page.locator('#dead-or-slow')
    const press = (name: string) => scene.getByRole('button', { name }).click({ timeout: 200_000 })
    await scene.scrollIntoViewIfNeeded()
    await scene.getByLabel('Freeze for').fill('12')
    await press('Cut the network in two')
    await scene.locator('.tile.failed').nth(11).waitFor({ timeout: 200_000 })
    await press('Mend the network')
    await press(action)
    const card = scene.locator('.case', { hasText: advice })
    expect(await card.textContent({ timeout: 200_000 })).toContain(`failed just now: ${cause}`)
  })

  test('every enabled click kills a member, and the last three stay', async () => {
    const page = await open()
    const scene = page.locator('#dead-or-slow')
    const kill = scene.getByRole('button', { name: 'Kill one' })
    await scene.scrollIntoViewIfNeeded()
    for (let killed = 1; killed <= 9; killed++) {
      await kill.click()
      expect(await scene.getByText('really: crashed').count()).toBe(killed)
    }
    expect(await kill.isDisabled()).toBe(true)
    await scene.getByText('Reload the page to start again.').waitFor()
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
