// What an operator looks for in the dashboard: voters, singletons, one lock or key among many, and the manual.

import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { faultTable } from '../../src/host/reports/faults/fault-table.ts'
import { codecs, type Node } from '../../src/index.ts'
import { headline, startBrowser } from './support/browser.ts'
import { expectUsable, startNode, startScene } from './support/scene.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

/** Acquires the locks `order-0` and so on in turn, and keeps them. */
async function holdLocks(node: Node, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await new Promise<void>((resolve) => {
      node.lock(`order-${at}`, () => new Promise(() => resolve())).catch(() => {})
    })
  }
}

test('the voters and a singleton are named so, beside the members and beside the locks', async () => {
  const { ann, bob, page, open } = await startScene(browser)
  await startNode('cat', ann)
  await new Promise((resolve) => bob.singleton('mailer', resolve))
  await open('#now')
  await page.getByText('Voters: ann, bob and cat.').waitFor()
  await page.getByText('Singletons: mailer on bob.').waitFor()
  expect(await page.locator('.tile', { hasText: 'voter' }).count()).toBe(3)
  await expectUsable(page)
  await page.getByRole('link', { name: 'Requests and jobs' }).click()
  await headline(page, '1 singleton')
  await page.locator('h2:text("Locks") + p', { hasText: 'Voters: ann, bob and cat.' }).waitFor()
  await page.locator('h2:text("Singletons") + table', { hasText: 'mailerbob for' }).waitFor()
  await open('#doctor')
  await page.getByText('voters: ann, bob and cat').waitFor()
})

test('75 locks are shown in parts, and found by a part of their name', async () => {
  const { bob, page, open } = await startScene(browser)
  await holdLocks(bob, 75)
  await open('#activity')
  await page.getByText('1 to 50 of 75').waitFor()
  await page.getByRole('button', { name: 'Next' }).click()
  await page.getByText('51 to 75 of 75').waitFor()
  await page.getByLabel('Find a lock').fill('-74')
  const rows = page.getByRole('row', { name: /^order-/ })
  expect(await rows.allTextContents()).toEqual([expect.stringMatching(/^order-74bob for/)])
  await expectUsable(page)
})

test('a lock beyond the limit of a report is found by the beginning of its name', async () => {
  const { bob, page, open } = await startScene(browser)
  await holdLocks(bob, 120)
  await open('#activity')
  await page.getByText('1 to 50 of 100').waitFor()
  await page.getByLabel('Find a lock').fill('order-119')
  await page.getByRole('row', { name: 'order-119 bob for' }).waitFor()
})

test('a binary value can be deleted', async () => {
  const { ann, page, open, signIn } = await startScene(browser)
  const images = ann.state.map('images', { codec: codecs.bytes() })
  await images.set('logo', Uint8Array.of(0xff, 0xfe, 0))
  await signIn()
  await open('#state/map/images/logo')
  await page.getByRole('button', { name: 'Delete' }).waitFor()
  await expectUsable(page)
  await page.getByRole('button', { name: 'Delete' }).click()
  await page.getByRole('button', { name: 'Delete everywhere' }).click()
  await page.getByText('This key does not exist').waitFor()
  expect(images.has('logo')).toBe(false)
})

test('Back from a key leads to the same filter and the same part', async () => {
  const { ann, page, open } = await startScene(browser)
  const keys = ['coffee', ...Array.from({ length: 60 }, (_, at) => `tea-${at + 10}`)]
  await Promise.all(keys.map((key) => ann.state.map('prices').set(key, 1)))
  await open('#state/map/prices')
  await page.getByLabel('Keys that begin with').fill('tea')
  await page.getByText('1 to 50 of 60').waitFor()
  await page.getByRole('button', { name: 'Next' }).click()
  await page.getByRole('link', { name: 'tea-65' }).click()
  await headline(page, 'tea-65')
  await page.goBack()
  await page.getByText('51 to 60 of 60').waitFor()
  expect(await page.getByLabel('Keys that begin with').inputValue()).toBe('tea')
})

test('the finding of every fault links to its passage of the manual, whose own links work', async () => {
  const { page, open } = await startScene(browser)
  const findings = Object.entries(faultTable).map(([check, row]) => {
    return { severity: 'note', check, message: check, fix: '', page: `docs/${row.page}` }
  })
  await page.route('**/v1/checks', (route) => route.fulfill({ json: { findings } }))
  await open('#doctor')
  const links = page.getByRole('link', { name: /^docs\// })
  await expect.poll(() => links.count()).toBe(findings.length)
  const hrefsOf = (all: readonly { href: string }[]) => all.map(({ href }) => href)
  // The loop also visits the addresses that it adds.
  const targets = new Set(await links.evaluateAll(hrefsOf))
  await page.getByRole('link', { name: 'locks.md#a-lock-times-out' }).first().click()
  await page.locator(':target', { hasText: 'A lock times out' }).waitFor()
  await expectUsable(page)
  for (const target of targets) {
    await page.goto(target)
    const { hash } = new URL(target)
    expect(
      await page.locator(hash === '' ? 'main h1' : `[id="${hash.slice(1)}"]`).count(),
      target,
    ).toBe(1)
    for (const href of await page
      .locator('main a[href^="manual"], main a[href^="#"]')
      .evaluateAll(hrefsOf))
      targets.add(href)
    expect(await page.locator('a[href*=".md"]:not([href^="http"])').count()).toBe(0)
  }
})
