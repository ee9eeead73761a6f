// The laboratory in a real browser: a link is a run, here and on the command line.

import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { startBrowser, violations } from './support/browser.ts'

const PAGE = new URL('../../dist/web/laboratory.html', import.meta.url).href
const HEARSAY = fileURLToPath(new URL('../../dist/agent/main.js', import.meta.url))
const LINK = '#protocol=push&nodes=500&fanout=2&loss=20&crash=10&seed=7&up=499&down=0@4'

let browser: Browser
const errors: string[] = []

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(async () => {
  await browser.close()
})
afterEach(async () => {
  for (const context of browser.contexts()) await context.close()
  expect(errors.splice(0)).toEqual([])
})

async function open(hash: string, options: BrowserContextOptions = {}): Promise<Page> {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 900 },
    reducedMotion: 'reduce',
    ...options,
  })
  const page = await context.newPage()
  page.on('pageerror', (error) => errors.push(String(error)))
  await page.goto(PAGE + hash)
  await page.locator('.count').waitFor()
  return page
}

async function selectSource(page: Page): Promise<void> {
  await page.locator('.picker').press('Enter')
  await page.getByRole('heading', { name: 'The source' }).waitFor()
}

/** Runs the command that the page shows. */
async function runCommand(page: Page, ...more: readonly string[]): Promise<string> {
  const command = (await page.locator('.command code').textContent()) ?? ''
  const [, , ...words] = command.split(' ')
  return (await promisify(execFile)('node', [HEARSAY, ...words, ...more])).stdout
}

const spreadChartOf = (page: Page) => page.getByRole('img', { name: 'other runs' })

test('a link gives the same figures in the browser and on the command line', async () => {
  const page = await open(LINK)
  const stdout = await runCommand(page, '-o', 'json')
  const { informedAlive, alive, rounds, sendsInARow, messages, busiest } = JSON.parse(stdout)
  expect(await page.locator('.count').textContent()).toBe(
    `${informedAlive} of ${alive} living nodes know`,
  )
  expect(await page.locator('.bench p.faint').textContent()).toBe(
    `round ${rounds} of ${rounds}, ${sendsInARow} sends in a row, ${messages} messages in all, ${busiest} by the busiest node`,
  )
})

test('the table and its command have the same rows, without the crashed source', async () => {
  const page = await open('#loss=30&crash=30&seed=24&down=0@6')
  await page.getByText('As a table').click()
  await page.locator('tbody tr').first().waitFor()
  const rows = await page.locator('tbody tr').allInnerTexts()
  const printed = (await runCommand(page)).match(/^\d+\t\d+\t\d+/gm)
  expect(printed).toEqual(rows)
  expect(rows.at(-1)).toMatch(/\t699$/)
})

test('the page and its command say when all know, and when the sending stops', async () => {
  const page = await open('#protocol=memberlist&fanout=3')
  const outcome = 'All know after 8 rounds, and sending stops after 14 rounds.'
  expect(await page.locator('.outcome').textContent()).toBe(outcome)
  expect(await spreadChartOf(page).getAttribute('alt')).toContain(outcome)
  expect(await runCommand(page)).toMatch(
    /have the rumor after 8 rounds .*, and sending stops after 14 rounds/,
  )
})

test.each([
  ['#down=0@0', '0 of 999 living nodes know', '0 of 200 other runs reached all'],
  ['#down=0@6', '999 of 999 living nodes know', '200 of 200 other runs reached all'],
])('the other runs of %s have the same crash', async (link, reach, others) => {
  const page = await open(link)
  expect(await page.locator('.count').textContent()).toBe(reach)
  const chart = spreadChartOf(page)
  expect(await chart.getAttribute('alt')).toContain(`. ${others}`)
  await page.getByText('The exact expectation is known where').waitFor()
})

test('at 1280×800 the sliders, the result, the picture and its buttons are in view', async () => {
  const page = await open('', { viewport: { width: 1280, height: 800 } })
  await page.getByLabel('Messages lost').fill('30')
  await page.locator('.picker').waitFor()
  for (const part of ['.settings', '.result', '.picture', '.controls']) {
    const { y = Number.NaN, height = 0 } = (await page.locator(part).boundingBox()) ?? {}
    expect(y, part).toBeGreaterThan(0)
    expect(y + height, part).toBeLessThanOrEqual(800)
  }
})

test('Esc closes the card wherever the focus is, but first the list of keys', async () => {
  const page = await open('#nodes=50')
  const card = page.locator('.card')
  await selectSource(page)
  await card.getByRole('button', { name: 'Crash it here' }).focus()
  await page.keyboard.press('Escape')
  await card.waitFor({ state: 'detached' })
  expect(await page.evaluate('document.activeElement.className')).toBe('picker')
  await selectSource(page)
  await page.getByRole('button', { name: 'Keys' }).click()
  await page.getByRole('dialog').waitFor()
  await page.keyboard.press('Escape')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  expect(await card.count()).toBe(1)
  await page.keyboard.press('Escape')
  await card.waitFor({ state: 'detached' })
})

test('a node is chosen by keyboard, and its crash becomes part of the link', async () => {
  const page = await open('#nodes=50&seed=3')
  await page.locator('.picker').focus()
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: 'The source' }).waitFor()
  await page.getByRole('button', { name: 'One round back' }).click()
  await page.getByRole('button', { name: 'Crash it here' }).click()
  expect(page.url()).toMatch(/down=0@\d+$/)
  await page.locator('.picker').focus()
  await page.keyboard.press('ArrowRight')
  await page.getByRole('heading', { name: /^Node \d+$/ }).waitFor()
  await page.keyboard.press('Escape')
  expect(await page.locator('.card').count()).toBe(0)
})

