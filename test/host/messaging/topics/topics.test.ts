// Topics in virtual time: messages reach the members that subscribe, and no others.

import { describe, expect, test } from 'vitest'
import type { Message } from '../../../../src/host/index.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const said = ({ from, text }: Message) => `${from}: ${text}`

/** Subscribes a member to `tea`, and returns what it hears. */
async function listen(cluster: SimCluster, name: string): Promise<string[]> {
  const heard: string[] = []
  const topic = cluster.node(name).topic('tea')
  await cluster.complete(topic.subscribe((message) => heard.push(said(message))))
  return heard
}

describe('a topic', () => {
  test('reaches its subscribers and no other member', async () => {
    await using cluster = await simCluster({ nodes: 4 })
    const heard: string[] = []
    const listen = (name: string) => (message: Message) => heard.push(`${name} < ${said(message)}`)
    await cluster.complete(cluster.node('n1').topic('tea').subscribe(listen('n1')))
    await cluster.complete(cluster.node('n2').topic('tea').subscribe(listen('n2')))
    const publishing = cluster.node('n1').topic('tea').publish('green')
    expect(await cluster.complete(publishing)).toEqual({ taken: ['n1', 'n2'], failed: [] })
    expect(heard.sort()).toEqual(['n1 < n1: green', 'n2 < n1: green'])
  })

  test('reaches a member from the moment that its subscription resolves, and until it ends', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const topic = cluster.node('n1').topic('tea')
    const publish = async (text: string) => (await cluster.complete(topic.publish(text))).taken
    expect(await publish('too early')).toEqual([])
    const heard: string[] = []
    const subscribing = cluster
      .node('n3')
      .topic('tea')
      .subscribe(({ text }) => heard.push(text))
    const stop = await cluster.complete(subscribing)
    expect(await publish('now')).toEqual(['n3'])
    stop()
    expect(await publish('too late')).toEqual([])
    expect(heard).toEqual(['now'])
  })

  test('waits no longer than asked for a subscriber that does not send its list', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const heard = await listen(cluster, 'n3')
    await listen(cluster, 'n2')
    await cluster.run(500)
    cluster.freeze('n2', 3000)
    const startMs = cluster.nowMs
    const publishing = cluster.node('n1').topic('tea').publish('green', { timeoutMs: 200 })
    const { taken, failed } = await cluster.complete(publishing)
    expect(cluster.nowMs - startMs).toBeLessThan(250)
    expect([taken, heard]).toEqual([['n3'], ['n1: green']])
    expect(failed).toMatchObject([{ name: 'n2', error: { code: 'HEARSAY_TIMEOUT' } }])
  })

  test('keeps the order of a publisher from the first message on', async () => {
    await using cluster = await simCluster({ nodes: 2, loss: 0.1 })
    const numbers: number[] = []
    await cluster.complete(
      cluster
        .node('n2')
        .topic('count')
        .subscribe(({ text }) => numbers.push(Number(text))),
    )
    const topic = cluster.node('n1').topic('count')
    const sent = Array.from({ length: 200 }, (_, i) => i)
    await cluster.complete(Promise.all(sent.map((i) => topic.publish(i))))
    expect(numbers).toEqual(sent)
  })
})

describe('the subscribers of a topic', () => {
  const subscribers = (cluster: SimCluster, name = 'n1') =>
    cluster.complete(cluster.node(name).topic('tea').subscribers())

  test('have their names on every member, in any order of subscriptions', async () => {
    await using cluster = await simCluster({ nodes: 4 })
    expect(await subscribers(cluster)).toEqual([])
    await listen(cluster, 'n3')
    await listen(cluster, 'n1')
    for (const name of cluster.names) expect(await subscribers(cluster, name)).toEqual(['n1', 'n3'])
  })

  test('do not include a member that has ended its subscription, or has crashed', async () => {
    await using cluster = await simCluster({ nodes: 4 })
    const topic = cluster.node('n2').topic('tea')
    const stop = await cluster.complete(topic.subscribe(() => {}))
    await listen(cluster, 'n3')
    expect(await subscribers(cluster)).toEqual(['n2', 'n3'])
    stop()
    await cluster.run(100)
    expect(await subscribers(cluster)).toEqual(['n3'])
    cluster.crash('n3')
    await cluster.complete(cluster.node('n1').topic('tea').publish('anyone?'))
    expect(await subscribers(cluster)).toEqual([])
  })

  test('leave out a member that does not answer in time', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    await listen(cluster, 'n3')
    cluster.freeze('n2', 3000)
    const startMs = cluster.nowMs
    const topic = cluster.node('n1').topic('tea')
    expect(await cluster.complete(topic.subscribers({ timeoutMs: 200 }))).toEqual(['n3'])
    expect(cluster.nowMs - startMs).toBeLessThan(250)
  })

  test('are known again after a connection was lost while one of them subscribed', async () => {
    // So that the members give up the connection long before each other.
    const options = { tcpTimeoutMs: 300, suspicionMult: 64 }
    await using cluster = await simCluster({ nodes: 5, options })
    expect(await subscribers(cluster)).toEqual([])
    cluster.partition(['n2'], { healMs: 40_000 })
    const heard = await listen(cluster, 'n2')
    await cluster.run(45_000)
    await cluster.complete(cluster.node('n1').topic('tea').publish('green'))
    expect(heard).toEqual(['n1: green'])
  })
})
