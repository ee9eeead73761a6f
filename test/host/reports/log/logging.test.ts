// Tests the option `logger`: common loggers work, and others are rejected with the reason.

import { afterEach, describe, expect, test, vi } from 'vitest'
import type { LoggerOption } from '../../../../src/host/api/node-api.ts'
import { loggerOf, loggerProblem } from '../../../../src/host/reports/log/logging.ts'

const nameOf = () => 'a'
const stderr = () => vi.spyOn(process.stderr, 'write').mockReturnValue(true)
afterEach(() => void vi.restoreAllMocks())

test.each([true, null, 'warn', 5, console.log, {}, { warn: () => {} }, { level: 'debug' }])(
  'the option %j is rejected with a hint',
  (value) => {
    expect(loggerProblem(value)).toMatch(/^logger: the methods debug, info, warn, error, .*false/)
  },
)

test('the error for an incomplete logger names the missing methods', () => {
  expect(loggerProblem({ log: () => {}, warn: () => {}, error: () => {} })).toContain(
    'an object without debug, info;',
  )
})

describe('a logger', () => {
  const methods = () => ({ debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() })

  test('like pino receives fields and message, and does not need trace', () => {
    const logger = methods()
    expect(loggerProblem(logger)).toBeUndefined()
    loggerOf(logger, nameOf).warn({ from: 'b' }, 'x')
    loggerOf(logger, nameOf).trace({}, 'y')
    expect(logger.warn.mock.calls).toEqual([[{ from: 'b' }, 'x']])
  })

  test('that is a console receives whole lines, and no stack for a trace', () => {
    const logger = { ...methods(), trace: vi.fn(), table: vi.fn(), groupEnd: vi.fn() }
    expect(loggerProblem(console)).toBeUndefined()
    loggerOf(logger, nameOf).warn({ from: 'b' }, 'x')
    loggerOf(logger, nameOf).trace({}, 'y')
    expect(logger.warn.mock.calls).toEqual([['hearsay a: warn: x (from: b)']])
    expect(logger.debug.mock.calls).toEqual([['hearsay a: trace: y']])
    expect(logger.trace).not.toHaveBeenCalled()
  })

  test('like winston receives the message first, a supported level, and the stack as text', () => {
    const log = vi.fn()
    const levels = { error: 3, warning: 4, info: 6, debug: 7 }
    const winston = { ...methods(), log, levels, configure: () => {}, startTimer: () => {} }
    expect(loggerProblem(winston)).toBeUndefined()
    loggerOf(winston, nameOf).warn({ from: 'b' }, 'x')
    loggerOf(winston, nameOf).error({ err: new Error('mine') }, 'y')
    expect(log.mock.calls[0]).toEqual(['warning', 'x', { from: 'b' }])
    expect(log.mock.calls[1]).toMatchObject(['error', 'y', { stack: /^Error: mine\n/ }])
  })

  test('of Nest receives one text, with `log` for info, and no trace', () => {
    const { info: log, ...others } = methods()
    const nest = { log, verbose: log, ...others }
    expect(loggerProblem(nest)).toBeUndefined()
    loggerOf(nest, nameOf).info({ from: 'b' }, 'x')
    loggerOf(nest, nameOf).trace({}, 'y')
    expect(log.mock.calls).toEqual([['x (from: b)']])
  })

  test('that is false writes nothing', () => {
    const written = stderr()
    const logger = loggerOf(false, nameOf)
    logger.error({ err: new Error('x') }, 'y')
    expect(written).not.toHaveBeenCalled()
  })

  test('that throws or rejects has its line and error on standard error', async () => {
    const written = stderr()
    const fail = (message: string) => () => {
      throw new Error(message)
    }
    const logger: LoggerOption = {
      ...methods(),
      warn: fail('disk full'),
      error: async () => fail('socket closed')(),
    }
    loggerOf(logger, nameOf).warn({}, 'first line')
    loggerOf(logger, nameOf).error({}, 'second line')
    await new Promise((resolve) => setImmediate(resolve))
    const text = written.mock.calls.map(([line]) => String(line)).join('')
    expect(text).toContain('(line: warn: first line): Error: disk full')
    expect(text).toContain('(line: error: second line): Error: socket closed')
  })
})
