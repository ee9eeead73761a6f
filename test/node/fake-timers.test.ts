// Real nodes that outlive a test with fake timers.

import { mock } from 'node:test'
import { expect, onTestFinished, test, vi } from 'vitest'
import { create } from './fast-nodes.ts'

const FAKES = {
  vitest: { install: () => vi.useFakeTimers(), remove: () => vi.useRealTimers() },
  'node:test': { install: () => mock.timers.enable(), remove: () => mock.timers.reset() },
}

test.each(Object.entries(FAKES))(
  'after the fake timers of %s, time limits fire and leave() ends',
  async (_, { install, remove }) => {
    const first = await create({ name: 'first' })
    const second = await create({ name: 'second', join: first.address })
    onTestFinished(() => void remove())
    install()
    const abort = new AbortController()
    const limited = first.ready({ atLeast: 3, timeoutMs: 1, signal: abort.signal })
    abort.abort()
    await expect(limited).rejects.toThrow()
    await first.state.map('flags').set('sale', true)
    remove()
    await expect(first.ready({ atLeast: 3, timeoutMs: 20 })).rejects.toMatchObject({
      code: 'HEARSAY_TIMEOUT',
    })
    await first.broadcast('last')
    await first.leave()
    expect(second.state.map('flags').get('sale')).toBe(true)
  },
)
