// Runs the programs of the README and the guide in several terminals of one machine. Their output
// must equal that on the pages.

import { once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import { afterEach, describe, expect, test } from 'vitest'
import { z } from 'zod'
import { virtualStore } from '../../src/testing/index.ts'
import { Machine } from './machine.ts'
import { type Block, examples, guideProgram as guide, page, programOf } from './pages.ts'

const open: Machine[] = []

afterEach(async () => {
  await Promise.all(open.splice(0).map((machine) => machine.close()))
})

function machineOf(...parts: ConstructorParameters<typeof Machine>): Machine {
  const machine = new Machine(...parts)
  open.push(machine)
  return machine
}

/** Node's HTTP server, at any free port, whatever a program asks for. */
function fakeHttp() {
  const servers: Server[] = []
  const listen = (listener: RequestListener) => {
    servers.push(createServer(listener).listen(0, '127.0.0.1'))
    const server = servers.at(-1)
    return { listen: () => undefined, close: (done: () => void) => server?.close(done) }
  }
  return { servers, http: { createServer: listen } }
}

async function urlOf(server: Server | undefined): Promise<string> {
  if (server?.listening === false) await once(server, 'listening')
  const address = server?.address()
  return `http://127.0.0.1:${typeof address === 'object' ? address?.port : undefined}`
}

/** The first output that a page shows below a program. */
function outputBelow({ page: path, line }: Block): string {
  const text = page(path).blocks.find((one) => one.line > line && one.language === 'text')
  return text?.code ?? ''
}

test('the first program of the README tells all, runs its job once, and shares the flag', async () => {
  const service = programOf('README.md', 'service.mjs')
  const machine = machineOf()
  const first = await machine.open(service)
  await first.shows('sale: true, opened by laptop')
  const second = await machine.open(service)
  await Promise.all([
    first.shows('laptop-7947: I am up'),
    second.shows('sale: true, opened by laptop'),
  ])
})

test('the second program of the README prints the author of an event, and why a process failed', async () => {
  const hello = programOf('README.md', 'hello.mjs')
  const machine = machineOf()
  const first = await machine.open(hello)
  await first.starts()
  const second = await machine.open(hello)
  await Promise.all([first.shows('member-join laptop-7947'), second.shows('member-join laptop')])
  first.type('hello')
  await second.shows('laptop: hello')
  second.type('hello back')
  await first.shows('laptop: hello\nlaptop-7947: hello back')
  await first.crash()
  await second.shows(outputBelow(hello))
})

describe('the guide', () => {
  test('shows which processes are alive, and why one has failed', async () => {
    const machine = machineOf()
    const first = await machine.open(guide('alive.mjs'))
    await first.shows('1 alive: laptop')
    const second = await machine.open(guide('alive.mjs'))
    await second.shows('2 alive: laptop, laptop-7947')
    await first.crash()
    await second.shows(outputBelow(guide('alive.mjs')))
  })

  test('drops a changed price in every process', async () => {
    const machine = machineOf()
    const first = await machine.open(guide('cache.mjs'))
    const second = await machine.open(guide('cache.mjs'))
    await Promise.all([first.ended, second.ended])
    await machine.settled()
    first.type('tea')
    const shown = outputBelow(guide('cache.mjs'))
    await Promise.all([first.shows(shown), second.shows(shown)])
  })

  test('asks all processes', async () => {
    const machine = machineOf()
    const ask = guide('ask.mjs')
    const first = await machine.open(ask)
    const second = await machine.open(ask)
    await Promise.all([first.ended, second.ended])
    await machine.settled()
    second.type('')
    await second.shows(outputBelow(ask))
  })

  test('publishes to the subscribers of all processes', async () => {
    const machine = machineOf()
    const pubsub = guide('pubsub.mjs')
    const first = await machine.open(pubsub)
    const second = await machine.open(pubsub)
    await Promise.all([first.ended, second.ended])
    await machine.settled()
    first.type('tea')
    await Promise.all([first.shows(outputBelow(pubsub)), second.shows(outputBelow(pubsub))])
  })

  test('publishes a typed order, and asks for its price', async () => {
    const machine = machineOf({ modules: { zod: { z } } })
    const first = await machine.open(guide('orders.mjs'))
    const second = await machine.open(guide('orders.mjs'))
    await Promise.all([first.starts(), second.starts()])
    await machine.settled()
    second.type('')
    await Promise.all([first.shows('tea costs 6'), second.shows('tea costs 6')])
  })

  test('shares a flag, also with a process that starts later', async () => {
    const machine = machineOf()
    const flags = guide('flags.mjs')
    const first = await machine.open(flags)
    await first.shows('sale at the start: false')
    const second = await machine.open(flags)
    await second.shows('sale at the start: false')
    first.type('')
    await Promise.all([first.shows(outputBelow(flags)), second.shows(outputBelow(flags))])
    const third = await machine.open(flags)
    await third.shows('sale at the start: true')
  })

  test('keeps a counter while no process runs', async () => {
    const machine = machineOf()
    const starts = guide('starts.mjs')
    const lines: string[] = []
    for (let run = 0; run < 2; run++) {
      const terminal = await machine.open(starts)
      await terminal.ended
      lines.push(...terminal.lines)
    }
    expect(`${lines.join('\n')}\n`).toBe(outputBelow(starts))
  })

  test('leaves on a signal', async () => {
    class Cron {
      stop() {}
    }
    const machine = machineOf({ modules: { croner: { Cron } } })
    const watcher = await machine.open(guide('alive.mjs'))
    await watcher.shows('1 alive: laptop')
    const second = await machine.open(guide('goodbye.mjs'))
    await watcher.shows('2 alive: laptop, laptop-7947')
    await second.ended
    second.signal('SIGINT')
    await Promise.all([second.shows('left'), watcher.shows('1 alive: laptop')])
  })

  test('tests a cache', async () => {
    const tests: (() => Promise<void>)[] = []
    const add = (_name: string, run: () => Promise<void>) => void tests.push(run)
    const machine = machineOf({ modules: { 'node:test': { test: add } } })
    await (await machine.open(guide('price-cache.test.mjs'))).ended
    expect(tests).toHaveLength(1)
    for (const run of tests) await run()
  })

  test('answers health checks', async () => {
    const { servers, http } = fakeHttp()
    const machine = machineOf({ modules: { 'node:http': http } })
    const terminal = await machine.open(guide('health.mjs'))
    await terminal.ended
    const statusOf = async (path: string) =>
      (await fetch(`${await urlOf(servers[0])}/${path}`)).status
    expect(await Promise.all(['livez', 'readyz'].map(statusOf))).toEqual([200, 200])
    expect(await (await fetch(`${await urlOf(servers[1])}/metrics`)).text()).toContain('# HELP')
    await terminal.crash()
    expect(await statusOf('livez')).toBe(503)
    for (const server of servers) server.close()
  })
})

test('two applications in one cluster each run their own job, and own their own keys', async () => {
  const billing = guide('billing.mjs')
  const shop = { ...billing, code: billing.code.replaceAll('billing', 'shop') }
  const machine = machineOf()
  const first = await machine.open(billing)
  await first.shows('writing the report\ninvoice 7 belongs to laptop')
  const second = await machine.open(shop)
  await second.shows('writing the report\ninvoice 7 belongs to laptop-7947')
})

describe('examples of other pages that start a node', () => {
  const hasOwnTests = /^README|^docs\/guide\/|health-checks|several-applications/
  const startsNode = ({ page: path, code }: Block) =>
    /^import .*createNode.* from 'hearsay'$/m.test(code) && !hasOwnTests.test(path)
  const serveAgent = async () => ({ link: 'http://127.0.0.1:7980/#token=secret' })
  class Pool {
    async end() {}
  }

  test.each(examples().filter(startsNode))('$page:$line runs', async (example) => {
    const env = { HEARSAY_KEY: Buffer.alloc(32, 7).toString('base64') }
    const { servers, http } = fakeHttp()
    const machine = machineOf({
      env,
      modules: {
        'hearsay/agent': { serveAgent },
        'node:http': http,
        'hearsay/postgres': { postgresStore: virtualStore },
        pg: { Pool },
      },
    })
    const terminal = await machine.open(example)
    await terminal.starts()
    // Loops over events end with the node.
    await Promise.race([terminal.ended, machine.settled()])
    await machine.close()
    await terminal.ended
    for (const server of servers) server.close()
  })
})
