// What the first test of an application meets: ready nodes, the options of createNode, and a hint.

import { afterEach, describe, expect, test, vi } from 'vitest'
import { healthOf } from '../../src/agent/health.ts'
import type { Node } from '../../src/index.ts'
import { simCluster } from '../../src/testing/index.ts'
import { realTurn } from '../../src/testing/sim-cluster/real-turn.ts'

async function realTurns(): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await realTurn()
}

describe('the nodes of a new cluster', () => {
  test.each([1, 2, 3, 20])('are ready without complete(): %i', async (nodes) => {
    await using cluster = await simCluster({ nodes })
    for (const node of cluster.nodes) {
      expect((await healthOf(node)).reason).toBe('ok')
      expect((await node.ready()).size).toBe(nodes)
      expect((await node.state.ready({ required: true })).settled).toBe(true)
    }
  })

  test('have caught up when state.ready resolves', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    await cluster.node('n1').state.map('flags').set('sale', true)
    await cluster.node('n2').state.ready({ required: true })
    expect(cluster.node('n2').state.map('flags').get('sale')).toBe(true)
  })

  test('become ready although the test runs the clock in between', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const ready = cluster.node('n2').state.ready({ required: true })
    await realTurn()
    await realTurn()
    await cluster.run(0)
    expect((await ready).settled).toBe(true)
  })

  test('let no time pass for a later node, more members or a key', async () => {
    await using cluster = await simCluster({ nodes: 2 })
    const { nowMs } = cluster
    const calls = Promise.allSettled([
      cluster.start('n3').ready(),
      cluster.node('n1').ready({ atLeast: 3 }),
      cluster.node('n1').state.ready({ keys: ['flags/sale'] }),
    ])
    await realTurns()
    expect(cluster.nowMs).toBe(nowMs)
    await cluster.complete(calls)
  })
})

describe('a call that waits for virtual time', () => {
  afterEach(() => {
    vi.useRealTimers()
    vi.restoreAllMocks()
  })

  function watchHints() {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
    const written = vi.spyOn(process.stderr, 'write').mockImplementation(() => true)
    return async () => {
      await realTurns()
      vi.advanceTimersByTime(1500)
      return written.mock.calls.map(([text]) => String(text))
    }
  }

  test('gives one hint that names the call and complete()', async () => {
    const hints = watchHints()
    await using cluster = await simCluster({ nodes: 3 })
    const sync = () => cluster.node('n1').state.sync()
    const first = sync()
    expect(await hints()).toEqual([expect.stringContaining('complete(node.state.sync(…))')])
    const second = sync()
    expect(await hints()).toHaveLength(1)
    await cluster.complete(Promise.all([first, second]))
  })

  test.each<[string, (node: Node) => Promise<unknown>]>([
    ['node.lock', (node) => node.lock('k', () => {}, { quorum: 2 })],
    ['node.leave', (node) => node.leave()],
    ['node.channel(…).send', (node) => node.channel('c').send('n2', 'x')],
    ['node.topic(…).publish', (node) => node.topic('t').publish('x')],
    ['node.keys.list', (node) => node.keys.list()],
  ])('is also found in %s', async (name, call) => {
    const hints = watchHints()
    await using cluster = await simCluster({
      nodes: 2,
      options: { keyring: [new Uint8Array(16).fill(1)] },
    })
    await cluster.complete(
      cluster
        .node('n2')
        .topic('t')
        .subscribe(() => {}),
    )
    await cluster.run(1000)
    const waiting = Promise.allSettled([call(cluster.node('n1'))])
    expect(await hints()).toEqual([expect.stringContaining(`${name}() waits`)])
    await cluster.complete(waiting)
  })

  test('is a write only if the test awaits it, and then time passes by itself', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const startMs = cluster.nowMs
    const write = cluster.node('n1').state.map('tenants').set('acme', 1, { acks: 'all' })
    await realTurns()
    expect(cluster.nowMs).toBe(startMs)
    expect(await write).toEqual({ acked: 3, needed: 3 })
  })

  test('stays an unhandled rejection if the test ignores its failure', async () => {
    await using cluster = await simCluster({ nodes: 2 })
    const listeners = process.listeners('unhandledRejection')
    const unhandled = vi.fn()
    process.removeAllListeners('unhandledRejection').on('unhandledRejection', unhandled)
    try {
      void cluster.node('n1').request('n2', 'ignored')
      cluster
        .node('n1')
        .request('n2', 'caught')
        .catch(() => {})
      await realTurns()
      await cluster.run(1000)
    } finally {
      process.off('unhandledRejection', unhandled)
      for (const listener of listeners) process.on('unhandledRejection', listener)
    }
    expect(unhandled).toHaveBeenCalledOnce()
  })

  test('gives none if it is completed, or needs no time', async () => {
    const hints = watchHints()
    await using cluster = await simCluster({ nodes: 3 })
    const node = cluster.node('n1')
    await cluster.complete(node.lock('k', () => {}))
    await node.state.map('tenants').set('acme', 1)
    await node.topic('t', { receipts: false }).publish('x')
    expect(await hints()).toEqual([])
  })
})

describe('the options', () => {
  const key = Buffer.alloc(32, 7).toString('base64')

  test('have the form that createNode takes', async () => {
    const stop = new AbortController()
    const options = {
      keyring: [key],
      allow: ['10.0.0.0/8'],
      aloneAfterMs: 5000,
      signal: stop.signal,
    }
    await using cluster = await simCluster({ nodes: 2, options })
    const node = cluster.node('n1')
    expect(node.config()).toMatchObject({ encrypted: true })
    await cluster.complete(node.keys.install(Buffer.alloc(16, 9).toString('base64')))
    stop.abort()
    await node.closed
  })

  test('allow keeps other networks out', async () => {
    await using cluster = await simCluster({ nodes: 1, options: { allow: ['10.0.0.1'] } })
    cluster.start('n2', {})
    await cluster.run(10_000)
    expect(cluster.node('n1').members()).toHaveLength(1)
  })

  test('aloneAfterMs makes a node ready that reaches nobody', async () => {
    await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
    const node = cluster.start('n2', { aloneAfterMs: 5000, logger: false })
    cluster.partition(['n2'])
    expect(await cluster.complete(node.ready())).toMatchObject({ alone: true })
  })

  test('name each problem, and the options that need a socket or a disk', async () => {
    const options = {
      keyring: ['c2hvcnQ='],
      allow: ['10.0.0.0/40'],
      join: 'dns:shop',
      state: { dataDir: 'data' } as object,
    }
    await expect(simCluster({ nodes: 1, options })).rejects.toMatchObject({
      problems: [
        'state.dataDir: a virtual node has no disk; pass state: { store: virtualStore() }',
        'join: virtual nodes join each other by themselves; leave it out',
        'keyring[0]: a key has 16, 24 or 32 bytes, not 5',
        'allow: CIDR blocks expected, got "10.0.0.0/40"',
      ],
    })
  })
})
