// The manual's recipes for scripts, throttles and singletons that end themselves, each beside the mistake that it avoids.

import { expect, test } from 'vitest'
import { settled } from './rig.ts'

const options = { logger: false } as const

test.for([true, false])(
  'two scripts with outboundOnly %s vanish, and a short lease of a pair goes on',
  async (outboundOnly) => {
    await using cluster = await settled({ nodes: 2, options })
    await cluster.run(20_000)
    const scripts = ['cron-1', 'cron-2']
    for (const name of scripts) cluster.start(name, { outboundOnly, ...options })
    await cluster.run(5000)
    expect(await cluster.complete(cluster.node('cron-1').lock('k', () => 'ran'))).toBe('ran')
    const { signal } = await cluster.complete(cluster.node('n1').acquire('k', { leaseMs: 5000 }))
    for (const name of scripts) cluster.crash(name)
    await cluster.run(15_000)
    expect(signal.aborted).toBe(false)
  },
)

test('a throttle by claim outlives its process, and one by a lock does not', async () => {
  await using cluster = await settled({ nodes: 3, options })
  const pass = (name: string) => {
    const { acquire, claim } = cluster.node(name)
    const locking = acquire('digest', { ttlMs: 10_000, timeoutMs: 0 }).then(Boolean, () => false)
    return cluster.complete(Promise.all([claim('digest', { ttlMs: 10_000 }), locking]))
  }
  expect(await pass('n1')).toEqual([true, true])
  cluster.kill('n1')
  await cluster.run(3000)
  expect(await pass('n2')).toEqual([false, true])
  await cluster.run(7000)
  expect(await pass('n3')).toEqual([true, false])
})

test.for(['calls', 'awaits'])('after a singleton %s its own stop, its key moves', async (how) => {
  await using cluster = await settled({ nodes: 2, options })
  const stop = cluster.node('n1').singleton('import', async () => {
    if (how === 'awaits') await stop()
    else void stop()
  })
  await cluster.run(100)
  cluster.node('n2').singleton('import', () => {})
  await cluster.run(1000)
  expect(await cluster.complete(cluster.node('n2').holder('import'))).toBe('n2')
})
