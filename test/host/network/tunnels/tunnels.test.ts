// Everything works where the network carries no UDP, or no connections to a worker.

import { describe, expect, test } from 'vitest'
import { TUNNELS_KEPT } from '../../../../src/host/network/tunnels/tunnel-pool.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'
import { loggerInto } from '../../fake-node.ts'

const keyring = [new Uint8Array(16).fill(1)]
const LARGE = 'x'.repeat(50_000)

const metric = ({ nodes }: SimCluster, name: string) =>
  nodes.map((node) => node.metrics()[name] ?? 0)

async function protocol(cluster: SimCluster, from: string, to: string) {
  return (await cluster.complete(cluster.node(from).ping(to))).protocol
}

/** An event, a large value and a large request of one member reach all members. */
async function expectAllToWork(cluster: SimCluster, name: string): Promise<void> {
  const author = cluster.node(name)
  const heard: string[] = []
  for (const node of cluster.nodes) {
    node.on('user', () => heard.push(node.name))
    node.onRequest(name, ({ text }) => text)
  }
  await author.broadcast('e', 'x')
  await author.state.map('m').set(name, LARGE)
  const asked = cluster.names.map((to) => author.request(to, name, LARGE + LARGE))
  const answers = await cluster.complete(Promise.all(asked))
  await cluster.run(3000)
  expect(answers.every(({ text }) => text === LARGE + LARGE)).toBe(true)
  expect(heard.sort()).toEqual(cluster.names.toSorted())
  expect(cluster.nodes.every(({ state }) => state.map('m').get(name) === LARGE)).toBe(true)
}

describe('without UDP', () => {
  test('packets go by TCP, return to UDP, and the log names both changes', async () => {
    const lines: string[] = []
    await using cluster = await simCluster({
      nodes: 5,
      options: { keyring, logger: loggerInto(lines) },
    })
    cluster.block('udp', cluster.names)
    await cluster.run(4000)
    await expectAllToWork(cluster, 'n2')
    expect(await protocol(cluster, 'n1', 'n2')).toBe('tcp')
    expect(lines).toContainEqual(expect.stringMatching(/^warn UDP .* go by TCP/))
    cluster.heal()
    await cluster.run(6000)
    expect(await protocol(cluster, 'n1', 'n2')).toBe('udp')
    expect(metric(cluster, 'tunnels_open')).toEqual([0, 0, 0, 0, 0])
    expect(lines).toContain('info packets to a member go by UDP again')
  })

  test('to one member, the others keep it between them', async () => {
    await using cluster = await simCluster({ nodes: 5 })
    cluster.block('udp', ['n3'])
    await cluster.run(20_000)
    expect(metric(cluster, 'tunnels_open')).toEqual([1, 1, 4, 1, 1])
  })

  test('a script that sends an event and leaves at once is heard', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const heard: string[] = []
    for (const node of cluster.nodes) node.on('user', () => heard.push(node.name))
    const script = cluster.start('script')
    cluster.block('udp', ['script'])
    void script.broadcast('e', 'x')
    await cluster.complete(script.leave())
    await cluster.run(1000)
    expect(heard).toHaveLength(3)
    expect(cluster.node('n1').members({ name: 'script' })[0]?.status).toBe('left')
  })

  test('no member fails when the firewall changes to UDP alone', async () => {
    await using cluster = await simCluster({ nodes: 4 })
    const failed: unknown[] = []
    for (const node of cluster.nodes) node.on('member-failed', (event) => failed.push(event))
    cluster.block('udp', cluster.names)
    await cluster.run(10_000)
    cluster.heal()
    cluster.block('tcp', cluster.names)
    await cluster.run(30_000)
    expect(failed).toEqual([])
    expect(await protocol(cluster, 'n1', 'n2')).toBe('udp')
  })
})

