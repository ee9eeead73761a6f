// The applications of the manual on Next.js, Nuxt and SvelteKit, from their build through a rolling
// deployment. The tests of one framework build on each other.

import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test, vi } from 'vitest'
import { createNode, type Node } from '../../src/index.ts'
import { FRAMEWORKS_PAGE, page } from '../docs/pages.ts'
import {
  App,
  type Framework,
  installFrameworks,
  PATIENT,
  type Process,
} from './support/framework-apps.ts'

const NEXT: Framework = {
  name: 'Next.js',
  skeleton: 'next',
  files: ['instrumentation.js', 'start-cluster.js', 'app/api/login/route.js'],
  build: ['../node_modules/next/dist/bin/next', 'build'],
  start: ['../node_modules/next/dist/bin/next', 'start', '--hostname', '127.0.0.1'],
  status: 143,
}
const FRAMEWORKS: readonly Framework[] = [
  NEXT,
  { ...NEXT, name: 'Next.js with the cache handler', files: [...NEXT.files, 'cache-handler.mjs'] },
  {
    name: 'Nuxt',
    skeleton: 'nuxt',
    files: ['server/plugins/cluster.js', 'server/api/login.post.js'],
    build: ['../node_modules/nuxt/bin/nuxt.mjs', 'build'],
    start: ['.output/server/index.mjs'],
    output: '.output',
    status: 0,
  },
  {
    name: 'SvelteKit',
    skeleton: 'sveltekit',
    files: ['src/hooks.server.js', 'src/routes/api/login/+server.js'],
    build: ['../node_modules/vite/bin/vite.js', 'build'],
    start: ['build/index.js'],
    status: 0,
  },
]
const KEY = Buffer.alloc(32, 7).toString('base64')
const REPLICAS = 3
/** Enough that each server owns some of their counts. */
const USERS = Array.from({ length: 20 }, (_, index) => `user-${index}`)
const POST = { method: 'POST', headers: { 'content-type': 'application/json' } }
const INSTALL_OR_BUILD_MS = 900_000

interface Server {
  readonly process: Process
  readonly url: string
}

/** Each user tries once at each server. Resolves with the statuses of each user. */
async function logIn(servers: readonly Server[]): Promise<number[][]> {
  const all = USERS.map(() => [] as number[])
  for (const [index, user] of USERS.entries()) {
    for (const { url } of servers) {
      const answer = await fetch(`${url}/api/login`, { ...POST, body: JSON.stringify({ user }) })
      await answer.text()
      all[index]?.push(answer.status)
    }
  }
  return all
}

/** Resolves once the server has the head of a login. The result sends its body, and gives its status. */
async function beginLogin({ url }: Server) {
  const headers = { ...POST.headers, expect: '100-continue' }
  const open = request(`${url}/api/login`, { ...POST, headers, agent: false })
  const answer = once(open, 'response')
  await once(open, 'continue')
  return async (user: string) => {
    open.end(JSON.stringify({ user }))
    const [response] = (await answer) as [IncomingMessage]
    return response.resume().statusCode
  }
}

const reportsOf = ({ output }: Process) => output.match(/^report \S+Z$/gm) ?? []

beforeAll(installFrameworks, INSTALL_OR_BUILD_MS)

test('each block of code on the page belongs to a tested application', () => {
  const names = page(FRAMEWORKS_PAGE).blocks.map(({ code }) => /^\/\/ (.+)/.exec(code)?.[1])
  expect(names).toEqual(['cluster.js', ...new Set(FRAMEWORKS.flatMap(({ files }) => files))])
})

describe.each(FRAMEWORKS)('$name', (framework) => {
  /** Like an agent, it has no limiter and no job, so only the servers can keep the counts. */
  let seed: Node
  let app: App
  const servers: Server[] = []
  const statuses = () =>
    seed
      .members()
      .filter(({ name }) => name !== seed.name)
      .map(({ status }) => status)
      .sort()

  /** Resolves when the server answers, and has not loaded the route of logins. */
  async function addServer(): Promise<void> {
    const process = app.serve()
    const url = await process.url()
    await (await fetch(`${url}/api/ready`)).text()
    servers.push({ process, url })
  }

  async function awaitReports(count: number): Promise<void> {
    const total = () => servers.flatMap(({ process }) => reportsOf(process)).length
    const before = total()
    await expect.poll(total, PATIENT).toBeGreaterThanOrEqual(before + count)
  }

  beforeAll(async () => {
    // It would otherwise bring the counts of the framework before.
    const state = { durability: 'none' } as const
    seed = await createNode({
      label: 'shop',
      keyring: [KEY],
      bind: '127.0.0.1:0',
      logger: false,
      state,
    })
    const gossip = { HEARSAY_KEY: KEY, HEARSAY_BIND: '127.0.0.1:0', HEARSAY_JOIN: seed.address }
    app = new App(framework, { REPORT_AT: '* * * * * *', ...gossip })
  })
  beforeEach(() =>
    onTestFailed(() => console.log(app.processes.map(({ output }) => output).join('\n---\n'))),
  )
  afterAll(() => Promise.all([app[Symbol.asyncDispose](), seed.close()]))

  test('the build starts no node', { timeout: INSTALL_OR_BUILD_MS }, async () => {
    const build = app.build()
    // A node would keep some builds from ending.
    await vi.waitUntil(
      () => build.status !== undefined || app.sockets().length > 0,
      INSTALL_OR_BUILD_MS,
    )
    expect(app.sockets()).toEqual([])
    expect(build.status).toBe(0)
  })

  test('each server starts one node, and all count the first three logins', async () => {
    for (let count = 0; count < REPLICAS; count += 1) await addServer()
    expect(await logIn(servers)).toEqual(USERS.map(() => [200, 200, 200]))
    expect(statuses()).toEqual(['alive', 'alive', 'alive'])
    expect(app.sockets()).toHaveLength(REPLICAS)
  })

  test.runIf(framework.skeleton === 'next')('a page reads the counts of the route', async () => {
    for (const user of USERS) {
      const answer = await fetch(`${servers[0]?.url}/own-limiter?user=${user}`)
      expect(/\[\[(\d+)\]\]/.exec(await answer.text())?.[1], user).toBe('3')
    }
  })

  test('in a rolling deployment, each old server answers its last login and leaves', async () => {
    for (const old of [...servers]) {
      await addServer()
      await awaitReports(2)
      const finishLogin = await beginLogin(old)
      servers.shift()
      const ended = old.process.stop('SIGTERM')
      await awaitReports(2)
      expect(statuses().filter((status) => status === 'alive')).toHaveLength(REPLICAS + 1)
      expect(await finishLogin('last user')).toBe(200)
      expect(await ended).toBe(framework.status)
    }
    await expect.poll(statuses).toEqual(['alive', 'alive', 'alive', 'left', 'left', 'left'])
  })

  test('the new servers allow only the two logins that remain', async () => {
    expect(await logIn(servers)).toEqual(USERS.map(() => [200, 200, 429]))
  })

  test('the reports go on, and none has run twice', async () => {
    await awaitReports(2)
    const reports = app.processes.flatMap(reportsOf)
    expect(reports).toEqual([...new Set(reports)])
  })
})