test('each bad value of a link has a message, until the settings change', async () => {
  const page = await open('#nodes=50000&loss=100')
  const messages = page.getByRole('alert').locator('p')
  expect(await messages.allTextContents()).toEqual([
    "The link's nodes=50000 is ignored: it must be a whole number from 2 to 10000.",
    "The link's loss=100 is ignored: it must be a whole number from 0 to 90.",
  ])
  expect(await page.locator('.count').textContent()).toBe('1000 of 1000 know')
  expect(await violations(page)).toEqual([])
  await page.goto(`${PAGE}#protocol=x&fanout=1e9&down=%3Cb%3E&down=7@1&up=5&seed=0x1&los=3&nodes=5`)
  await page.getByText('5 of 5 know').waitFor()
  expect((await messages.allTextContents()).map((text) => text.split(' ')[2])).toEqual(
    'protocol=x fanout=1e9 down=<b> down=7@1 up=5 seed=0x1 los=3'.split(' '),
  )
  await page.getByLabel('Messages lost').fill('10')
  expect(await messages.count()).toBe(0)
})

test('crashed nodes have a legend, and do not count as missed', async () => {
  const page = await open('#crash=30')
  expect(await page.locator('.count').textContent()).toBe('700 of 700 living nodes know')
  expect(await page.locator('.legend').textContent()).toContain('crashed')
})

test('the card of a crashed node says that it is down, and brings it back', async () => {
  const page = await open('#nodes=10&crash=30')
  await selectSource(page)
  await page.locator('.told li').filter({ hasText: 'is down' }).getByRole('button').first().click()
  expect(await page.locator('.card').textContent()).toContain('It is down from the start.')
  await page.getByRole('button', { name: 'Leave it up' }).click()
  await page.getByText('8 of 8 living nodes know').waitFor()
  expect(await page.locator('.card').textContent()).toMatch(/^Node \dIt heard in round/)
  await page.getByRole('button', { name: 'Crash it here' }).click()
  await page.getByText('7 of 7 living nodes know').waitFor()
  await page.getByRole('button', { name: 'Leave it up' }).click()
  await page.getByText('8 of 8 living nodes know').waitFor()
  await page.reload()
  await page.getByText('8 of 8 living nodes know').waitFor()
})

test('the card counts messages and their receivers separately', async () => {
  const page = await open('#nodes=5&loss=70')
  await selectSource(page)
  expect(await page.locator('.card').textContent()).toContain('It sent 14 messages to 4 nodes')
})

test('"Copied" holds only for the command that was copied', async () => {
  const page = await open('#nodes=50', { permissions: ['clipboard-read', 'clipboard-write'] })
  await page.getByRole('button', { name: 'Copy' }).click()
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  await page.getByLabel('Messages lost').fill('10')
  expect(await page.locator('.command button').textContent()).toBe('Copy')
})

test('without a clipboard, "Copy" selects the command and says so', async () => {
  const page = await open('#nodes=50')
  await page.evaluate("Object.defineProperty(navigator, 'clipboard', { value: undefined })")
  await page.getByRole('button', { name: 'Copy' }).click()
  expect(await page.locator('.command button').textContent()).toBe('Selected: copy it by hand')
  expect(await page.evaluate('String(getSelection())')).toMatch(/^npx hearsay sim .* --seed 24$/)
})

test('each arrow moves the marker off the large source, and the opposite one back', async () => {
  const page = await open('')
  const picker = page.locator('.picker')
  const arrows = ['ArrowLeft', 'ArrowUp', 'ArrowRight', 'ArrowDown']
  for (const [at, arrow] of arrows.entries()) {
    await picker.press(arrow)
    expect(await picker.getAttribute('aria-label')).toMatch(/Now at node \d+$/)
    await picker.press(arrows[(at + 2) % 4] ?? '')
    expect(await picker.getAttribute('aria-label')).toMatch(/Now at the source$/)
  }
})

test('while a run is simulated, the page says so and the old run stands still', async () => {
  const page = await open('#protocol=tree&fanout=1&nodes=100', { reducedMotion: 'no-preference' })
  await page.getByRole('button', { name: 'Pause' }).waitFor()
  // The work starts with the next frame, so this looks at the page before it can have ended.
  const shown = await page.evaluate(`(async () => {
    const nodes = document.querySelector('[type=range]')
    nodes.value = nodes.max
    nodes.dispatchEvent(new Event('input'))
    await new Promise(requestAnimationFrame)
    return ['[role=status]', 'button.main'].map((one) => document.querySelector(one)?.textContent)
  })()`)
  expect(shown).toEqual(['Simulating the run …', 'Play'])
  await page.getByText('of 10000 know').waitFor()
  expect(await page.getByRole('status').textContent()).toBe('')
})

test('a run without any message has no enabled button to play it', async () => {
  const page = await open('#nodes=5&down=0@0')
  expect(await page.getByRole('button', { name: 'Again' }).isDisabled()).toBe(true)
  await page.getByText('As a table').click()
  await page.locator('tbody tr').waitFor()
  expect(await page.locator('tbody td').allTextContents()).toEqual(['0', '0', '0'])
})

test.each(['light', 'dark'] as const)('no accessibility rule is broken, %s', async (scheme) => {
  const page = await open(LINK, { colorScheme: scheme, viewport: { width: 360, height: 740 } })
  await page.locator('.charts img').nth(1).waitFor()
  expect(await violations(page)).toEqual([])
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
})
