// The browser that the tests of pages start, and their checks of a page: headline and accessibility.

import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'

export { startBrowser } from '../../../scripts/browser.mjs'

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

/** Waits for a headline. A failure names the headline that the page shows instead. */
export async function headline(page: Page, text: string | RegExp): Promise<void> {
  const shown = async () => (await page.getByRole('heading', { level: 1 }).allTextContents()).join()
  await expect.poll(shown, { timeout: 30_000 }).toMatch(text)
}

/** What the accessibility rules of axe find wrong with a page, one line each. */
export async function violations(page: Page): Promise<readonly string[]> {
  const script = `${axe};axe.run().then(({ violations }) => violations.flatMap(({ id, nodes }) =>
    nodes.map(({ target, failureSummary }) => id + ' ' + target + ': ' + failureSummary)))`
  // Evaluated by the browser's own tools, which the page's policy does not bind.
  return (await page.evaluate(script)) as readonly string[]
}
