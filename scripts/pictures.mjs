// Takes pictures of every scene and page in Chromium, from real runs and five real processes:
//   npm run pictures -- [folder, build/pictures by default]
// With `--readme` it also renews two pictures of the manual: docs/race.png and docs/case.png.

import { spawn } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import './own-state.mjs'
import { startBrowser } from './browser.mjs'
import { serveCrowd } from './crowd.mjs'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { readme: { type: 'boolean', default: false } },
})
const out = resolve(positionals[0] ?? 'build/pictures')
const program = fileURLToPath(new URL('../dist/agent/main.js', import.meta.url))
const state = mkdtempSync(join(tmpdir(), 'hearsay-pictures-'))
const processes = []
mkdirSync(out, { recursive: true })

const browser = await startBrowser()
try {
  await takeExplorer((await start(['explore'])).trim())
  await takeDashboard()
  await takeCrowd()
  await takeState()
} finally {
  await browser.close()
  for (const one of processes) one.kill('SIGKILL')
  rmSync(state, { recursive: true, force: true })
}
if (values.readme) {
  for (const name of ['race', 'case']) {
    copyFileSync(
      join(out, `${name}.png`),
      fileURLToPath(new URL(`../docs/${name}.png`, import.meta.url)),
    )
  }
}
console.log(out)

/** Starts a command of the package; answers its first line. */
async function start(words) {
  const env = { ...process.env, XDG_STATE_HOME: state }
  const child = spawn(process.execPath, [program, ...words], {
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  processes.push(child)
  for await (const line of createInterface({ input: child.stdout })) return line
  throw new Error(`hearsay ${words.join(' ')} ended`)
}

async function open(url, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1100, height: 800 }, ...options })
  const page = await context.newPage()
  await page.goto(url)
  return page
}

/** A whole page as people have it: in light, in the dark, on a phone. `prepare` brings it to the moment to show. */
async function takeVariants(url, name, prepare) {
  for (const [variant, options] of [
    ['light', {}],
    ['dark', { colorScheme: 'dark' }],
    ['phone', { viewport: { width: 360, height: 740 } }],
  ]) {
    const page = await open(url, { reducedMotion: 'reduce', ...options })
    await prepare(page)
    await page.screenshot({ path: join(out, `${name}-${variant}.png`), fullPage: true })
    await page.context().close()
  }
}

/** Scenes begin when they come into view. */
async function playScenes(page) {
  for (const scene of ['count', 'break', 'dead-or-slow', 'bill']) {
    await page.locator(`#${scene}`).scrollIntoViewIfNeeded()
    await page.waitForTimeout(500)
  }
  await killOne(page.locator('#dead-or-slow'))
  await page.evaluate(() => scrollTo(0, 0))
}

async function killOne(scene) {
  await scene.scrollIntoViewIfNeeded()
  await scene.getByRole('button', { name: 'Kill one' }).click()
  await scene.locator('.tile.failed').getByText('failed to all').waitFor()
}

async function chooseNode(page) {
  await page.locator('.charts img').nth(1).waitFor()
  await page.locator('.picker').click({ position: { x: 100, y: 60 } })
  await page.locator('.card').waitFor()
}

/** Stops the race while the news still spreads: at its end, one side is a single colour. */
async function takeRace(page) {
  const next = page.locator('#race').getByRole('button', { name: 'One round on' })
  await page.locator('#race').getByRole('button', { name: 'Pause' }).press('Home')
  for (let round = 0; round < 7; round++) await next.click()
  await page.locator('#race h1').filter({ hasText: 'After 14 sends' }).waitFor()
  const clip = await frameOf(page, '#race', '#race .legend')
  await page.screenshot({ path: join(out, 'race.png'), clip })
}

async function takeExplorer(url) {
  const page = await open(url)
  await takeRace(page)
  for (const scene of ['count', 'break', 'bill']) {
    const part = page.locator(`#${scene}`)
    await part.scrollIntoViewIfNeeded()
    await page.waitForTimeout(6000)
    await part.screenshot({ path: join(out, `${scene}.png`) })
  }
  const failing = page.locator('#dead-or-slow')
  await killOne(failing)
  await failing.screenshot({ path: join(out, 'dead-or-slow.png') })
  await takeVariants(url, 'explorer', playScenes)
  await takeVariants(new URL('laboratory.html', url).href, 'laboratory', chooseNode)
}

/** The frame of an element, down to the end of its part `last`. */
async function frameOf(page, selector, last) {
  const { x, y, width } = await page.locator(selector).boundingBox()
  const end = await page.locator(last).boundingBox()
  return { x: x - 10, y, width: width + 20, height: end.y + end.height - y + 4 }
}

async function takeDashboard() {
  let url = ''
  const members = ['ann', 'bob', 'cat', 'dan', 'eve']
  for (const name of members) {
    const words = ['agent', '--dev', '--ui', '--name', name, '--label', 'pictures', '-o', 'json']
    const line = JSON.parse(await start([...words, '--no-http-token-for-reads']))
    url ||= line.url
  }
  const page = await open(url, { viewport: { width: 1000, height: 800 } })
  const headline = (text) => page.locator('h1').filter({ hasText: text }).waitFor()
  await headline('All 5 members are alive, and agree')
  await page.screenshot({ path: join(out, 'now.png') })
  processes.at(-1).kill('SIGKILL')
  await headline('eve failed')
  await page.screenshot({ path: join(out, 'now-failed.png') })
  await page.getByRole('link', { name: 'Why?' }).first().click()
  await headline('its process is gone')
  await page.locator('svg.line').waitFor()
  await page.screenshot({
    path: join(out, 'case.png'),
    clip: await frameOf(page, '.case', 'svg.line'),
  })
  const shows = (selector) => async (one) => await one.locator(selector).first().waitFor()
  await takeVariants(`${url}/#case/eve`, 'case', shows('svg.line'))
  await takeVariants(`${url}/#now`, 'now', shows('.tile'))
  await takeVariants(`${url}/#case`, 'cases', shows('.troubles li'))
  await start(['event', 'deploy', 'v42', '--addr', 'ann'])
  await takeVariants(`${url}/#rumors`, 'rumors', async (one) => {
    await one.getByRole('link', { name: 'deploy' }).click()
    await one.locator('svg.spread, .receipts').first().waitFor()
  })
}

/** The state of an agent that pretends to hold ten thousand keys. */
async function takeState() {
  const { url, close } = await serveCrowd(1000, 10_000)
  const ready = (page) => page.locator('table, pre').first().waitFor()
  for (const [name, place] of [
    ['state', '#state'],
    ['state-map', '#state/map/prices'],
    ['state-key', '#state/map/flags/note'],
  ]) {
    await takeVariants(new URL(place, url).href, name, ready)
  }
  await close()
}

async function takeCrowd() {
  const { url, close } = await serveCrowd(1000)
  await takeVariants(url, 'now-1000', async (page) => {
    await page.locator('.squares .picker').waitFor()
    await page.getByLabel('Grouped by').selectOption('zone')
  })
  await close()
}
