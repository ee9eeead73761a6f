// Servers of Next.js with hearsay, each with files of its own, show the same pages as one server
// without it. The tests build on each other.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { Random } from '../../src/core/index.ts'
import { createNode } from '../../src/index.ts'
import { IS_OLDEST, load, NEWEST, PROJECT } from './support/project.ts'

const FOLDER = `${PROJECT}/build/next`
const DATA = `${FOLDER}/data`
const SOON = { timeout: 15_000, interval: 20 }
/** The page that each request renews. */
const PAGE_BY_REQUEST: Readonly<Record<string, string>> = {
  '/api/renew?path=/post/1': '/post/1',
  '/api/renew?path=/post/draft': '/post/draft',
  '/revalidate?path=/path': '/path',
  '/revalidate?tag=tagged': '/tagged',
  ...(!IS_OLDEST && {
    '/revalidate?tag=built': '/use-cache/built',
    '/revalidate?tag=built&profile=max': '/use-cache/built',
    '/revalidate?tag=dynamic': '/use-cache/dynamic',
    '/revalidate?tag=dynamic&profile=max': '/use-cache/dynamic',
  }),
}
const RENEWED = [...new Set(Object.values(PAGE_BY_REQUEST))]
const UNTOUCHED = ['/untouched', '/post/2']

const node = await createNode({ name: 'test', label: 'test', bind: '127.0.0.1:0', logger: false })
const stops: (() => Promise<unknown>)[] = []
type Server = Awaited<ReturnType<typeof start>>
let alone: Server
let one: Server
let other: Server

function next(name: string, ...words: readonly string[]) {
  const settings = { DATA, NAME: name, ROOT: NEWEST, SEED: node.address, NODE_ENV: 'production' }
  const child = spawn(process.execPath, [load.resolve('next/dist/bin/next'), ...words], {
    cwd: `${FOLDER}/${name}`,
    env: { ...process.env, ...settings, NEXT_TELEMETRY_DISABLED: '1' },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const exit = once(child, 'exit')
  const stop = (signal: NodeJS.Signals = 'SIGKILL') => {
    child.kill(signal)
    return exit
  }
  stops.push(stop)
  return { lines: createInterface({ input: child.stdout }), exit, stop }
}

async function build(name: string, leftOut?: string): Promise<void> {
  const filter = (path: string) => ![leftOut, IS_OLDEST && 'use-cache'].includes(basename(path))
  cpSync(`${PROJECT}/programs/next`, `${FOLDER}/${name}`, { recursive: true, filter })
  writeFileSync(`${FOLDER}/${name}/package.json`, '{}')
  expect(await next(name, 'build').exit).toEqual([0, null])
}

/** Leaves only `cacheHandlers`, in both places from which a server reads its options. */
function removeCacheHandler(folder: string): void {
  const path = `${folder}/.next/required-server-files.json`
  const files = load(path)
  writeFileSync(
    path,
    JSON.stringify({ ...files, config: { ...files.config, cacheHandler: undefined } }),
  )
  writeFileSync(`${folder}/only-cache-handlers`, '')
}

async function start(name: string, built = 'with') {
  cpSync(`${FOLDER}/${built}`, `${FOLDER}/${name}`, { recursive: true })
  if (name === 'other' && !IS_OLDEST) removeCacheHandler(`${FOLDER}/${name}`)
  const { lines, stop } = next(name, 'start', '--port', '0', '--hostname', '127.0.0.1')
  for await (const line of lines) {
    const [url] = /http:\S+/.exec(line) ?? []
    if (url !== undefined) return { url, stop }
  }
  throw new Error('Next.js ended before it had a port')
}

/** The data on each page, or its status. */
async function shown({ url }: Server, pages = [...RENEWED, ...UNTOUCHED], headers = {}) {
  const all = pages.map(async (page) => {
    const response = await fetch(url + page, { headers })
    return [page, /\[\[(\w+)\]\]/.exec(await response.text())?.[1] ?? response.status]
  })
  return Object.fromEntries(await Promise.all(all))
}

const allWith = (pages: readonly string[], data: string) =>
  Object.fromEntries(pages.map((page) => [page, data]))
const post = async ({ url }: Server, path: string) =>
  expect((await fetch(url + path, { method: 'POST' })).status).toBe(200)

beforeAll(async () => {
  rmSync(FOLDER, { recursive: true, force: true })
  mkdirSync(FOLDER, { recursive: true })
  writeFileSync(DATA, 'built')
  await Promise.all([build('with'), build('without', 'cache-handler.mjs')])
  writeFileSync(DATA, 'started')
  alone = await start('alone', 'without')
  one = await start('one')
  other = await start('other')
}, 600_000)

afterAll(async () => {
  await Promise.all([node.close(), ...stops.map((stop) => stop())])
  rmSync(FOLDER, { recursive: true, force: true })
})

test('after each revalidation on any server, all show what a single server shows', async () => {
  for (const server of [one, other]) expect(await shown(server)).toEqual(await shown(alone))
  const random = new Random(1)
  const steps = [one, other].flatMap((server) =>
    Object.entries(PAGE_BY_REQUEST).map(([request, page]) => ({ server, request, page })),
  )
  random.shuffle(steps)
  for (const [step, { server, request, page }] of steps.entries()) {
    writeFileSync(DATA, `${step}`)
    await Promise.all([post(alone, request), post(server, request)])
    await vi.waitFor(async () => {
      const expected = await shown(alone)
      expect(expected[page], request).toBe(`${step}`)
      expect([await shown(one), await shown(other)], request).toEqual([expected, expected])
    }, SOON)
  }
})

test('a client cannot pass for res.revalidate', async () => {
  const events: string[] = []
  node.on('user', ({ text }) => void events.push(text))
  writeFileSync(DATA, 'forged')
  await post(one, '/revalidate?path=/path')
  const headers = { 'x-prerender-revalidate': 'guessed' }
  await expect.poll(() => shown(one, ['/path'], headers), SOON).toEqual({ '/path': 'forged' })
  await post(one, '/revalidate?tag=last')
  await expect.poll(() => events.join(), SOON).toContain('last')
  expect(events.filter((text) => text.includes('/path'))).toHaveLength(1)
})

test('a server that starts later renews the revalidated pages, and keeps the others as built', async () => {
  writeFileSync(DATA, 'late')
  await post(one, '/api/renew?path=/new/1')
  const late = await start('late')
  const expected = { ...allWith(RENEWED, 'late'), ...allWith(UNTOUCHED, 'built') }
  await expect.poll(() => shown(late), SOON).toEqual(expected)
  expect(await shown(late, ['/new/1'])).toEqual({ '/new/1': 'late' })
  await late.stop()
})

test('on SIGTERM a server leaves, and ends with the status of a server without hearsay', async () => {
  expect(await one.stop('SIGTERM')).toEqual(await alone.stop('SIGTERM'))
  await expect.poll(() => node.members({ name: 'one' })[0]?.status, SOON).toBe('left')
})

test('after all servers have stopped, one with the files of the build renews the revalidated pages', async () => {
  await other.stop('SIGTERM')
  rmSync(`${FOLDER}/other`, { recursive: true })
  writeFileSync(DATA, 'again')
  const again = await start('other')
  const expected = { ...allWith(RENEWED, 'again'), ...allWith(UNTOUCHED, 'built') }
  await expect.poll(() => shown(again), SOON).toEqual(expected)
})
