// The dashboard shows nothing stale as live: silent members, changed keys and returning members.

import { fork } from 'node:child_process'
import { once } from 'node:events'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Node } from '../../src/index.ts'
import { headline, startBrowser } from './support/browser.ts'
import { expectUsable, startNode, startScene } from './support/scene.ts'

const ALL = { acks: 'all' } as const
let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()

/** Starts `cat` as a process that holds the lock `certificate` and runs the singleton `mailer`. */
async function startHolder(seed: Node) {
  const child = fork(new URL('support/holder.mjs', import.meta.url), [seed.address], {
    execArgv: [],
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  await once(child, 'message')
  return { block: () => child.kill('SIGSTOP'), resume: () => child.kill('SIGCONT') }
}

describe('a member that blocks', () => {
  test('keeps the rows of its lock and its singleton, marked as silent, until it answers', async () => {
    const { ann, page, open } = await startScene(browser)
    const cat = await startHolder(ann)
    await open('#activity')
    const row = (name: RegExp) => page.getByRole('row', { name }).waitFor()
    await row(/^certificate cat for/)
    await row(/^mailer cat for/)
    cat.block()
    await row(/^certificate cat \(silent, last report/)
    await row(/^mailer cat \(silent, last report/)
    await expect.poll(() => ann.members({ name: 'cat' })[0]?.status).toBe('failed')
    await page.getByText('cat: no answer').waitFor({ state: 'detached' })
    expect(await page.getByRole('row', { name: /^certificate cat \(silent/ }).count()).toBe(1)
    await expectUsable(page)
    cat.resume()
    await page.getByText('Reports of 3 members').waitFor()
    expect(await page.getByText('silent').count()).toBe(0)
  })

  test('before the page has seen it is no reason to deny a holder', async () => {
    const { page, open } = await startScene(browser)
    // The real member would be declared failed at a moment that depends on the load.
    let locks: object[] = []
    await page.route('**/v1/activity', async (route) => {
      const survey = await (await route.fetch()).json()
      const members = [{ ...survey.members[0], locks }]
      await route.fulfill({ json: { ...survey, members, silent: ['bob'] } })
    })
    await open('#activity')
    await page.getByText('The members that answered have none.').waitFor()
    locks = [{ name: 'certificate', waiting: 1, waitMs: 900, timedOut: 0 }]
    await page.getByRole('row', { name: 'certificate unknown: no answer from bob' }).waitFor()
  })

  test('is counted in the open report of an event once it has answered', async () => {
    const { ann, page, open } = await startScene(browser)
    const cat = await startHolder(ann)
    await open('#rumors')
    await page.getByText('as seen by ann, live').waitFor()
    cat.block()
    await ann.broadcast('deploy', 'v2')
    await page.getByRole('link', { name: 'deploy' }).click()
    await headline(page, /deploy: 2 of \d heard/)
    await page.getByText('Failed members are not asked: cat.').waitFor()
    cat.resume()
    await headline(page, /deploy: 3 of 3 heard/)
  })
})

test('a member that has left is no voter or holder, whatever the last reports say', async () => {
  const { bob, page, open } = await startScene(browser)
  await bob.acquire('certificate')
  await open('#activity')
  await page.getByRole('row', { name: /^certificate bob for/ }).waitFor()
  await page.getByText(/Voters: .*bob/).waitFor()
  const survey = await (await page.waitForResponse('**/v1/activity')).json()
  const members = survey.members.filter(({ member }: { member: string }) => member !== 'bob')
  await page.route('**/v1/activity', (route) =>
    route.fulfill({ json: { ...survey, members, silent: ['bob'] } }),
  )
  await page.getByRole('row', { name: /^certificate bob \(silent/ }).waitFor()
  await bob.leave()
  await page.getByRole('row', { name: /^certificate/ }).waitFor({ state: 'detached' })
  await page.getByText('Voters: ann.').waitFor()
})

describe('the comparison of a key', () => {
  async function compared() {
    const scene = await startScene(browser)
    await scene.bob.state.map('prices').set('tea', 1, ALL)
    await scene.signIn()
    await scene.open('#state/map/prices/tea')
    await scene.page.getByText('Written by bob').waitFor()
    return scene
  }
  async function compare(page: Page) {
    await press(page, 'Compare with all members')
    const result = page.getByText('All members have the same version')
    await result.waitFor()
    return result
  }

  test('stays while the key does, and is cleared when it is saved', async () => {
    const { page } = await compared()
    const result = await compare(page)
    for (const _ of [1, 2]) await page.waitForResponse(/\/explain/)
    expect(await result.count()).toBe(1)
    await page.getByText('Change or delete it').click()
    await page.getByLabel('New value').fill('2')
    await press(page, 'Save')
    await page.getByText('Written by ann').waitFor()
    expect(await result.count()).toBe(0)
  })

  test('is cleared when the key expires', async () => {
    const { ann, page } = await compared()
    await ann.state.map('prices').set('tea', 1, { ttlMs: 15_000, ...ALL })
    await page.getByText('It expires at').waitFor()
    const result = await compare(page)
    await page.getByText('This key does not exist').waitFor()
    expect(await result.count()).toBe(0)
    expect(await page.getByText('All members have this value').count()).toBe(0)
  })
})

test('a forgotten member that returns is shown as alive', async () => {
  const { ann, page, open, signIn } = await startScene(browser)
  const cat = await startNode('cat', ann)
  await ann.ready({ atLeast: 3 })
  await cat.close()
  await signIn()
  await open('#case/cat')
  await press(page, 'Forget cat')
  await press(page, 'Forget everywhere')
  await headline(page, 'cat is forgotten.')
  await startNode('cat', ann)
  await headline(page, 'cat is alive.')
})
