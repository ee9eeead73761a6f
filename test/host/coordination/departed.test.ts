// Runs that outlast `leave()`: their keys stay taken until they end or their process exits, and no longer.

import { expect, test, vi } from 'vitest'
import type { SimCluster, SimNodeOptions } from '../../../src/testing/index.ts'
import { settled } from './rig.ts'

const sleep = (cluster: SimCluster, ms: number) =>
  new Promise<void>((done) => cluster.after(ms, done))
const forEver = () => new Promise<void>(() => {})

function livingOn(more: SimNodeOptions = {}, nodes = 3): Promise<SimCluster> {
  const options = { logger: false, livesOn: true, ...more } as const
  return settled({ nodes, options })
}

/** Notes when a member gets the lock `k`. */
function nextHolder(cluster: SimCluster, name: string, quorum?: 'majority') {
  const next: { atMs?: number } = {}
  const section = () => {
    next.atMs = cluster.nowMs
  }
  const call = cluster.node(name).lock('k', section, { quorum, timeoutMs: 600_000 })
  call.catch(() => {})
  return next
}

async function leaveInSection(cluster: SimCluster, section = forEver, quorum?: 'majority') {
  void cluster.node('n1').lock('k', section, { quorum })
  await cluster.run(100)
  await cluster.complete(cluster.node('n1').leave())
}

async function replaceAll(cluster: SimCluster): Promise<void> {
  for (const name of cluster.names) {
    cluster.start(`new-${name}`)
    await cluster.run(1000)
    await cluster.complete(cluster.node(name).leave())
  }
}

test.for([{}, { keyring: [new Uint8Array(16).fill(7)], label: 'shop' }])(
  'a lock stays taken beyond its lease, and is free two seconds after the exit',
  async (options) => {
    await using cluster = await livingOn(options)
    await leaveInSection(cluster)
    const next = nextHolder(cluster, 'n2')
    await cluster.run(90_000)
    expect(next.atMs).toBeUndefined()
    cluster.kill('n1')
    await cluster.until(() => next.atMs !== undefined, { withinMs: 2000 })
  },
)

test.for([undefined, 'majority'] as const)(
  'with quorum %s, a lock is free when its section ends, also after all other members were replaced',
  async (quorum) => {
    await using cluster = await livingOn({}, 4)
    const endMs = cluster.nowMs + 100 + 60_000
    await leaveInSection(cluster, () => sleep(cluster, endMs - cluster.nowMs), quorum)
    await replaceAll(cluster)
    await replaceAll(cluster)
    const next = nextHolder(cluster, 'new-new-n2', quorum)
    await cluster.until(() => next.atMs !== undefined, { withinMs: 90_000 })
    expect((next.atMs ?? 0) - endMs).toBeGreaterThan(0)
    expect((next.atMs ?? 0) - endMs).toBeLessThan(50)
  },
)

test.for([0, 100, 200])(
  'with turns of %i ms, a lock is free after the exit although most members leave together',
  async (turnMs) => {
    for (let seed = 1; seed <= 4; seed++) {
      const options = { logger: false, livesOn: true } as const
      await using cluster = await settled({ nodes: 6, seed, delayMs: 20, options })
      const old = cluster.nodes.slice(0, 4)
      for (const node of old) void node.lock(node.name, forEver)
      await cluster.run(1000)
      if (turnMs > 0) for (const name of cluster.names) cluster.busy(name, turnMs)
      const exits = old.map((node) => node.leave().then(() => cluster.kill(node.name)))
      await cluster.complete(Promise.all(exits))
      const locks = old.map(({ name }) => cluster.node('n6').lock(name, () => {}))
      await cluster.complete(Promise.all(locks), { withinMs: 3000 + 20 * turnMs })
    }
  },
)

test('a job that ends after the leave, just before the exit, is not repeated', async () => {
  await using cluster = await livingOn()
  const job = () => sleep(cluster, 50_000)
  const first = cluster.node('n1').once('billing', job, { ttlMs: 3_600_000 })
  void first.then(() => cluster.kill('n1'))
  await cluster.run(100)
  await cluster.complete(cluster.node('n1').leave())
  await replaceAll(cluster)
  const second = cluster.node('new-n2').once('billing', job, { ttlMs: 3_600_000, wait: true })
  expect(await cluster.complete(second, { withinMs: 60_000 })).toEqual({ ran: false, by: 'n1' })
  expect(await first).toMatchObject({ ran: true })
})

test('a successor with the same name and address does not free the key, and neither does its crash', async () => {
  await using cluster = await livingOn()
  await leaveInSection(cluster)
  const next = nextHolder(cluster, 'n2')
  cluster.start('n1')
  await cluster.run(3000)
  const own = cluster.node('n1').lock('k', () => 'ran', { timeoutMs: 3000 })
  await expect(cluster.complete(own)).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
  cluster.kill('n1')
  await cluster.run(40_000)
  expect(next.atMs).toBeUndefined()
})

