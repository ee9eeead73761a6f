// Measures the pages in Chromium against their budgets: size of scripts as web servers send them, frames a second, the
// longest task of the main thread. Run by `npm run bench web`; ends with status 1 if a budget is broken.
// `npm run bench web -- dashboard` measures only the pages with this word in their names.
//
// Each page is opened several times, and medians are shown. A task is judged by the clock, from its start to its end, as
// the Long Tasks API of browsers does it. On a busy machine that contains the time of other programs, so the time on the
// processor stands beside it.

import { readFileSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { fileURLToPath } from 'node:url'
import { brotliCompressSync } from 'node:zlib'
import { startBrowser } from '../scripts/browser.mjs'
import { serveCrowd } from '../scripts/crowd.mjs'

const folder = fileURLToPath(new URL('../dist/web/', import.meta.url))
const RUNS = 5
const PLAYED_MS = 4000
const TASK_MS_MAX = 50
const KB_MAX = 60
const MEMBERS = 1000
/** Set when a page begins, so that its main thread is found among all others. */
const MARK = 'measured page'
const [wanted = ''] = process.argv.slice(2)
const rows = []

const add = (name, figure, budget = '', isKept = true) =>
  rows.push({ name, figure, budget, kept: isKept })

const kilobytesOf = (script) => brotliCompressSync(readFileSync(folder + script)).length / 1000

for (const page of ['explorer', 'laboratory', 'dashboard']) {
  const size = kilobytesOf(`${page}.js`)
  add(`first view of the ${page}`, `${size.toFixed(1)} kB`, `${KB_MAX} kB`, size <= KB_MAX)
}
// No view waits for the core: the explorer loads it when a reader comes near its last scene.
add('the production core, on demand', `${kilobytesOf('core.js').toFixed(1)} kB`)

const browser = await startBrowser()
const dashboard = await serveCrowd(MEMBERS)
try {
  const options = { reducedMotion: 'reduce' }
  const still = (await measure(`file://${folder}index.html`, countFrames, options)).result
  add('a still page here', `${still} frames a second`)
  for (const [name, place, act, perSecond] of [
    ['explorer, two grids of 1000 nodes', 'index.html', playAll, 60],
    ['laboratory, 10 000 nodes', 'laboratory.html#nodes=10000', countFrames, 50],
    [
      'the same, 900 000 messages',
      'laboratory.html#nodes=10000&fanout=10&loss=90',
      countFrames,
      50,
    ],
  ]) {
    if (!name.includes(wanted)) continue
    const { result, task } = await measure(`file://${folder}${place}`, act)
    const budget = Math.min(perSecond, still)
    // A frame or two in a hundred are lost to whatever else runs.
    add(name, `${result} frames a second`, `${budget}`, result >= budget * 0.95)
    addTask(task)
  }
  const name = `dashboard, ${MEMBERS} members`
  if (name.includes(wanted)) {
    const { result, task } = await measure(dashboard.url, firstPicture)
    add(name, `complete after ${result} ms`)
    addTask(task)
  }
} finally {
  await browser.close()
  await dashboard.close()
}
console.table(rows)
const [load] = loadavg()
if (load > availableParallelism()) {
  console.log(
    `This machine is busy (load ${load.toFixed(1)}): other programs take frames away and make tasks longer. Measure again when it is quiet.`,
  )
}
process.exitCode = rows.every(({ kept }) => kept) ? 0 : 1

function addTask({ clockMs, workMs }) {
  const figure = `${clockMs} ms (on the processor: ${workMs} ms)`
  add(
    `    its longest task, median of ${RUNS} loads`,
    figure,
    `${TASK_MS_MAX} ms`,
    clockMs <= TASK_MS_MAX,
  )
}

/** Opens a page, has `act` use it, and returns medians: of its results, and of the longest task of each load. */
async function measure(url, act, options = {}) {
  const results = []
  const tasks = []
  for (let run = 0; run < RUNS; run++) {
    const context = await browser.newContext({ viewport: { width: 1200, height: 900 }, ...options })
    const page = await context.newPage()
    await page.addInitScript((name) => performance.mark(name), MARK)
    await browser.startTracing(page, { categories: ['toplevel', 'blink.user_timing'] })
    await page.goto(url)
    results.push(await act(page))
    await page.evaluate((name) => performance.mark(name), MARK)
    tasks.push(longestTask(JSON.parse((await browser.stopTracing()).toString()).traceEvents))
    await context.close()
  }
  const task = {
    clockMs: median(tasks.map(({ dur }) => dur / 1000)),
    workMs: median(tasks.map(({ tdur }) => tdur / 1000)),
  }
  return { result: median(results), task }
}

function median(numbers) {
  return Math.round(numbers.toSorted((one, other) => one - other)[numbers.length >> 1])
}

/** How long the longest task of a page took, by the clock and on the processor, in microseconds. */
function longestTask(events) {
  // The browser has pages of its own in other processes. A long trace loses its beginning, so the page
  // marks its end as well.
  const { pid, tid } = events.findLast(({ name }) => name === MARK)
  const marks = events.filter((event) => event.name === MARK && event.pid === pid)
  const ts = marks.length > 1 ? marks[0].ts : 0
  const tasks = events.filter(
    (event) =>
      event.pid === pid && event.tid === tid && event.ts >= ts && /RunTask$/.test(event.name),
  )
  const longest = (time) => Math.max(...tasks.map((task) => task[time] ?? 0))
  return { dur: longest('dur'), tdur: longest('tdur') }
}

async function countFrames(page) {
  await page.waitForTimeout(1000)
  return await page.evaluate(async (ms) => {
    const from = performance.now()
    let count = 0
    while (performance.now() - from < ms) {
      await new Promise(requestAnimationFrame)
      count++
    }
    return (count * 1000) / (performance.now() - from)
  }, PLAYED_MS)
}

/** The race, then every scene below it, and a member that is killed in the one about failures. */
async function playAll(page) {
  const perSecond = await countFrames(page)
  for (const scene of ['count', 'break', 'bill', 'dead-or-slow']) {
    await page.evaluate((id) => document.getElementById(id).scrollIntoView(), scene)
    await page.waitForTimeout(1500)
  }
  await page.evaluate(async () => {
    const kill = document.querySelector('#dead-or-slow .danger')
    while (kill.disabled) await new Promise(requestAnimationFrame)
    kill.click()
  })
  await page.waitForTimeout(5000)
  return perSecond
}

/** How long after the request all members are painted; then the page is left to itself. */
async function firstPicture(page) {
  const shownMs = await page.evaluate(async () => {
    const frame = () => new Promise(requestAnimationFrame)
    // A pixel of the first square in the last row.
    const isPainted = (canvas) =>
      canvas?.width > 0 &&
      canvas.getContext('2d').getImageData(6, canvas.height - 8, 1, 1).data[3] > 0
    while (!isPainted(document.querySelector('.squares canvas'))) await frame()
    return performance.now()
  })
  await page.waitForTimeout(6000)
  return shownMs
}
