// Tests the default names of nodes, which must differ between hosts, whatever the hosts are called.

import { expect, test } from 'vitest'
import { Address, type Config, ipv4, makeConfig } from '../../src/core/index.ts'
import type { NodeOptions } from '../../src/index.ts'
import { parseIp } from '../../src/node/address-text.ts'
import { defaultName, withOwnIdentity } from '../../src/node/default-name.ts'
import { readOptions } from '../../src/node/options.ts'

const here = ipv4(10, 0, 0, 5, 7946)
const there = ipv4(10, 0, 0, 6, 7946)
const nameOf = (host: string) => defaultName(host, 7946, here)

test('host names that are not ASCII give distinct names, the same at each start', () => {
  const hosts = [
    ...[
      'сервер',
      'сервис',
      'сервер-1',
      'сервис-1',
      '北京',
      '上海',
      'データ',
      '١٢٣',
      '🦊',
      '🐼',
      '-',
      '--',
    ],
    ...['Büro', 'Bäro', 'Buro', 'BÜRO', 'db-мир', 'db-дом'],
  ]
  const names = hosts.map(nameOf)
  expect(new Set(names).size).toBe(hosts.length)
  expect(hosts.map(nameOf)).toEqual(names)
  const take = (name: string): Config => makeConfig({ name, advertise: here })
  expect(names.map((name) => take(name).name)).toEqual(names)
})

test('the ASCII part of such a name is kept', () => {
  expect(nameOf('Büro-PC')).toMatch(/^Buro-PC-[0-9a-f]{8}$/)
  expect(nameOf('сервер-12')).toMatch(/^node-12-[0-9a-f]{8}$/)
  expect(nameOf('北京')).toMatch(/^node-[0-9a-f]{8}$/)
})

test('shortened names still differ', () => {
  const long = 'x'.repeat(200)
  const [one, other] = [defaultName(`${long}1`, 65_535), defaultName(`${long}2`, 65_535)]
  expect(one).not.toBe(other)
  expect(Math.max(one.length, other.length)).toBeLessThanOrEqual(128)
})

test.each(['localhost', 'localhost.localdomain', '', '(none)'])(
  'machines that are all called "%s" have names with their addresses',
  (host) => {
    expect(defaultName(host, 7946, here)).toContain('10.0.0.5')
    expect(defaultName(host, 7946, there)).not.toBe(defaultName(host, 7946, here))
    const ipv6 = new Address(parseIp('2001:db8::1') ?? here.ip, 7946)
    expect(defaultName(host, 7946, ipv6)).toMatch(/-2001-db8--1$/)
  },
)

test('the name of a node on loopback has no address', () => {
  expect(defaultName('localhost', 7946, ipv4(127, 0, 0, 1, 7946))).toBe('localhost')
  expect(defaultName('db-1', 7946, here)).toBe('db-1')
  expect(defaultName('(none)', 7946)).toBe('node')
})

test('workers on nameless hosts get names and ports of their own', () => {
  const worker = () => withOwnIdentity(readOptions({ outboundOnly: true }), 'localhost')
  expect(worker()).toMatchObject({ name: expect.stringMatching(/^worker-/), bind: { port: 0 } })
  expect(worker().name).not.toBe(worker().name)
})

test.each<[string, NodeOptions]>([
  ['db-1', { outboundOnly: true }],
  ['localhost', {}],
  ['localhost', { outboundOnly: true, name: 'w' }],
  ['localhost', { outboundOnly: true, bind: '0.0.0.0:7946' }],
  ['localhost', { outboundOnly: true, bind: 'localhost' }],
  ['localhost', { outboundOnly: true, advertise: '10.0.0.5' }],
])('a node on %s with %j keeps its name and port', (host, options) => {
  const plan = readOptions({ plaintext: true, ...options })
  expect(withOwnIdentity(plan, host)).toBe(plan)
})
