// What messages between members promise, under every fault: nothing arrives twice or in another
// order, no call stays open, and once the fault is over all of them work again. `n1` sends, and the
// fault happens to `n2`.

import { describe, expect, test } from 'vitest'
import type { Message, Node } from '../../../../src/host/index.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

interface Fault {
  readonly loss?: number
  readonly begin?: (cluster: SimCluster) => void
  /** Whether the process of `n2` is another one afterwards. */
  readonly restarts?: boolean
}

const FAULTS: Readonly<Record<string, Fault>> = {
  loss: { loss: 0.25 },
  'a crash and a restart': {
    begin: (cluster) => {
      cluster.crash('n2')
      cluster.after(500, () => serve(cluster.start('n2'), heardBy(cluster)))
    },
    restarts: true,
  },
  'a partition': { begin: (cluster) => cluster.partition(['n2'], { healMs: 3000 }) },
  'a long partition': { begin: (cluster) => cluster.partition(['n2'], { healMs: 40_000 }) },
  'a frozen process': { begin: (cluster) => cluster.freeze('n2', 3000) },
}

/** What the members of a cluster heard, as `n2 < 17`. */
const heard = new WeakMap<SimCluster, string[]>()
function heardBy(cluster: SimCluster): string[] {
  const list = heard.get(cluster) ?? []
  heard.set(cluster, list)
  return list
}

/** Listens for everything on a node. */
function serve(node: Node, heard: string[]): void {
  const note = ({ text }: Message) => void heard.push(`${node.name} < ${text}`)
  node.channel('x').on(note)
  void node.topic('x').subscribe(note)
  node.on('user', ({ payload }) => void heard.push(`${node.name} < ${payload[0]}`))
  node.onRequest('double', ({ text }) => Number(text) * 2)
}

async function start({ loss = 0 }: Fault): Promise<SimCluster> {
  const cluster = await simCluster({ nodes: 5, loss, options: { logger: false } })
  for (const node of cluster.nodes) serve(node, heardBy(cluster))
  return cluster
}

const COUNT = 60

/** Makes one call each 50 ms, with the fault in the middle. Resolves with the outcome of each. */
async function throughout<T>(
  cluster: SimCluster,
  fault: Fault,
  call: (i: number) => PromiseLike<T>,
): Promise<PromiseSettledResult<T>[]> {
  const calls: Promise<PromiseSettledResult<T>[]>[] = []
  for (let i = 0; i < COUNT; i++) {
    cluster.after(i * 50, () => void calls.push(Promise.allSettled([call(i)])))
  }
  cluster.after(1010, () => fault.begin?.(cluster))
  await cluster.run(COUNT * 50)
  const outcomes = await cluster.complete(Promise.all(calls))
  await cluster.until(() => cluster.names.length === 5 && cluster.viewsAgree())
  await cluster.run(15_000)
  return outcomes.flat()
}

/** The numbers that a member heard. */
function numbersOf(cluster: SimCluster, name: string): number[] {
  const own = heardBy(cluster).filter((line) => line.startsWith(`${name} < `))
  return own.map((line) => Number(line.slice(name.length + 3)))
}

function expectOnceAndInOrder(numbers: readonly number[]): void {
  expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b))
}