test('late answers move no packet to TCP', async () => {
  await using cluster = await simCluster({ nodes: 5 })
  for (const name of [...cluster.names, ...cluster.names]) {
    cluster.freeze(name, 2500)
    await cluster.run(3000)
  }
  expect(Math.max(...metric(cluster, 'probes_indirect_total'))).toBeGreaterThan(0)
  expect(metric(cluster, 'tunnel_packets_sent_total')).toEqual([0, 0, 0, 0, 0])
})

describe('with tcpOnly', () => {
  test('no datagram is sent, and a failed member returns at another address', async () => {
    await using cluster = await simCluster({ nodes: 4, options: { tcpOnly: true } })
    cluster.crash('n4')
    await cluster.run(15_000)
    expect(cluster.node('n1').members({ status: 'failed' })).toHaveLength(1)
    await cluster.complete(cluster.start('n4', undefined, { newAddress: true }).ready())
    await cluster.until(() => cluster.viewsAgree(), { withinMs: 5000 })
    await expectAllToWork(cluster, 'n4')
    expect(metric(cluster, 'bytes_sent_total')).toEqual([0, 0, 0, 0])
  })

  test('another memberlist program gets UDP', async () => {
    const options = (name: string) =>
      name === 'n1' ? { meta: Uint8Array.of(1) } : { tcpOnly: true }
    await using cluster = await simCluster({ nodes: 2, options })
    expect(await protocol(cluster, 'n2', 'n1')).toBe('udp')
  })

  test('a question reaches all members, and then only some connections stay', async () => {
    const options = (name: string) => ({ tcpOnly: name === 'n9' })
    await using cluster = await simCluster({ nodes: TUNNELS_KEPT + 16, options })
    expect((await cluster.complete(cluster.node('n9').views())).silent).toEqual([])
    const isTrimmed = () => cluster.node('n9').metrics().tunnels_open === TUNNELS_KEPT
    expect(isTrimmed()).toBe(false)
    await cluster.until(isTrimmed, { withinMs: 2000 })
  })

  test('strict is refused', async () => {
    const options = { tcpOnly: true, strict: true }
    await expect(simCluster({ nodes: 1, options })).rejects.toThrow('memberlist needs UDP')
  })
})

describe('a worker that accepts no connections', () => {
  test('sends and receives everything with outboundOnly, also with a later member', async () => {
    await using cluster = await simCluster({ nodes: 2, options: { keyring } })
    const worker = cluster.start('worker', { keyring, outboundOnly: true })
    cluster.blockInbound(['worker'])
    cluster.block('udp', ['worker'])
    await cluster.complete(worker.ready(), { withinMs: 200 })
    await expectAllToWork(cluster, 'worker')
    cluster.start('later')
    await cluster.run(90_000)
    await expectAllToWork(cluster, 'later')
  })

  test('finds that out by itself, and notices when it ends', async () => {
    const lines: string[] = []
    await using cluster = await simCluster({ nodes: 2 })
    cluster.start('worker', { logger: loggerInto(lines) })
    cluster.blockInbound(['worker'])
    await cluster.run(3000)
    expect(metric(cluster, 'outbound_only')).toEqual([0, 0, 1])
    expect(lines).toContainEqual(expect.stringContaining('warn members cannot connect'))
    await expectAllToWork(cluster, 'worker')
    cluster.heal()
    await cluster.run(30_000)
    expect(metric(cluster, 'outbound_only')).toEqual([0, 0, 0])
    expect(metric(cluster, 'tunnels_open')).toEqual([0, 0, 0])
  })
})

test('a node is not ready until a member answers, and says why', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { tcpPings: false } })
  const node = cluster.start('new')
  cluster.block('udp', ['new'])
  const ready = cluster.complete(node.ready({ timeoutMs: 60_000 }), { withinMs: 61_000 })
  await expect(ready).rejects.toThrow(/no member answers .* at 10\.0\.0\.[12]:7946/)
  cluster.heal()
  await cluster.complete(node.ready())
})
