// The findings of `doctor` on the pages of the dashboard, with real nodes whose application has faults.

import { expect, test, vi } from 'vitest'
import { SharedCounts } from '../../src/adapters/limits/shared-counts.ts'
import { faultTable } from '../../src/host/reports/faults/fault-table.ts'
import { createNode } from '../../src/index.ts'
import { inFolder } from '../agent/support/terminal.ts'
import { headline, startBrowser, violations } from './support/browser.ts'
import { HOSTILE } from './support/fake-cluster.ts'
import { serveAgent } from './support/served.ts'

const OPTIONS = { label: 'test', bind: '127.0.0.1:0', logger: false } as const

test('a fault on another member is on the first page, with the words of doctor and a link', ({
  onTestFinished,
}) =>
  inFolder(async (folder) => {
    await using ann = await createNode({ name: 'ann', ...OPTIONS })
    await using bob = await createNode({ name: 'bob', join: ann.address, ...OPTIONS })
    await ann.ready({ atLeast: 2 })
    await bob.topic(HOSTILE).subscribe(() => {
      throw new Error('no database')
    })
    vi.stubEnv('XDG_STATE_HOME', folder)
    const served = await serveAgent(ann)
    vi.unstubAllEnvs()
    const browser = await startBrowser()
    onTestFinished(() => browser.close().then(served.close))
    const page = await (await browser.newContext()).newPage()
    const asked: string[] = []
    page.on('request', (request) => asked.push(request.url()))

    await page.goto(`${served.url}#activity`)
    await headline(page, '1 topic, with no recent fault.')
    await page.getByRole('link', { name: 'Members' }).click()
    await page.getByText('no fault was counted on 2 members').waitFor()
    await headline(page, 'All 2 members are alive')

    await ann.topic(HOSTILE).publish('order')
    await headline(page, 'The members report 1 finding.')
    const words = `a listener or another callback threw: 1 time on bob (topic ${HOSTILE}`
    const finding = page.getByRole('listitem').filter({ hasText: words })
    await finding.getByRole('link', { name: 'docs/troubleshooting/messages.md' }).waitFor()
    expect(await violations(page)).toEqual([])

    await finding.getByRole('link', { name: 'Requests and jobs' }).click()
    await headline(page, 'There are findings about listeners.')
    await finding.waitFor()
    await page.getByRole('row', { name: `${HOSTILE} bob 1 1 0 0 1` }).waitFor()
    expect(asked.filter((url) => url.endsWith('/checks'))).toEqual([])

    await page.goBack()
    await page.getByRole('link', { name: 'Run all checks' }).click()
    await page.getByText('only two members are alive').waitFor()
    await finding.waitFor()
    expect(await violations(page)).toEqual([])
  }))

test('neither page denies faults of members that were not checked', ({ onTestFinished }) =>
  inFolder(async (folder) => {
    await using ann = await createNode({ name: 'ann', ...OPTIONS })
    await ann.topic('orders').subscribe(() => {})
    vi.stubEnv('XDG_STATE_HOME', folder)
    const served = await serveAgent(ann)
    vi.unstubAllEnvs()
    const browser = await startBrowser()
    onTestFinished(() => browser.close().then(served.close))
    const page = await browser.newPage()
    const message = 'the recent faults of old are unknown'
    const findings = [{ severity: 'note', check: 'faults', message, fix: 'read their logs' }]
    await page.route('**/v1/activity', async (route) =>
      route.fulfill({ json: { ...(await (await route.fetch()).json()), findings } }),
    )
    await page.goto(served.url)
    await page.getByText(message).waitFor()
    await page.getByRole('link', { name: 'Requests and jobs' }).click()
    await headline(page, '1 topic; not all members were checked.')
    await page.getByText(message).waitFor()
  }))

test('the first page has a link for every fault, and no page lists the requests of rate limits', ({
  onTestFinished,
}) =>
  inFolder(async (folder) => {
    await using ann = await createNode({ name: 'ann', ...OPTIONS })
    ann.onRequest('price', () => '')
    await ann.request('ann', 'price')
    const change = { key: 'client', how: 'add', hits: 1, windowMs: 60_000 } as const
    await SharedCounts.of(ann).apply(change)
    vi.stubEnv('XDG_STATE_HOME', folder)
    const served = await serveAgent(ann)
    vi.unstubAllEnvs()
    const browser = await startBrowser()
    onTestFinished(() => browser.close().then(served.close))
    const page = await browser.newPage()
    await page.goto(`${served.url}#activity`)
    await headline(page, '1 request name, with no recent fault.')

    const checks = Object.keys(faultTable)
    const findings = checks.map((check) => ({ severity: 'note', check, message: check, fix: '' }))
    await page.route('**/v1/activity', async (route) =>
      route.fulfill({ json: { ...(await (await route.fetch()).json()), findings } }),
    )
    await page.getByRole('link', { name: 'Members' }).click()
    await headline(page, `The members report ${checks.length} findings.`)
    expect(await page.locator('.findings a').count()).toBe(checks.length)
  }))
