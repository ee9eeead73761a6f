// Tests that the log names an unreadable message or value, and does not quote it.

import * as v from 'valibot'
import { expect, test } from 'vitest'
import { logText } from '../../../../src/host/reports/log/log-text.ts'
import { codecs, type Node } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const SECRET = 'horse'
/** Valibot quotes what it receives, and so do `JSON.parse` and `BigInt`. */
const schema = v.object({ pin: v.number() })
const codec = {
  encode: () => new Uint8Array(1),
  decode: (bytes: Uint8Array) => BigInt(Buffer.from(bytes).toString()),
}

test.each<[string, unknown, (node: Node) => unknown]>([
  [
    'no JSON for an untyped listener',
    SECRET,
    (node) => node.topic('accounts').subscribe(({ value }) => value),
  ],
  [
    'no JSON for a schema',
    SECRET,
    (node) => node.topic('accounts', { schema }).subscribe(() => {}),
  ],
  [
    'a message that a schema refuses',
    { pin: SECRET },
    (node) => node.topic('accounts', { schema }).subscribe(() => {}),
  ],
  [
    'a message that a codec refuses',
    SECRET,
    (node) => node.topic('accounts', { codec }).subscribe(() => {}),
  ],
  ['no JSON in a map', SECRET, (node) => node.state.map('accounts').get('ann')],
  [
    'a value that a schema refuses',
    { pin: SECRET },
    (node) => node.state.map('accounts', { schema }).get('ann'),
  ],
  [
    'a value that a codec refuses',
    SECRET,
    (node) => node.state.map('accounts', { codec }).get('ann'),
  ],
])('the log does not quote %s', async (_, value, read) => {
  let log = ''
  const write = (fields: object, message: string) => {
    log += logText({ name: 'n', level: 'warn', fields, message })
  }
  const logger = { debug: write, info: write, warn: write, error: write }
  await using cluster = await simCluster({ nodes: 2, options: { logger } })
  const [writer, reader] = [cluster.node('n1'), cluster.node('n2')]
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  await cluster.complete(
    writer.state.map('accounts', { codec: codecs.text() }).set('ann', text, { acks: 'all' }),
  )
  await cluster.complete(Promise.resolve(read(reader)))
  await cluster.complete(writer.topic('accounts').publish(text))
  await cluster.run(1000)
  expect(log).toContain('accounts')
  expect(log).not.toContain(SECRET)
})
