// Edits of shared values in the dashboard, with real nodes: no edit is lost, and none destroys more than it says.

import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { codecs } from '../../src/index.ts'
import { headline, startBrowser } from './support/browser.ts'
import { expectUsable, startScene, TOKEN } from './support/scene.ts'

const ALL = { acks: 'all' } as const
let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

/** `bob` has set `tea` to 1, and the page has the unsaved value 2. */
async function editing({ hasToken = true, life = {} } = {}) {
  const scene = await startScene(browser)
  const theirs = scene.bob.state.map('prices')
  await theirs.set('tea', 1, { ...life, ...ALL })
  if (hasToken) await scene.signIn()
  await scene.open('#state/map/prices/tea')
  await edit(scene.page, '2')
  return { theirs, prices: scene.ann.state.map('prices'), ...scene }
}

async function edit(page: Page, text: string): Promise<void> {
  await page.getByText('Change or delete it').click()
  await page.getByLabel('New value').fill(text)
}

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const shown = (page: Page, text: string | RegExp) => page.getByText(text).waitFor()
const saved = (page: Page) => shown(page, /^Saved\.$/)
const draftOf = (page: Page) => page.getByLabel('New value').inputValue()

test('an edit in a new browser is saved once the token is given', async () => {
  const { page, prices } = await editing({ hasToken: false })
  await press(page, 'Save')
  await page.getByLabel('Token', { exact: true }).fill(TOKEN)
  await expectUsable(page)
  await page.getByLabel('Token', { exact: true }).press('Enter')
  await saved(page)
  expect(prices.get('tea')).toBe(2)
})

test('without the token an edit is not saved, stays, and all tabs work', async () => {
  const { page, prices } = await editing({ hasToken: false })
  await press(page, 'Save')
  await press(page, 'Cancel')
  await shown(page, 'Not saved: it needs the token')
  await expectUsable(page)
  await page.getByRole('link', { name: 'Members' }).click()
  await headline(page, 'All 2 members')
  await page.getByRole('link', { name: 'prices › tea' }).click()
  expect(await draftOf(page)).toBe('2')
  expect(prices.get('tea')).toBe(1)
})

test('the word "Saved" goes when another member writes the key', async () => {
  const { page, theirs } = await editing()
  await press(page, 'Save')
  await saved(page)
  await shown(page, 'Written by ann')
  await theirs.set('tea', 3, ALL)
  await page.getByText(/^Saved\.$/).waitFor({ state: 'detached' })
})

test('a question is cancelled when the page changes', async () => {
  const { page, prices } = await editing()
  await press(page, 'Delete')
  await page.getByRole('dialog').waitFor()
  await page.evaluate('location.hash = "#state"')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  expect(prices.get('tea')).toBe(1)
})

test('the browser asks before a reload drops an edit', async () => {
  const { page } = await editing()
  const asked = page.waitForEvent('dialog')
  await page.evaluate('setTimeout(() => location.reload())')
  await (await asked).dismiss()
  expect(await draftOf(page)).toBe('2')
})

test('an edit keeps the expiry and the lease of its key', async () => {
  const { page, prices } = await editing({ life: { ttlMs: 3_600_000, lease: true } })
  const before = prices.meta('tea')
  await press(page, 'Save')
  await expect.poll(() => prices.get('tea')).toBe(2)
  expect(prices.meta('tea')?.lease).toBe(true)
  // The agent converts the time to a duration and back, so a stall between the two adds to it.
  expect(prices.meta('tea')?.expiresMs).toBeCloseTo(before?.expiresMs ?? 0, -3)
})

test('an edit of the ephemeral key of another member says who will hold it', async () => {
  const { page } = await editing({ life: { lease: true } })
  await shown(page, 'as long as ann runs, instead of bob')
  await expectUsable(page)
})

test('a change by another member during the edit leads to a question', async () => {
  const { page, prices, theirs } = await editing()
  await theirs.set('tea', 7, ALL)
  await press(page, 'Save')
  await page.getByRole('dialog', { name: 'bob has changed tea' }).getByText('7').waitFor()
  await expectUsable(page)
  await press(page, 'Cancel')
  await shown(page, 'Not saved')
  expect([prices.get('tea'), await draftOf(page)]).toEqual([7, '2'])

  await press(page, 'Save')
  await page.getByRole('dialog').waitFor()
  await theirs.set('tea', 8, ALL)
  await press(page, 'Overwrite')
  await page.getByRole('dialog').getByText('8', { exact: true }).waitFor()
  await press(page, 'Overwrite')
  await saved(page)
  expect(prices.get('tea')).toBe(2)
})

test('an edit outlives the deletion of its key, which returns only on request', async () => {
  const { page, prices, theirs } = await editing({ life: { ttlMs: 3_600_000 } })
  await theirs.delete('tea', ALL)
  await shown(page, 'This key does not exist')
  await press(page, 'Save')
  await page.getByRole('dialog', { name: 'tea was deleted, or has expired' }).waitFor()
  expect(prices.has('tea')).toBe(false)
  await press(page, 'Create it again')
  await saved(page)
  expect(prices.get('tea')).toBe(2)
  expect(prices.meta('tea')?.expiresMs).toBeDefined()
})

test('Delete asks first, and again if the value has changed since', async () => {
  const { page, prices, theirs } = await editing()
  await press(page, 'Delete')
  await page.getByRole('dialog', { name: 'Delete tea' }).waitFor()
  await expectUsable(page)
  await page.keyboard.press('Enter')
  await shown(page, 'Not deleted')
  expect(prices.get('tea')).toBe(1)

  await press(page, 'Delete')
  await theirs.set('tea', 7, ALL)
  await press(page, 'Delete everywhere')
  await page.getByRole('dialog', { name: 'bob has changed tea' }).waitFor()
  expect(prices.get('tea')).toBe(7)
  await press(page, 'Delete everywhere')
  await shown(page, 'This key does not exist')
  expect(prices.has('tea')).toBe(false)
})

test('an edit stays while the agent does not answer, and is saved later', async () => {
  const { page, prices } = await editing()
  await page.route('**/v1/**', (route) => route.abort())
  await press(page, 'Save')
  await shown(page, 'It may not be saved: the agent does not answer')
  await page.unrouteAll()
  await press(page, 'Save')
  await saved(page)
  expect(prices.get('tea')).toBe(2)
})

test('text that looks like JSON stays text, and keeps its line ends', async () => {
  const { bob, page, open, signIn } = await startScene(browser)
  const notes = bob.state.map('notes', { codec: codecs.text() })
  await notes.set('room', '123\r\n', ALL)
  await signIn()
  await open('#state/map/notes/room')
  await edit(page, '123b\n')
  await press(page, 'Save')
  await expect.poll(() => notes.get('room')).toBe('123b\r\n')
})

test('a map that reads JSON refuses other text', async () => {
  const { page, prices } = await editing()
  await page.getByLabel('New value').fill('two')
  await press(page, 'Save')
  await shown(page, /Not saved: the map "prices" of ann cannot read this value/)
  expect(prices.get('tea')).toBe(1)
})

test('if no application can judge a value that stops being JSON, the user does', async () => {
  const { bob, page, open, signIn } = await startScene(browser)
  const bytes = bob.state.map('notes', { codec: codecs.bytes() })
  await bytes.set('room', Buffer.from('123'), ALL)
  await signIn()
  await open('#state/map/notes/room')
  await edit(page, '123b')
  await press(page, 'Save')
  await press(page, 'Save as text')
  await expect.poll(() => Buffer.from(bytes.get('room') ?? []).toString()).toBe('123b')
})
