// Runs the programs of the guide that need other packages, each in a process of its own. Only their
// ports differ from the page.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, expect, test } from 'vitest'
import { guideProgram } from '../docs/pages.ts'
import { PROJECT } from './support/project.ts'

const children: ChildProcess[] = []
const PATIENT = { timeout: 20_000 }

afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL')
})

/** Resolves once the program has run to its last line. */
async function start(name: string, ...seeds: readonly string[]) {
  const code = guideProgram(name)
    .code.replace("'localhost', join: 'localhost'", "'127.0.0.1:0', join: process.argv.slice(2)")
    .replace('port: 8080', 'port: 0')
  // Beside the packages, so that they are found.
  const folder = `${PROJECT}/node_modules/.guide`
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${folder}/${name}`, `${code}console.log('gossip', node.address)\n`)
  const child = spawn(process.execPath, [`${folder}/${name}`, ...seeds])
  children.push(child)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  const prints = async (pattern: RegExp) => {
    await expect.poll(() => output, PATIENT).toMatch(pattern)
    return pattern.exec(output)?.[1] ?? ''
  }
  const address = await prints(/gossip (\S+)\n/)
  return { child, address, prints, output: () => output }
}

test('the shutdown answers its last requests, and another process repeats its report', async () => {
  const first = await start('goodbye.mjs')
  const second = await start('goodbye.mjs', first.address)
  const isWriting = (one: typeof first) => /writing the report\n$/.test(one.output())
  await expect.poll(() => [first, second].some(isWriting), PATIENT).toBe(true)
  const [leaver, stayer] = isWriting(first) ? [first, second] : [second, first]
  const url = `http://localhost:${await leaver.prints(/port: \D*(\d+)/)}/`

  // The second request waits for the lock of the first, so the signal finds it open.
  const answers = [fetch(url), fetch(url)].map(async (answer) => (await answer).text())
  await Promise.race(answers)
  const exit = once(leaver.child, 'close')
  leaver.child.kill('SIGTERM')
  leaver.child.kill('SIGINT')

  expect(await Promise.all(answers)).toEqual(['a new token', 'a new token'])
  expect(await exit).toEqual([0, null])
  expect(leaver.output()).toMatch(/writing the report\n(left\n)+$/)
  await stayer.prints(/runs again here[\s\S]*the report is done/)
})

test('the shutdown answers a load balancer that stops routing after SIGTERM', async () => {
  const { child, prints } = await start('goodbye.mjs')
  const url = `http://localhost:${await prints(/port: \D*(\d+)/)}/`
  const exit = once(child, 'close')
  child.kill('SIGTERM')
  await sleep(200)
  expect(await (await fetch(url)).text()).toBe('a new token')
  expect(await exit).toEqual([0, null])
})

test('Fastify answers health checks and metrics', async () => {
  const url = await (await start('fastify.mjs')).prints(/(http:\S+)\n/)
  const ask = async (path: string, base = url) => {
    const answer = await fetch(`${base}/${path}`)
    return `${answer.status} ${answer.headers.get('content-type')} ${await answer.text()}`
  }
  for (const path of ['livez', 'readyz']) expect(await ask(path)).toMatch(/^200 .* ok$/)
  expect(await ask('metrics', 'http://localhost:9464')).toMatch(/^200 text\/plain.* # HELP /)
})
