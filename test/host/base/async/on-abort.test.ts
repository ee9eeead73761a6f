// An application has one signal for all that it starts: Node.js must not take that for a leak.

import { getEventListeners } from 'node:events'
import { expect, test } from 'vitest'
import { Budget } from '../../../../src/host/base/budget.ts'
import { EventStream } from '../../../../src/host/messaging/events/event-stream.ts'

test('a thousand readers and one signal make one listener, and all end with it', async () => {
  const stop = new AbortController()
  const ended: EventStream[] = []
  const [first, ...others] = Array.from({ length: 1000 }, () => {
    const onEnd = (stream: EventStream) => void ended.push(stream)
    return new EventStream({
      budget: new Budget(),
      signal: stop.signal,
      onEnd,
      onDrop: () => undefined,
    })
  })
  expect(getEventListeners(stop.signal, 'abort')).toHaveLength(1)
  await first?.return()
  expect(ended).toEqual([first])
  stop.abort()
  expect(ended).toEqual([first, ...others])
})

test('a reader that comes after the signal has ended at once', () => {
  const ended: EventStream[] = []
  const onEnd = (stream: EventStream) => void ended.push(stream)
  const stream = new EventStream({
    budget: new Budget(),
    signal: AbortSignal.abort(),
    onEnd,
    onDrop: () => undefined,
  })
  expect(ended).toEqual([stream])
})
