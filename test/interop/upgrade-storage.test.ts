// What the upgrade and its rollback do with stored values, in real processes: members that had no folder get one,
// and the last release refuses a converted folder without harming it.

import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { LAST, TODAY } from './support/builds.ts'
import { loopback } from './support/place.ts'
import { temporaryFolder } from './support/program.ts'
import { Process } from './support/upgrade/process.ts'
import { START_MS, until } from './support/waiting.ts'

const KEY = Buffer.alloc(32, 7).toString('base64')

function launch(dist: string, name: string, options: object): Process {
  const member = { name, keyring: [KEY], ...options }
  const terms = { name, workload: 'values', members: [member] }
  const one = new Process(dist, terms)
  onTestFinished(() => one.kill())
  return one
}

async function stop(one: Process): Promise<void> {
  await one.ask('leave')
  await one.kill()
}

const valuesOf = (keys: readonly string[]) => ({ config: keys, seen: keys, writes: keys.length })

test('values of members without folders outlast the upgrade, a stop of all, a rollback and a second upgrade', async () => {
  const host = loopback(242, 1)
  const options = { label: 'shop', bind: host, join: host }
  let starts = 0
  const start = async (dist: string) => {
    const one = launch(dist, `shop-${++starts}`, options)
    await one.ask('read')
    return one
  }
  const running = [await start(LAST), await start(LAST)]
  const replaceAll = async (dist: string) => {
    for (const old of running.splice(0)) {
      running.push(await start(dist))
      await stop(old)
    }
  }
  await running[0]?.ask('write', 'a', 'x')
  await running[1]?.ask('write', 'b', 'y')

  // The new members write nothing, so their folders have only what they have received.
  await replaceAll(TODAY)
  await Promise.all(running.splice(0).map((one) => one.kill()))
  running.push(await start(TODAY), await start(TODAY))
  expect(await running[0]?.ask('read')).toEqual(valuesOf(['a', 'b']))

  await running[0]?.ask('write', 'c', 'z')
  await replaceAll(LAST)
  expect(await running[0]?.ask('read')).toEqual(valuesOf(['a', 'b', 'c']))

  // The default folders of the first upgrade still have this key.
  await running[0]?.ask('delete', 'a')
  await replaceAll(TODAY)
  const expected = { ...valuesOf(['a', 'b', 'c']), config: ['b', 'c'] }
  await expect.poll(() => running[1]?.ask('read')).toEqual(expected)
})

test('the last release refuses a converted folder and leaves it whole; a single member rolls back beside a second one', async () => {
  const [host, root] = [loopback(243, 1), temporaryFolder()]
  const [dataDir, copy] = [join(root, 'shop'), join(root, 'copy')]
  const file = join(dataDir, 'hearsay.state')
  const options = { label: 'shop', bind: host, join: host }
  const start = (dist: string) => launch(dist, 'shop', { ...options, state: { dataDir } })
  const writeOnce = async (dist: string, key: string) => {
    const one = start(dist)
    await one.ask('write', key, 'x')
    await stop(one)
  }
  await writeOnce(LAST, 'a')
  cpSync(dataDir, copy, { recursive: true })
  await writeOnce(TODAY, 'b')

  const converted = readFileSync(file)
  const refused = start(LAST)
  const refusal = () => refused.log().find((line) => line.includes('format 3'))
  await until('the last release names the format', refusal, START_MS)
  await refused.kill()
  expect(readFileSync(file)).toEqual(converted)

  const fromCopy = launch(LAST, 'shop', { ...options, state: { dataDir: copy } })
  expect(await fromCopy.ask('read')).toEqual(valuesOf(['a']))
  await stop(fromCopy)

  const updated = start(TODAY)
  await updated.ask('read')
  const bridge = launch(LAST, 'bridge', options)
  await bridge.ask('read')
  await stop(updated)
  rmSync(dataDir, { recursive: true })
  const restored = start(LAST)
  await restored.ask('read')
  await stop(bridge)
  await stop(restored)
  expect(await start(LAST).ask('read')).toEqual(valuesOf(['a', 'b']))
})
