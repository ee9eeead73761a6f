// Tests that the log and errors name an unreadable message or value, and do not quote it.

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

/** Two members that share a log, and hold this value in a map. */
async function withValue(value: unknown) {
  let log = ''
  const write = (fields: object, message: string) => {
    log += logText({ name: 'n', level: 'warn', fields, message })
  }
  const logger = { debug: write, info: write, warn: write, error: write }
  const cluster = await simCluster({ nodes: 2, options: { logger } })
  const [writer, reader] = [cluster.node('n1'), cluster.node('n2')]
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  await cluster.complete(
    writer.state.map('accounts', { codec: codecs.text() }).set('ann', text, { acks: 'all' }),
  )
  const close = () => cluster.close()
  return { cluster, writer, reader, text, log: () => log, [Symbol.asyncDispose]: close }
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
])('the log does not quote %s', async (_, value, subscribe) => {
  await using rig = await withValue(value)
  await rig.cluster.complete(Promise.resolve(subscribe(rig.reader)))
  await rig.cluster.complete(rig.writer.topic('accounts').publish(rig.text))
  await rig.cluster.run(1000)
  expect(rig.log()).toContain('accounts')
  expect(rig.log()).not.toContain(SECRET)
})

test.each<[string, unknown, (node: Node) => unknown]>([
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
])('neither the error of a read nor the log quotes %s', async (_, value, read) => {
  await using rig = await withValue(value)
  expect(() => read(rig.reader)).toThrow('map("accounts"): its schema or codec cannot read "ann"')
  expect(() => read(rig.reader)).not.toThrow(SECRET)
  await rig.cluster.run(1000)
  expect(rig.log()).not.toContain(SECRET)
})
