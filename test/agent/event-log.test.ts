// Tests the log behind the event streams: resuming, gaps and limits.

import { describe, expect, test } from 'vitest'
import { EventLog, type LoggedItem } from '../../src/agent/http/event-log.ts'
import { eventStream, type StreamOptions } from '../../src/agent/http/event-stream.ts'

const at = '2026-01-02T03:04:05.678Z'
const item = (n: number) => ({ apiVersion: 'hearsay/v1' as const, kind: 'user', at, n })

function filled(count: number): EventLog {
  const log = new EventLog('a', () => 0)
  for (let n = 1; n <= count; n++) log.add(item(n))
  return log
}

test('a new reader receives new events, not past ones', () => {
  const log = filled(3)
  const cursor = log.cursor(undefined)
  expect(cursor.take()).toEqual([])
  log.add(item(4))
  expect(cursor.take().map((one) => JSON.parse(one.json).n)).toEqual([4])
})

test('a reader that resumes receives exactly the events that it missed', () => {
  const log = filled(1)
  const before = log.cursor(undefined)
  for (let n = 2; n <= 6; n++) log.add(item(n))
  const [, third] = before.take(2)
  const again = log.cursor(third?.id)
  expect(again.take().map((one) => JSON.parse(one.json).n)).toEqual([4, 5, 6])
})

test('a reader that is too far behind receives the number of missed events', () => {
  const log = filled(0)
  const slow = log.cursor(undefined)
  for (let n = 1; n <= 1500; n++) log.add(item(n))
  const [gap, next] = slow.take()
  expect(JSON.parse(gap?.json ?? '')).toMatchObject({ kind: 'gap', seenBy: 'a', missed: 500 })
  expect(JSON.parse(next?.json ?? '').n).toBe(501)
})

test('the log is limited by bytes as well as by number of events', () => {
  const log = new EventLog('a', () => 0)
  const slow = log.cursor(undefined)
  for (let n = 1; n <= 100; n++) log.add({ ...item(n), text: 'x'.repeat(50_000) })
  expect(JSON.parse(slow.take(1)[0]?.json ?? '')).toMatchObject({ kind: 'gap', missed: 80 })
})

test('an id of another process run gives a gap', () => {
  const id = filled(5).cursor('').take()[0]?.id ?? 'ffffffff-3'
  const [gap] = filled(2).cursor(id).take()
  expect(gap?.kind).toBe('gap')
})

test.each(['', 'nonsense', '1-1-1', '-', `${'9'.repeat(400)}-1`])(
  'the invalid id %j is ignored',
  (id) => {
    expect(() => filled(2).cursor(id).take()).not.toThrow()
  },
)

test('an idle stream sends comments, and ends with the log', async () => {
  const log = filled(0)
  const ended: string[] = []
  const stream = eventStream({
    log,
    lastId: undefined,
    heartbeatMs: 1,
    unreadMs: 10_000,
    signal: new AbortController().signal,
    onEnd: () => ended.push('end'),
  })
  const reader = (stream as ReadableStream).pipeThrough(new TextDecoderStream()).getReader()
  expect((await reader.read()).value).toMatch(/^retry: 2000\nid: \w+-0\n\n$/)
  const beat = expect.stringMatching(/^: still here\nid: \w+-0\n\n$/)
  expect((await reader.read()).value).toEqual(beat)
  log.close()
  // A heartbeat or two may be on its way.
  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    expect(read.value).toEqual(beat)
  }
  expect(ended).toEqual(['end'])
})

describe('a reader that loses its connection', () => {
  /** Reads the stream up to the first chunk that contains `until`; returns the text and the last id. */
  async function read(log: EventLog, until: string, options: Partial<StreamOptions> = {}) {
    const stream = eventStream({
      log,
      lastId: undefined,
      heartbeatMs: 1,
      unreadMs: 10_000,
      signal: new AbortController().signal,
      onEnd: () => undefined,
      ...options,
    })
    const reader = (stream as ReadableStream).pipeThrough(new TextDecoderStream()).getReader()
    let said = ''
    while (!said.includes(until)) said += (await reader.read()).value
    await reader.cancel()
    return { said, lastId: [...said.matchAll(/^id: (.*)$/gm)].at(-1)?.[1] }
  }

  test('before the first event misses no event', async () => {
    const log = filled(3)
    const { lastId } = await read(log, 'retry')
    log.add(item(4))
    const { said } = await read(log, '"n":4', { lastId })
    expect(said).not.toContain('"n":3')
    expect(said).not.toContain('gap')
  })

  test('after many events of other kinds receives no gap', async () => {
    const log = filled(1)
    const isWanted = () => false
    const { lastId: before } = await read(log, 'retry', { isWanted })
    for (let n = 2; n <= 900; n++) log.add(item(n))
    const { lastId } = await read(log, 'still here', { isWanted, lastId: before })
    for (let n = 901; n <= 1500; n++) log.add(item(n))
    expect((await read(log, '"n":901', { lastId })).said).not.toContain('gap')
  })

  test('in the middle of the initial keys receives a gap', async () => {
    const log = filled(2)
    const one = { id: undefined, kind: 'set', json: '{"n":0}', subject: undefined }
    const first = Array(5000).fill(one).values() as IterableIterator<LoggedItem, undefined>
    const { lastId } = await read(log, '"n":0', { first })
    expect(log.holdsAllSince(lastId ?? '')).toBe(false)
    expect((await read(log, 'gap', { lastId })).said).toContain('missed')
  })
})

describe('a stream frees its place', () => {
  const ended = async (unreadMs: number, signal: AbortSignal) =>
    await new Promise<string>((resolve) => {
      const onEnd = () => resolve('ended')
      const log = filled(0)
      eventStream({
        log,
        lastId: undefined,
        heartbeatMs: 1000,
        unreadMs,
        signal,
        onEnd,
      })
    })

  test('if it is never read', async () => {
    expect(await ended(1, new AbortController().signal)).toBe('ended')
  })

  test('if the client disconnects before the first read', async () => {
    const asker = new AbortController()
    const end = ended(60_000, asker.signal)
    asker.abort()
    expect(await end).toBe('ended')
  })
})
