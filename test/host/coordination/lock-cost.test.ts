// What a free lock costs.

import { createHook } from 'node:async_hooks'
import { expect, test } from 'vitest'
import { settled } from './rig.ts'

/** Counts the promises that code of the host makes, without those of the virtual cluster. */
async function promisesOf(work: () => Promise<unknown>): Promise<number> {
  let count = 0
  const hook = createHook({
    init(_, type) {
      if (type !== 'PROMISE') return
      const frames = new Error().stack?.split('\n').slice(2) ?? []
      const maker = frames.find((frame) => /[/\\](src|test)[/\\]/.test(frame))
      if (/src[/\\]host/.test(maker ?? '')) count++
    },
  })
  hook.enable()
  await work().finally(() => hook.disable())
  return count
}

test('a free lock and its release make at most 25 promises on three members, also after a pause', async () => {
  await using cluster = await settled({ nodes: 3 })
  const lock = async (name: string) => {
    await cluster.complete(cluster.node('n1').lock(name, () => {}))
    await cluster.run(5)
  }
  await lock('first')
  for (const name of ['a', 'b', 'c']) {
    await cluster.run(500)
    const promises = await promisesOf(() => lock(name))
    expect(promises).toBeGreaterThan(10)
    expect(promises).toBeLessThanOrEqual(25)
  }
})
