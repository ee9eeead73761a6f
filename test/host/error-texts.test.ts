// Errors go to logs and terminals, so they repeat no password and no control character of a field's name.

import { inspect } from 'node:util'
import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { run } from '../../src/agent/run.ts'
import { withoutPasswords } from '../../src/core/base/passwords.ts'
import { createNode, type Node, type NodeOptions } from '../../src/index.ts'
import { simCluster } from '../../src/testing/index.ts'
import { FakeWorld } from '../agent/support/fake-world.ts'
import { partsOf, Terminal } from '../agent/support/terminal.ts'

const errorOf = (call: () => unknown) =>
  Promise.try(call).then(
    () => expect.unreachable(),
    (error: Error & { problems: readonly string[] }) => error,
  )

describe.each([
  'postgres://shop:hunter2@db/shop',
  'redis://:hunter2@cache:6379',
  'postgres://shop@tenant:a/b#c@hunter2@db/shop',
  `postgres://shop:hunter2${'x'.repeat(200)}@db/shop`,
  'postgres://db/shop?user=shop&password=hunter2',
  "host=db password='my hunter2' user=shop",
  'Server=db;Password=hunter2;',
  '{"host":"db","password":"my hunter2"}',
])('the password in %s', (text) => {
  test.each(['state', 'join', 'bind', 'name', 'logger', 'profile', 'allow', 'probeIntervalMs'])(
    'is not in the error about the option %s',
    async (name) => {
      const error = await errorOf(() => createNode({ [name]: text } as NodeOptions))
      expect(error).toMatchObject({ code: 'HEARSAY_CONFIG' })
      expect(inspect(error)).not.toContain('hunter2')
    },
  )

  test.each([[['members', '--timeout']], [['agent', '--probe-interval']], [[]]])(
    'is not in the error of hearsay %j',
    async (words) => {
      const terminal = new Terminal(new FakeWorld())
      expect(await run([...words, text], terminal.io, partsOf(new FakeWorld()))).toBe(2)
      expect(terminal.err).not.toContain('hunter2')
    },
  )
})

test.each([
  'lock user:ada@example.com',
  'http://10.0.0.1:7980/v1/kv/ada@example.com',
  'value.password: too short',
  'password authentication failed for user "shop"',
])('the text "%s" has no password, and stays', (text) => {
  expect(withoutPasswords(text)).toBe(text)
})

describe('the control characters of a field name', () => {
  const FIELD = 'a\n\u001b[2J\u009b\u202e'
  const circle: Record<string, unknown> = {}
  circle[FIELD] = circle
  const numbers = z.record(z.string(), z.number())
  const strict = z.strictObject({})
  const wrong = { [FIELD]: 'text' } as never

  test.each<[string, (node: Node) => unknown]>([
    ['a value that JSON changes', (node) => node.state.map('m').set('k', { [FIELD]: Number.NaN })],
    ['a circular value', (node) => node.state.map('m').set('k', circle as never)],
    ['a map with a schema', (node) => node.state.map('m', { schema: numbers }).set('k', wrong)],
    ['an unknown field', (node) => node.state.map('m', { schema: strict }).set('k', wrong)],
    ['a topic with a schema', (node) => node.topic('t', { schema: numbers }).publish(wrong)],
    ['a request', (node) => node.request('n1', 'r', wrong, { schema: strict })],
  ])('are escaped in the error about %s', async (_, call) => {
    await using cluster = await simCluster({ nodes: 1 })
    const error = await cluster.complete(errorOf(() => call(cluster.node('n1'))))
    const text = [error.message, ...error.problems, (error.cause as Error)?.message].join()
    expect(text).toContain('\\u{202e}')
    expect(text).not.toMatch(/[\p{Cc}\p{Cf}]/u)
  })
})
