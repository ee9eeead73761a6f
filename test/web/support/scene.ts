// Two real nodes in this process, the dashboard of the first, and a new browser profile that shows it.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { expect, onTestFinished, vi } from 'vitest'
import { createNode, type Node } from '../../../src/index.ts'
import { violations } from './browser.ts'
import { serveAgent } from './served.ts'

export const TOKEN = 'a-token-of-sixteen-letters-or-more'

/** Starts a node that ends with the test. */
export async function startNode(name: string, seed?: Node): Promise<Node> {
  const joining = seed === undefined ? {} : { join: seed.address }
  const node = await createNode({
    name,
    label: 'test',
    bind: '127.0.0.1:0',
    logger: false,
    ...joining,
  })
  onTestFinished(() => node.close())
  if (seed !== undefined) await node.ready({ atLeast: 2 })
  return node
}

/** `ann` serves the dashboard, which may write. All ends with the test. */
export async function startScene(browser: Browser) {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-scene-'))
  const ann = await startNode('ann')
  const bob = await startNode('bob', ann)
  await ann.ready({ atLeast: 2 })
  vi.stubEnv('XDG_STATE_HOME', folder)
  const served = await serveAgent(ann, { write: true, token: TOKEN })
  vi.unstubAllEnvs()
  const context = await browser.newContext({ viewport: { width: 1000, height: 700 } })
  onTestFinished(async () => {
    // The page asks again and again, so a route of the test may still be at work.
    for (const page of context.pages()) await page.unrouteAll({ behavior: 'ignoreErrors' })
    await context.close()
    await served.close()
    rmSync(folder, { recursive: true, force: true })
  })
  const page = await context.newPage()
  page.on('pageerror', (error) => expect.fail(String(error)))
  const open = (place: string) => page.goto(new URL(place, served.url).href)
  /** Gives the browser its session, as if it had sent the token earlier. */
  const signIn = () =>
    context.request.post(new URL('session', served.url).href, {
      headers: { Authorization: `Bearer ${TOKEN}` },
      data: {},
    })
  return { ann, bob, page, open, signIn }
}

/** Checks the accessibility of the page, and that it fits a phone. */
export async function expectUsable(page: Page): Promise<void> {
  expect(await violations(page)).toEqual([])
  await page.setViewportSize({ width: 390, height: 740 })
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
  await page.setViewportSize({ width: 1000, height: 700 })
}
