// What the dashboard reports about events, outages and findings, with real nodes.

import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { removalSteps } from '../../src/host/base/removal-advice.ts'
import { faultTable } from '../../src/host/reports/faults/fault-table.ts'
import { codecs } from '../../src/index.ts'
import { headline, startBrowser } from './support/browser.ts'
import { expectUsable, startNode, startScene } from './support/scene.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const textOf = (page: Page) => page.locator('main').textContent()

describe('the report of an event', () => {
  test('whose sender has left has unknown hops, and no origin', async () => {
    const { ann, page, open } = await startScene(browser)
    const cat = await startNode('cat', ann)
    await cat.ready({ atLeast: 3 })
    await cat.coverage((await cat.broadcast('deploy', 'v2')).id, { timeoutMs: 20_000 })
    await cat.leave()
    await open('#rumors')
    await page.getByRole('link', { name: 'deploy' }).click()
    await headline(page, /2 of 2 heard in .*, over an unknown number of hops/)
    expect(await page.locator('svg.spread').textContent()).not.toContain('origin')
    await expectUsable(page)
  })

  test('does not wait for a member that started later', async () => {
    const { ann, page, open } = await startScene(browser)
    await ann.coverage((await ann.broadcast('hello', '')).id, { timeoutMs: 20_000 })
    await open('#rumors')
    await page.getByRole('link', { name: 'hello' }).waitFor()
    await startNode('dan', ann)
    // Whether a new member still receives a fresh event is chance, so the test decides it.
    await page.route('**/coverage', async (route) => {
      const report = await (await route.fetch()).json()
      const heard = report.heard.filter(({ name }: { name: string }) => name !== 'dan')
      await route.fulfill({ json: { ...report, heard, missing: ['dan', 'old'] } })
    })
    await page.getByRole('link', { name: 'hello' }).click()
    await headline(page, /2 of 3 heard .* Not yet: old\.$/)
    await page.getByText('dan started or restarted after this event').waitFor()
  })

  test('that no member remembers says so', async () => {
    const { ann, page, open } = await startScene(browser)
    const { id } = await ann.broadcast('hello', '')
    await open(`#rumors/${encodeURIComponent(id.replace(/\d+/, '9999'))}`)
    await headline(page, 'no member that answered remembers it')
  })

  test('comes into view with its name, from the end of a long list', async () => {
    const { ann, page, open } = await startScene(browser)
    for (let at = 0; at < 50; at++) await ann.broadcast(`step-${at}`, '')
    await open('#rumors')
    await page.getByRole('link', { name: 'step-0' }).click()
    await headline(page, /^step-0: 2 of 2 heard/)
    expect((await page.locator('h1').boundingBox())?.y).toBeGreaterThan(0)
    expect(await page.evaluate('document.activeElement.tagName')).toBe('MAIN')
  })
})

describe('during an outage', () => {
  test.each([
    ['#doctor', 'only two members are alive'],
    ['#rumors/9999-hello', 'remembers it'],
    ['#state', 'No member has stored anything yet.'],
    ['#case', 'No member was suspected'],
  ])('%s says that the agent is silent, and fills when it is back', async (place, text) => {
    const { page, open } = await startScene(browser)
    await page.route('**/v1/**', (route) => route.abort())
    await open(place)
    await page.locator('main').getByText('the agent does not answer').waitFor()
    expect(await textOf(page)).not.toMatch(/Failed to fetch|Checking|[Aa]sking/)
    await page.unrouteAll()
    await page.getByText(text).waitFor()
  })

  test('the page announces the loss and the return, also behind a proxy', async () => {
    const { page, open } = await startScene(browser)
    await open('#rumors')
    await page.getByText('as seen by ann, live').waitFor()
    await page.route('**/v1/**', (route) => route.fulfill({ status: 502, body: '<h1>502</h1>' }))
    await page.getByRole('alert').getByText('No connection to ann').waitFor()
    await page.getByRole('button', { name: 'Send a test event' }).click()
    await page.getByText('It may not be sent: the agent does not answer').waitFor()
    await expectUsable(page)
    await page.unrouteAll()
    await page.getByRole('alert').getByText('Connected again').waitFor()
  })
})

test('the finding `unreadable` leads to the key and the reason', async () => {
  const { ann, bob, page, open } = await startScene(browser)
  await ann.state.map('prices', { codec: codecs.text() }).set('tea', 'cheap', { acks: 'all' })
  expect(() => bob.state.map('prices').get('tea')).toThrow('cannot read "tea"')
  await open('#now')
  await page.locator('.findings').getByRole('link', { name: 'Shared values' }).click()
  await headline(page, 'The members report 1 finding about shared values.')
  const row = page.getByRole('row', { name: /prices › tea bob .*not valid JSON/ })
  await row.waitFor()
  await expectUsable(page)
  await row.getByRole('link').click()
  await page.locator('pre').getByText('cheap').waitFor()
})

test('the next steps of findings have code in place of backticks', async () => {
  const { page, open } = await startScene(browser)
  const findings = Object.entries(faultTable).map(([check, row]) => {
    return { severity: 'note', check, message: 'a `name`', fix: 'fix' in row ? row.fix : '' }
  })
  await page.route('**/v1/checks', (route) => route.fulfill({ json: { findings } }))
  await open('#doctor')
  await page.locator('.findings p code').getByText('hearsay jobs').first().waitFor()
  expect((await textOf(page))?.replaceAll('a `name`', '')).not.toContain('`')
  expect(await page.getByText('a `name`').count()).toBe(findings.length)
})

test('Compare names the members that hold a value', async () => {
  const { bob, page, open } = await startScene(browser)
  await bob.state.map('prices').set('tea', 1, { acks: 'all' })
  await open('#state/map/prices/tea')
  await page.getByRole('button', { name: 'Compare with all members' }).click()
  await page.getByText('All members have the same version: ann and bob.').waitFor()
  await open('#state/map/prices/coffee')
  await headline(page, 'coffee')
  await page.getByRole('button', { name: 'Compare with all members' }).click()
  await page.getByText('No member has a value: ann and bob.').waitFor()
})

test.each([
  ['web-1.example.com', 'hearsay remove web-1.example.com'],
  ['-web', "hearsay remove -- '-web'"],
])('the command for the member %s is whole', async (name, command) => {
  const { ann, page, open } = await startScene(browser)
  const other = await startNode(name, ann)
  await ann.ready({ atLeast: 3 })
  await other.close()
  // Only a lost host gets this advice, and no host on loopback can be lost.
  await page.route('**/why', async (route) => {
    const why = await (await route.fetch()).json()
    await route.fulfill({ json: { ...why, advice: `To remove it, ${removalSteps([name])}` } })
  })
  await open(`#case/${encodeURIComponent(name)}`)
  await headline(page, `${name} failed`)
  expect(await page.locator('.next code').textContent()).toBe(command)
})
