// Says what a reader does with each program of the guide and with the agent, and what must follow.

import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'

const inRepository = (path) => new URL(`../../${path}`, import.meta.url)
const read = (path) => readFileSync(inRepository(path), 'utf8')

/** The code of the programs by their file names: those of the guides, the README's chat and the complete service. */
export function printedPrograms() {
  const chat = programsOf('README.md').filter(([name]) => name === 'hello.mjs')
  const guides = readdirSync(inRepository('docs/guide')).map((name) => `docs/guide/${name}`)
  const pages = ['docs/guide.md', ...guides, 'docs/production/health-checks.md']
  const service = readdirSync(inRepository('examples/service'))
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => [name, read(`examples/service/${name}`)])
  return new Map([...chat, ...pages.flatMap(programsOf), ...service])
}

function programsOf(page) {
  const text = read(page)
  const blocks = text.matchAll(/^```js\n\/\/ ([\w.-]+\.mjs)\n(.*?)^```$/gms)
  return [...blocks].map(([, name, code]) => [name, code])
}

/** A line is typed into one process until the other, or the same one, prints the pattern. */
function typing(line, pattern, reader = 1) {
  return async ({ start }) => {
    const both = [start(), start()]
    await both[reader].prints(pattern, () => both[0].type(line))
  }
}

/** Starts one process after the other; each must print its pattern. */
function printing(...patterns) {
  return async ({ start }) => {
    for (const pattern of patterns) await start().prints(pattern)
  }
}

async function healthChecks({ start, serves }) {
  start()
  for (const path of ['livez', 'readyz']) await serves(`http://localhost:8080/${path}`, /^/)
  await serves('http://localhost:9464/metrics', /hearsay_members/)
}

export const SCENES = {
  'hello.mjs': typing('hello', /: hello/),
  'cache.mjs': typing('tea', /changed tea; still cached: coffee/),
  'ask.mjs': typing('', /(.* is process \d+\n){2}0 failed, 0 did not answer/, 0),
  'pubsub.mjs': typing('tea', /ordered tea/),
  'orders.mjs': typing('', /tea costs 6/),
  'flags.mjs': typing('', /set sale to true/),
  'report.mjs': printing(/writing the report/, /writes the report/),
  'refresh.mjs': printing(/refreshing the token/, /refreshing the token/),
  'online.mjs': printing(/ann joins/, /ann has 2 connections/),
  'rooms.mjs': printing(/mine: attic, cellar, garden, hall, kitchen, study/, /mine: /),
  'poller.mjs': printing(/polling/),
  'health.mjs': healthChecks,
  'fastify.mjs': healthChecks,
  'tracing.mjs': ({ start }) => start().ends(),
  'price-cache.test.mjs': async ({ test }) => assert.match(await test().ends(), /pass 1|1 pass/),

  async 'alive.mjs'({ start }) {
    const [first, second] = [start(), start()]
    await second.prints(/2 alive/)
    first.signal('SIGKILL')
    await second.prints(/failed\. Likely/)
  },

  async 'starts.mjs'({ start }) {
    assert.match(await start().ends(), /start number 1/)
    assert.match(await start().ends(), /start number 2/)
  },

  async 'goodbye.mjs'({ start }) {
    const service = start()
    await service.prints(/writing the report/)
    service.signal('SIGINT')
    await service.prints(/^left$/m)
  },

  async 'reloading.mjs'({ start, hearsay }) {
    start()
    const agent = hearsay('agent --dev --label shop --bind localhost --name watcher')
    await agent.prints(/"started"/)
    const [, member] = await agent.prints(/"member":"(?!watcher)([^"]+)".*member-join/)
    assert.match(await hearsay(`request ${member} greeting 1`).ends(), /hello/)
  },

  async 'main.mjs'({ start, hearsay, serves }) {
    const [HEARSAY_KEY] = await hearsay('keygen').prints(/^\S{43}=$/m)
    for (const PORT of ['3001', '3002']) {
      await start('main.mjs', { HEARSAY_KEY, PORT }).prints(/serves port/)
    }
    await serves('http://localhost:3002/sale', /sale: false/)
    await fetch('http://localhost:3001/sale', { method: 'PUT' })
    await serves('http://localhost:3002/sale', /sale: true/)
  },

  async agent({ start, hearsay }) {
    const program = start('hello.mjs')
    const agent = hearsay(
      'agent --dev --label hello --bind localhost --name watcher --data-dir data',
    )
    await Promise.all([agent.prints(/"started"/), program.prints(/member-join watcher/)])
    for (let count = 0; count < 3; count++) await hearsay('kv incr visits').ends()
    assert.match(await hearsay('kv incr visits').ends(), /^4$/m)
    await hearsay('event chat hello').ends()
    await program.prints(/watcher: hello/)
    await hearsay('leave --yes').ends()
    await Promise.all([agent.ends(), program.prints(/member-leave watcher/)])
  },
}
