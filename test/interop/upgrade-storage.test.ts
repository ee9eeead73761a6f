// What the upgrade and its rollback do with stored values, in real processes.

import { expect, onTestFinished, test } from 'vitest'
import { LAST, TODAY } from './support/builds.ts'
import { loopback } from './support/place.ts'
import { temporaryFolder } from './support/program.ts'
import { Process } from './support/upgrade/process.ts'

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

test('values in default folders outlast the upgrade, a stop of all, a rollback and a second upgrade', async () => {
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

  await replaceAll(TODAY)
  await Promise.all(running.splice(0).map((one) => one.kill()))
  running.push(await start(TODAY), await start(TODAY))
  expect(await running[0]?.ask('read')).toEqual(valuesOf(['a', 'b']))

  await running[0]?.ask('write', 'c', 'z')
  await replaceAll(LAST)
  expect(await running[0]?.ask('read')).toEqual(valuesOf(['a', 'b', 'c']))

  // A default folder that no member uses now may still have this key.
  await running[0]?.ask('delete', 'a')
  await replaceAll(TODAY)
  const expected = { ...valuesOf(['a', 'b', 'c']), config: ['b', 'c'] }
  await expect.poll(() => running[1]?.ask('read')).toEqual(expected)
})

test('a single member keeps its values through the upgrade and the rollback of its folder', async () => {
  const host = loopback(243, 1)
  const options = { label: 'shop', bind: host, join: host, state: { dataDir: temporaryFolder() } }
  const keys: string[] = []
  for (const [key, dist] of Object.entries({ a: LAST, b: TODAY, c: LAST })) {
    const one = launch(dist, 'shop', options)
    await one.ask('write', key, 'x')
    keys.push(key)
    expect(await one.ask('read')).toEqual(valuesOf(keys))
    await stop(one)
  }
})
