// Workers in containers on different hosts may advertise one address, and may even have one name.

import { expect, onTestFinished, test } from 'vitest'
import { Core, ipv4, makeConfig, Random } from '../../../../src/core/index.ts'
import { startNode } from '../../../../src/host/index.ts'
import { Network } from '../../../../src/sim/network/index.ts'
import { VirtualProcess } from '../../../../src/testing/sim-cluster/virtual-process.ts'
import { VirtualTime } from '../../../../src/testing/sim-cluster/virtual-time.ts'
import { loggerInto } from '../../fake-node.ts'

const INNER = ipv4(172, 17, 0, 2, 7946)
const SEED = ipv4(10, 0, 0, 1, 7946)

/** Two servers, and a function that starts a worker on a host of its own. */
async function deployment() {
  const time = new VirtualTime()
  const network = new Network(time.agenda, new Random(1))
  let hosts = 0

  function start(name: string, outboundOnly = true) {
    const seed = ++hosts
    const address = ipv4(10, 0, 0, seed, 7946)
    const process = new VirtualProcess({ network, address, seed })
    const config = makeConfig({ name, outboundOnly, advertise: outboundOnly ? INNER : address })
    const lines: string[] = []
    const node = startNode({
      config,
      machine: new Core(config, { random: new Random(seed) }),
      clock: process.clock,
      transport: process.transport,
      seeds: seed === 1 ? [] : ['seed'],
      resolve: async () => ({ targets: [{ seed: 'seed', address: SEED }], failures: [] }),
      leaveTimeoutMs: 5000,
      logger: loggerInto(lines),
    })
    onTestFinished(() => node.close())
    const startMs = time.nowMs
    const run = {
      node,
      loop: process.loop,
      readyMs: Number.POSITIVE_INFINITY,
      messages: 0,
      warnings: () => lines.filter((line) => line.startsWith('warn')),
      crash() {
        process.loop.kill()
        network.detach(address, 'silent')
      },
    }
    const noteReady = () => {
      run.readyMs = time.nowMs - startMs
    }
    node.ready().then(noteReady, () => {})
    if (outboundOnly) void node.topic('orders').subscribe(() => void run.messages++)
    return run
  }

  async function publish() {
    for (let sent = 0; sent < 20; sent++) {
      void servers[0].node.topic('orders').publish('x', { timeoutMs: 400 })
      await time.run(500)
    }
  }

  const servers = [start('web1', false), start('web2', false)] as const
  await time.run(3000)
  return { time, start, servers, publish }
}

test('two workers with one address and two names both work', async () => {
  const { time, start, servers, publish } = await deployment()
  const first = start('a')
  await time.run(3000)
  const second = start('b')
  await time.run(2000)
  expect(second.readyMs).toBeLessThan(2000)
  await publish()
  expect([first.messages, second.messages]).toEqual([20, 20])
  expect(second.warnings()).toEqual([expect.stringContaining('advertises another port')])
  for (const { node } of servers) expect(node.members({ status: 'alive' })).toHaveLength(4)
})

test.each([0, 3000])(
  'of two workers that start %i ms apart with one name, one says so and waits for the other to end',
  async (apartMs) => {
    const { time, start, publish } = await deployment()
    const workers = [start('worker')]
    await time.run(apartMs)
    workers.push(start('worker'))
    await time.run(8000)
    for (const { node } of workers) node.request('web1', 'any', '').catch(() => {})
    const [holder, waiting] = workers.toSorted((one, other) => one.readyMs - other.readyMs)
    await publish()
    expect([holder?.messages, waiting?.readyMs]).toEqual([20, Number.POSITIVE_INFINITY])
    expect(waiting?.warnings()).toContainEqual(expect.stringContaining('has the same name'))
    holder?.crash()
    await time.run(10_000)
    await publish()
    expect(waiting?.readyMs).toBeLessThan(Number.POSITIVE_INFINITY)
    expect(waiting?.messages).toBeGreaterThanOrEqual(20)
  },
)

test('a worker that was paused while its namesake started says so and is no longer ready', async () => {
  const { time, start, publish } = await deployment()
  const first = start('worker')
  await time.run(3000)
  first.loop.freeze()
  const second = start('worker')
  await time.run(1000)
  first.loop.thaw()
  await time.run(5000)
  await publish()
  expect(second.messages).toBe(20)
  const ready = expect(first.node.ready({ timeoutMs: 3000 })).rejects.toThrow('the same name')
  await time.run(3100)
  await ready
})

test.each([
  [0, 250],
  [3000, 50],
])(
  'a restart %i ms after the loss of its host is ready within %i ms, and quiet',
  async (afterMs, withinMs) => {
    const { time, start, servers, publish } = await deployment()
    const first = start('worker')
    await time.run(3000)
    first.crash()
    await time.run(afterMs)
    const second = start('worker')
    await time.run(300)
    await publish()
    expect(second.readyMs).toBeLessThan(withinMs)
    expect([second.messages, second.node.address]).toEqual([20, String(INNER)])
    const warnings = [second, ...servers].flatMap((run) => run.warnings())
    expect(warnings.filter((line) => !line.includes('SUSPECT'))).toEqual([])
  },
)
