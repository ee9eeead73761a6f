// Tests the default log of a node: warnings and errors on standard error, with limits.

import { afterEach, describe, expect, test, vi } from 'vitest'
import {
  LINES_MAX,
  LINES_OF_ONE_MAX,
  WINDOW_MS,
} from '../../../../src/host/reports/log/line-limit.ts'
import { LimitedLog, standardErrorLogger } from '../../../../src/host/reports/log/standard-error.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

function rig() {
  const clock = new ManualClock()
  const lines: string[] = []
  const exits = new Set<() => void>()
  const log = new LimitedLog(clock, {
    write: (text) => void lines.push(text),
    onExit(run) {
      exits.add(run)
      return () => void exits.delete(run)
    },
  })
  const exit = () => {
    for (const run of [...exits]) run()
  }
  return { clock, lines, exit, exits, logger: log.loggerOf(() => 'a'), log }
}

describe('the default log', () => {
  test('has only warnings and errors', () => {
    const { lines, logger } = rig()
    for (const level of ['trace', 'debug', 'info', 'warn', 'error'] as const) logger[level]({}, 'x')
    expect(lines).toEqual(['hearsay a: warn: x\n', 'hearsay a: error: x\n'])
  })

  test('repeats a line at most once a minute, whatever port and count it has', () => {
    const { clock, lines, logger } = rig()
    logger.warn({ from: '10.0.0.5:50001' }, 'x')
    logger.warn({ from: '10.0.0.5:50002', heldBack: 4 }, 'x')
    logger.warn({ from: '10.0.0.6:50001' }, 'x')
    expect(lines).toHaveLength(2)
    clock.run(WINDOW_MS)
    lines.length = 0
    logger.warn({ from: 'b' }, 'x')
    expect(lines).toEqual(['hearsay a: warn: x (from: b)\n'])
  })

  test('has the error of each job, even if many fail at the same place', () => {
    const { lines, logger } = rig()
    const err = new Error('the database is down')
    for (let job = 0; job < 8; job++) logger.error({ job: `report ${job}`, err }, 'x')
    expect(lines).toHaveLength(8)
  })

  test('is limited for each message and for all nodes of a process together', () => {
    const { lines, log } = rig()
    const other = log.loggerOf(() => 'b')
    for (let i = 0; i < 100; i++) other.warn({ i }, 'one')
    expect(lines).toHaveLength(LINES_OF_ONE_MAX)
    for (let i = 0; i < 100; i++) log.loggerOf(() => `n${i}`).warn({}, `message ${i}`)
    expect(lines).toHaveLength(LINES_MAX)
  })

  test('shows every listener that throws, even if one of them throws continuously', () => {
    const { lines, logger } = rig()
    const one = () => new Error(`a ${Math.cos(lines.length)}`)
    for (let i = 0; i < 100; i++) logger.error({ err: one() }, 'a listener failed')
    logger.error({ err: new Error('the other') }, 'a listener failed')
    expect(lines.at(-1)).toContain('Error: the other')
  })

  test('reports the number of omitted lines after a second, then once a minute', () => {
    const { clock, lines, logger } = rig()
    const flood = () => {
      lines.length = 0
      for (let i = 0; i < 100; i++) logger.warn({}, 'x')
      for (let i = 0; i < 5; i++) logger.error({}, 'y')
    }
    flood()
    clock.run(1_000)
    expect(lines.at(-1)).toMatch(/^hearsay: warn: 103 more lines were omitted: 99 × "x", 4 × "y";/)
    flood()
    clock.run(WINDOW_MS - 1)
    expect(lines).toEqual([])
    clock.run(1)
    expect(lines.at(-1)).toContain('105 more lines')
    lines.length = 0
    clock.run(10 * WINDOW_MS)
    expect(lines).toEqual([])
  })

  test('reports it before the process exits, too', () => {
    const { lines, logger, exit, exits } = rig()
    for (let i = 0; i < 3; i++) logger.warn({}, 'x')
    exit()
    expect(lines.at(-1)).toContain('2 more lines')
    expect(exits.size).toBe(0)
  })
})

describe('standard error', () => {
  afterEach(() => void vi.restoreAllMocks())

  test('that is closed does not stop the process: its error event has a listener', async () => {
    const { stderr } = process
    const before = stderr.listenerCount('error')
    vi.spyOn(stderr, 'write').mockImplementation((_text, ended) => {
      const error = new Error('write EPIPE')
      if (typeof ended === 'function') Reflect.apply(ended, undefined, [error])
      // Throws if there is no listener.
      return stderr.emit('error', error)
    })
    standardErrorLogger(() => 'a').warn({}, 'into a closed pipe')
    await new Promise((resolve) => setImmediate(resolve))
    expect(stderr.listenerCount('error')).toBe(before)
  })

  test('that throws, because a test has replaced it, has no effect', () => {
    vi.spyOn(process.stderr, 'write').mockImplementation(() => expect.fail('no output expected'))
    expect(() => standardErrorLogger(() => 'a').warn({}, 'into a trap')).not.toThrow()
  })
})
