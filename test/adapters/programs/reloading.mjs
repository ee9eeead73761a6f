// Saves a module under a development server, and prints what all members answer after each of three good saves.
// A save between them throws after it has added its handler.
// Arguments: `vite` or `next`, and the code of the module.

import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'

const [server, code] = process.argv.slice(2)
const root = join(import.meta.dirname, '..', 'build', `reloading-${server}`)
const ROUTE = `import { getNode } from '../reloading.mjs'
export async function GET() {
  const node = await getNode()
  await node.ready()
  const asked = node.members({ status: 'alive' }).map(({ name }) => node.request(name, 'greeting'))
  return new Response((await Promise.all(asked)).map(({ text }) => text).join())
}`

async function vite() {
  const options = { root, logLevel: 'error', server: { middlewareMode: true, ws: false } }
  const dev = await (await import('vite')).createServer(options)
  return async () => (await dev.ssrLoadModule('/app/route.js')).GET()
}

async function next() {
  const app = (await import('next')).default({ dev: true, dir: root })
  await app.prepare()
  const http = createServer(app.getRequestHandler()).listen(0, '127.0.0.1')
  await once(http, 'listening')
  return () => fetch(`http://127.0.0.1:${http.address().port}/`)
}

const save = (text, more = '') =>
  writeFileSync(
    join(root, 'reloading.mjs'),
    code.replace("hello')", `${text}')${more}`).replace("'shop'", `'reloading-${process.pid}'`),
  )

rmSync(root, { recursive: true, force: true })
mkdirSync(join(root, 'app'), { recursive: true })
writeFileSync(join(root, 'app', 'route.js'), ROUTE)
save('save 1')
const get = await { vite, next }[server]()
for (const text of ['save 1', 'save 2', 'save 3']) {
  let answers = ''
  if (text === 'save 3') await saveTypo()
  if (text !== 'save 1') save(text)
  for (let tries = 0; tries < 100 && !answers.includes(text); tries++) {
    answers = await get().then((response) => response.text(), String)
    await pause(200)
  }
  console.log(`answers: ${answers}`)
}
process.exit()

async function saveTypo() {
  save('a typo', '; node.tpoic()')
  while ((await get().catch(() => {}))?.ok) await pause(200)
}
