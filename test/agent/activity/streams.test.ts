// Readers of topics share one log, and each holds only a small piece of it.

import { expect, test } from 'vitest'
import type { AgentSide } from '../../../src/agent/http/agent-side.ts'
import { EventLog } from '../../../src/agent/http/event-log.ts'
import { eventStream } from '../../../src/agent/http/event-stream.ts'
import { streamSources } from '../../../src/agent/http/streams.ts'
import { simCluster } from '../../../src/testing/index.ts'

test('a large message is kept once, and reaches the readers of its topic in pieces', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const node = cluster.node('n1')
  const agent = { node, nowMs: () => 0, events: new EventLog('a', () => 0) } as AgentSide
  const { signal } = new AbortController()
  const sources = ['a', 'a', 'b'].map((topic) =>
    streamSources.subscribe(agent, { topic }, undefined),
  )
  const rules = { heartbeatMs: 60_000, unreadMs: 60_000, signal, onEnd() {} }
  const streams = sources.map((source) => eventStream({ ...source, ...rules }))
  await cluster.complete(Promise.all(sources.map(({ start }) => start?.(signal))))
  const text = 'x😀'.repeat(50_000)
  await cluster.complete(node.topic('a').publish(text))
  expect(sources[2]?.log.read(1, 10).items).toHaveLength(1)
  agent.events.close()
  const hasText: boolean[] = []
  for (const stream of streams) {
    const chunks: Uint8Array[] = []
    for await (const chunk of stream) chunks.push(chunk)
    expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(131_072)
    hasText.push(Buffer.concat(chunks).includes(text))
  }
  expect(hasText).toEqual([true, true, false])
})

test('a reader that connects again gets a gap, and only the messages after it', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const node = cluster.node('n1')
  const agent = { node, nowMs: () => 0, events: new EventLog('a', () => 0) } as AgentSide
  const { signal } = new AbortController()
  const connect = async (lastId?: string) => {
    const source = streamSources.subscribe(agent, { topic: 'a' }, lastId)
    const body = eventStream({
      ...source,
      heartbeatMs: 60_000,
      unreadMs: 60_000,
      signal,
      onEnd() {},
    })
    await cluster.complete(Promise.resolve(source.start?.(signal)))
    return { body, id: source.log.cursor(undefined).id }
  }
  const first = await connect()
  await cluster.complete(node.topic('a').publish('old'))
  const again = await connect(first.id)
  await cluster.complete(node.topic('a').publish('new'))
  agent.events.close()
  const seenBy = async ({ body }: typeof first) =>
    (await new Response(body).text()).match(/(?<=event: )gap|(?<="text":")\w+/g)
  expect(await seenBy(first)).toEqual(['old', 'new'])
  expect(await seenBy(again)).toEqual(['gap', 'new'])
})