describe.each(Object.entries(FAULTS))('messages under %s', (_, fault) => {
  test('a channel keeps the order, and brings all that it says it did', async () => {
    await using cluster = await start(fault)
    const channel = cluster.node('n1').channel('x')
    const outcomes = await throughout(cluster, fault, (i) => channel.send('n2', i))
    const numbers = numbersOf(cluster, 'n2')
    expectOnceAndInOrder(numbers)
    const taken = outcomes.flatMap(({ status }, i) => (status === 'fulfilled' ? [i] : []))
    expect(numbers).toEqual(expect.arrayContaining(taken))
    await cluster.complete(channel.send('n2', 1000))
    expect(numbersOf(cluster, 'n2').at(-1)).toBe(1000)
  })

  test('a topic does so for each subscriber, and a bad one harms no other', async () => {
    await using cluster = await start(fault)
    const topic = cluster.node('n1').topic('x')
    const outcomes = await throughout(cluster, fault, (i) => topic.publish(i))
    for (const name of cluster.names) {
      const numbers = numbersOf(cluster, name)
      if (name !== 'n2') expect(numbers).toHaveLength(COUNT)
      expectOnceAndInOrder(numbers)
      const taken = outcomes.flatMap((outcome, i) =>
        outcome.status === 'fulfilled' && outcome.value.taken.includes(name) ? [i] : [],
      )
      expect(numbers).toEqual(expect.arrayContaining(taken))
    }
    const { taken } = await cluster.complete(topic.publish(1000))
    expect([...taken].sort()).toEqual(cluster.names)
  })

  test('a request has its own answer or an error', async () => {
    await using cluster = await start(fault)
    const asker = cluster.node('n1')
    const outcomes = await throughout(cluster, fault, (i) => asker.request('n2', 'double', i))
    outcomes.forEach((outcome, i) => {
      if (outcome.status === 'fulfilled') expect(Number(outcome.value.text)).toBe(i * 2)
      else expect(outcome.reason.code).toMatch(/^HEARSAY_(NOT_TAKEN|TIMEOUT)$/)
    })
    expect((await cluster.complete(asker.request('n2', 'double', 21))).text).toBe('42')
  })

  test('a query names every member that it asked once', async () => {
    await using cluster = await start(fault)
    const asker = cluster.node('n1')
    const outcomes = await throughout(cluster, fault, () => asker.query('double', 1))
    for (const outcome of outcomes) {
      if (outcome.status === 'rejected') throw outcome.reason
      const { answers, failed, missing } = outcome.value
      const names = [
        ...answers.map(({ from }) => from),
        ...failed.map(({ name }) => name),
        ...missing,
      ]
      expect(names).toHaveLength(new Set(names).size)
      expect(names).toEqual(expect.arrayContaining(['n1', 'n3', 'n4', 'n5']))
    }
    const { answers } = await cluster.complete(Promise.resolve(asker.query('double', 1)))
    expect(answers).toHaveLength(5)
  })
})

describe.each(Object.entries(FAULTS))('a cluster under %s', (_, fault) => {
  test('brings a large event to each process once, or tells it that it missed some', async () => {
    await using cluster = await start(fault)
    let gaps = 0
    cluster.node('n2').on('gap', () => void gaps++)
    const author = cluster.node('n1')
    await throughout(cluster, fault, (i) => author.broadcast('x', new Uint8Array(2000).fill(i)))
    for (const name of cluster.names) {
      const numbers = numbersOf(cluster, name)
      const isOther = name === 'n2' && fault.restarts === true
      if (!isOther) expect(numbers).toHaveLength(new Set(numbers).size)
      if (name !== 'n2' || (gaps === 0 && !isOther)) expect(numbers).toHaveLength(COUNT)
    }
  })

  test('agrees on owners again, and runs a job with a majority once at most', async () => {
    await using cluster = await start(fault)
    const ran: number[] = []
    await throughout(cluster, fault, (i) => {
      const run = () => void ran.push(i)
      const asking = cluster.nodes.map((node) =>
        node.once(`job ${i}`, run, { ttlMs: 3_600_000, quorum: 'majority' }),
      )
      return Promise.allSettled(asking)
    })
    expect(ran).toHaveLength(new Set(ran).size)
    expect(ran.length).toBeGreaterThan(COUNT - 3)
    const keys = ran.map((i) => `key ${i}`)
    const owners = cluster.nodes.map((node) => keys.map((key) => node.owner(key)))
    expect(new Set(owners.map(String)).size).toBe(1)
    expect(new Set(owners[0]).size).toBe(5)
  })
})
