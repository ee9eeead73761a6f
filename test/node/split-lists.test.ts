// Lists that come from `split(',')` may have spaces, line ends and an empty last entry.

import { expect, test } from 'vitest'
import type { MemberStatus, NodeEventKind } from '../../src/index.ts'
import { readOptions } from '../../src/node/options.ts'
import { simCluster } from '../../src/testing/index.ts'
import { create } from './fast-nodes.ts'

const KEYS = [1, 2].map((byte) => Buffer.alloc(32, byte).toString('base64'))
const LISTS = { join: ['a:7001', 'b'], keyring: KEYS, allow: ['10.0.0.0/8', '127.0.0.0/8'] }
const untidy = <T extends string>(list: readonly T[]) =>
  ` ${list.join('\r\n, ')},\n`.split(',') as T[]

test.each(Object.entries(LISTS))(
  '%s ignores blanks, but refuses a list of them alone',
  (name, list) => {
    expect(readOptions({ keyring: KEYS, [name]: untidy(list) })).toEqual(
      readOptions({ keyring: KEYS, [name]: list }),
    )
    for (const text of ['', ' ,\n'])
      expect(() => readOptions({ keyring: KEYS, [name]: text.split(',') })).toThrow(name)
  },
)

test('the second key does not take the place of an empty first one', () => {
  expect(() => readOptions({ keyring: ['', ...KEYS] })).toThrow('keyring[0]: it is empty')
  expect(() => readOptions({ keyring: ''.split(',') })).toThrow('give a key from `hearsay keygen`')
})

test('join() ignores blanks, but refuses a list of them alone', async () => {
  const [node, { address }] = [await create(), await create()]
  expect(await node.join(untidy([address]))).toEqual({ reached: [address], failures: [] })
  await expect(node.join([' '])).rejects.toMatchObject({ reason: 'syntax' })
})

test('a virtual cluster and the filters of a node ignore blanks', async () => {
  const options = { keyring: untidy(KEYS), allow: untidy(LISTS.allow) }
  await using cluster = await simCluster({ nodes: 2, options })
  const node = cluster.node('n1')
  expect(node.members({ status: untidy<MemberStatus>(['alive', 'left']) })).toHaveLength(2)
  const next = node.events({ kinds: untidy<NodeEventKind>(['member-leave']) }).next()
  await cluster.complete(cluster.node('n2').leave())
  expect((await cluster.complete(next)).value.kind).toBe('member-leave')
})
