// Tests log lines about members: one for each change, with a limit per second and a count of the
// omitted ones.

import { expect, test } from 'vitest'
import type { Notice } from '../../../src/core/index.ts'
import { MEMBER_LINES_MAX } from '../../../src/host/members/member-log.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { row } from '../fake-machine.ts'
import { heard, joined, loggerOf, start, telling, there } from '../fake-node.ts'

const FLOOD = Array.from({ length: 2_000 }, (_, i) => joined(`ghost-${i}`))
const LEFT_OUT =
  'too many changes of members to log each one; the counts are those of the omitted lines'

const conflict = (name: string): Notice => ({
  kind: 'conflict',
  name,
  holder: there,
  other: there,
})

const failed = (name: string): Notice => ({
  kind: 'member',
  change: 'failed',
  member: row(name, { status: 'dead' }),
  rejoin: false,
  evidence: [],
})

/** A node whose log keeps the fields too. */
function startLogged(notices: readonly Notice[]) {
  const log: { level: string; fields: object; message: string }[] = []
  const logger = loggerOf((level) => (fields, message) => void log.push({ level, fields, message }))
  return { ...start(telling(notices), { logger }), log }
}

test('a few changes of members have one line each', () => {
  const { clock, lines, poke } = start(telling([joined('b'), failed('b'), heard('x')]))
  poke()
  clock.run(10_000)
  expect(lines).toHaveLength(2)
  expect(lines[0]).toBe('info member-join')
  expect(lines[1]).toMatch(/^warn b is FAILED/)
})

test("the line about the node's own join says so", async () => {
  const log: object[] = []
  const logger = loggerOf(() => (fields, message) => void log.push({ ...fields, message }))
  const options = (name: string) => (name === 'n1' ? { logger } : {})
  const cluster = await simCluster({ nodes: 2, options })
  const join = { message: 'member-join', address: expect.any(String) }
  expect(log).toContainEqual({ ...join, member: 'n1', self: true })
  expect(log).toContainEqual({ ...join, member: 'n2' })
  await cluster.close()
})

test('many changes have a few lines per second, and one with the number of the others by kind', () => {
  const { clock, log, poke } = startLogged([...FLOOD, failed('ghost-0'), failed('ghost-1')])
  poke()
  expect(log).toHaveLength(MEMBER_LINES_MAX)
  clock.run(999)
  expect(log).toHaveLength(MEMBER_LINES_MAX)
  clock.run(10_000)
  expect(log.slice(MEMBER_LINES_MAX)).toEqual([
    {
      level: 'warn',
      message: LEFT_OUT,
      fields: { member: 'ghost-1', 'member-join': 1_980, 'member-failed': 2 },
    },
  ])
})

test('after many changes each one has its own line again', () => {
  const { clock, log, poke } = startLogged([...FLOOD])
  poke()
  clock.run(1_000)
  poke()
  clock.run(1_000)
  expect(log).toHaveLength(2 * (MEMBER_LINES_MAX + 1))
})

test('continuous changes stay within the limit of lines per second', () => {
  const { clock, log, poke } = startLogged(FLOOD.slice(0, 7))
  for (let i = 0; i < 1_000; i++) {
    poke()
    clock.run(10)
  }
  clock.run(2_000)
  expect(log.length).toBeLessThanOrEqual(10 * (MEMBER_LINES_MAX + 1))
  const told = log.reduce((sum, { fields, message }) => {
    return sum + (message === LEFT_OUT ? Number(Reflect.get(fields, 'member-join')) : 1)
  }, 0)
  expect(told).toBe(7_000)
})

test('a closing node logs the number of omitted lines once', async () => {
  const { node, clock, log, poke } = startLogged(FLOOD)
  poke()
  await node.close()
  clock.run(10_000)
  expect(log.filter(({ message }) => message === LEFT_OUT)).toHaveLength(1)
})

test('two nodes with the same name give one line, an error if it is the name of this node', () => {
  const { clock, lines, poke } = start(telling([conflict('b'), conflict('a')]))
  poke()
  clock.run(10_000)
  expect(lines).toEqual([
    'warn two nodes use the same name, and the first keeps it; give one of them another name',
    'error another node uses the name of this node; give one of them another name',
  ])
})

test('the number of lines about name conflicts is limited as well', () => {
  const notices = Array.from({ length: 500 }, (_, i) => conflict(`b${i}`))
  const { clock, log, poke } = startLogged(notices)
  poke()
  clock.run(10_000)
  expect(log).toHaveLength(MEMBER_LINES_MAX + 1)
  expect(log.at(-1)?.fields).toMatchObject({ conflict: 480 })
})