test('a trustee that was paused does not take the process for ended', async () => {
  await using cluster = await livingOn({}, 4)
  await leaveInSection(cluster)
  const next = nextHolder(cluster, 'n2')
  for (const name of ['n3', 'n4', 'n2']) {
    cluster.freeze(name, 3500)
    await cluster.run(8000)
  }
  expect(next.atMs).toBeUndefined()
})

test('behind proxies, a lock waits for its lease after an exit, as after a kill', async () => {
  await using cluster = await livingOn({ tcpOnly: true }, 4)
  await leaveInSection(cluster, forEver)
  const next = nextHolder(cluster, 'n2')
  cluster.kill('n1')
  await cluster.run(25_000)
  expect(next.atMs).toBeUndefined()
  await cluster.until(() => next.atMs !== undefined, { withinMs: 6000 })
})

test('a process that reaches no member says that its keys wait for their leases', async () => {
  const logger = { trace() {}, debug() {}, info() {}, warn: vi.fn(), error() {} }
  await using cluster = await livingOn({ logger })
  void cluster.node('n1').lock('k', forEver)
  await cluster.run(100)
  cluster.partition(['n1'])
  await cluster.complete(cluster.node('n1').leave())
  expect(logger.warn).toHaveBeenCalledWith(
    expect.objectContaining({ jobs: 1 }),
    expect.stringContaining('no member follows the jobs and locks'),
  )
})

test('a voter that has missed a release learns of it from the others when the holder has left', async () => {
  await using cluster = await settled({ nodes: 3, options: { logger: false } })
  const held = cluster.node('n1').lock('k', () => sleep(cluster, 1000))
  await cluster.run(900)
  cluster.cut('n1', 'n2')
  await cluster.complete(held)
  await cluster.complete(cluster.node('n1').leave({ timeoutMs: 1000 }))
  await cluster.complete(
    cluster.node('n2').lock('k', () => {}),
    { withinMs: 500 },
  )
})

test('a reset while the process is blocked does not count as its exit', async () => {
  await using cluster = await livingOn()
  await leaveInSection(cluster)
  const next = nextHolder(cluster, 'n2')
  cluster.freeze('n1', 1500)
  for (const name of ['n2', 'n3']) cluster.disconnect(name)
  await cluster.run(40_000)
  expect(next.atMs).toBeUndefined()
})

test('a trustee that the process cannot reach again learns from the other one that it lives', async () => {
  await using cluster = await livingOn()
  await leaveInSection(cluster)
  const next = nextHolder(cluster, 'n3')
  cluster.disconnect('n2')
  await cluster.run(0)
  cluster.cut('n1', 'n2')
  await cluster.run(40_000)
  expect(next.atMs).toBeUndefined()
})

test.for(['refused', 'dropped'] as const)(
  'when connections are %s, a leave frees the keys of ended runs, and no others',
  async (fault) => {
    await using cluster = await livingOn({}, 5)
    const [leaver, other] = [cluster.node('n1'), cluster.node('n2')]
    const keys = Array.from({ length: 40 }, (_, i) => `item ${i}`)
    const heard = vi.fn()
    other.on('user', heard)
    void leaver.lock('k', forEver)
    for (const [i, key] of keys.entries()) void leaver.lock(key, () => sleep(cluster, 500 + 50 * i))
    await cluster.run(100)
    cluster.disconnect('n1', fault)
    await cluster.run(1000)
    await cluster.complete(leaver.leave())
    const next = nextHolder(cluster, 'n2')
    const calls = keys.map((key) => other.lock(key, () => {}))
    await cluster.complete(Promise.all(calls), { withinMs: 1000 })
    await cluster.run(5000)
    expect([next.atMs, heard.mock.calls]).toEqual([undefined, []])
  },
)

test('a singleton moves at once if its connections are refused from the moment of the leave', async () => {
  await using cluster = await livingOn()
  const task = vi.fn()
  for (const node of cluster.nodes) {
    node.singleton('poller', task)
    await cluster.run(1000)
  }
  cluster.disconnect('n1', 'refused')
  await cluster.complete(cluster.node('n1').leave())
  await cluster.until(() => task.mock.calls.length === 2, { withinMs: 1500 })
})

test.each([1, 2, 3, 4])(
  'a voter that has missed a leave does not take the successor for the end of a job (seed %i)',
  async (seed) => {
    await using cluster = await settled({
      nodes: 5,
      seed,
      options: { logger: false, livesOn: true },
    })
    void cluster.node('n1').once('report', forEver, { ttlMs: 3_600_000 })
    await cluster.run(2000)
    cluster.partition(['n3'], { healMs: 10_000 })
    await cluster.complete(cluster.node('n1').leave())
    cluster.start('n1', undefined, { newAddress: true })
    await cluster.run(11_000)
    const second = vi.fn()
    for (let tries = 0; tries < 12; tries++) {
      void cluster.node('n2').once('report', second, { ttlMs: 3_600_000 })
      await cluster.run(1000)
    }
    expect(second).not.toHaveBeenCalled()
  },
)
