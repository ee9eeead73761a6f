// The Activity page of the dashboard, with fixed reports of members.

import { expect, test, vi } from 'vitest'
import { inFolder } from '../agent/support/terminal.ts'
import { startBrowser, violations } from './support/browser.ts'
import { HOSTILE, nodeAmong } from './support/fake-cluster.ts'
import { serveAgent } from './support/served.ts'

const HOUR_MS = 3_600_000

const reportOf = (count: number) => ({
  member: 'ann',
  uptimeMs: 4 * count,
  requests: [{ name: 'price', count, errors: 0, totalMs: 5 }],
  topics: [],
  subscriptions: [],
  jobs: [{ name: HOSTILE, count: 0, errors: 0, totalMs: 0 }],
  running: [{ name: HOSTILE, key: 'mailer', kind: 'once', forMs: 5000 }],
  locks: [{ name: 'certificate', heldMs: 95_000, waiting: 3, waitMs: 41_000, timedOut: 2 }],
  queues: [300, 4000].map((waitMs, at) => ({ to: `web-${at}`, messages: 1, bytes: 9, waitMs })),
  unreachable: [],
  stalls: [],
  brokenPaths: [],
  faults: [],
})

test('the page shows rates, the slowest receiver, running and failed jobs and held locks, with names as text', ({
  onTestFinished,
}) =>
  inFolder(async (folder) => {
    vi.stubEnv('XDG_STATE_HOME', folder)
    const served = await serveAgent(await nodeAmong(0))
    vi.unstubAllEnvs()
    const browser = await startBrowser()
    onTestFinished(() => browser.close().then(served.close))
    const page = await (await browser.newContext()).newPage()
    let asked = 0
    const slowMembers: object[] = []
    const schedules: object[] = []
    await page.route('**/v1/activity', (route) =>
      route.fulfill({
        json: {
          members: [{ slowMembers, ...reportOf(300 * asked++) }],
          silent: [],
          cannotSay: ['serf'],
          notAsked: [],
          atMs: 8 * HOUR_MS,
          schedules,
          moreSchedules: false,
          unlisted: [],
        },
      }),
    )
    await page.goto(`${served.url}#activity`)
    await page.getByRole('heading', { name: 'web-1 is the slowest receiver' }).waitFor()
    await page.getByRole('row', { name: `${HOSTILE} ann mailer for 5` }).waitFor()
    await page.getByRole('row', { name: /^certificate ann for .* 41.* 3 2$/ }).waitFor()
    await page.getByText('serf: cannot answer').waitFor()
    await page.locator('.requests dd', { hasText: /^250$/ }).waitFor()
    slowMembers.push({ name: 'web-1', blockMs: 300 })
    await page.getByRole('heading', { name: 'web-1 is slow' }).waitFor()
    await page.getByText('web-1 (about 300 ms)').waitFor()
    const last = {
      member: 'ann',
      startMs: 0,
      durationMs: 4000,
      result: 'failed',
      errorType: 'E_LOGIN',
    }
    schedules.push({ name: HOSTILE, isFailing: true, sinceMs: 0, last, lastFailure: last })
    const name = `The last run of ${HOSTILE} failed with E_LOGIN on ann.`
    await page.getByRole('heading', { name }).waitFor()
    await page
      .getByRole('row', { name: `${HOSTILE} failed with E_LOGIN 7 hours ago ann` })
      .waitFor()
    await page.getByText('web-1 is slow').waitFor()
    expect(await violations(page)).toEqual([])
    await page.setViewportSize({ width: 360, height: 740 })
    const result = await page.locator('td', { hasText: 'failed with E_LOGIN' }).boundingBox()
    expect(result?.width).toBeGreaterThan(300)
  }))
