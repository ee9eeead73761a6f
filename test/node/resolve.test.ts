// Tests how seeds become addresses, with a name service that answers from a table.

import { expect, test } from 'vitest'
import { type Address, ipv4, type JoinTarget } from '../../src/core/index.ts'
import { type NameService, type ResolverOptions, seedResolver } from '../../src/node/resolve.ts'
import { FUNCTION_SEED } from '../../src/node/seed-function.ts'
import { loggerInto } from '../host/fake-node.ts'

const never = () => new Promise<never>(() => {})
const unknown = (name: string) =>
  Promise.reject(Object.assign(new Error(name), { code: 'ENOTFOUND' }))

const table: Readonly<Record<string, readonly string[]>> = {
  'db.shop': ['10.0.0.1', '10.0.0.2', 'fd00::1'],
  'pod-1.shop': ['10.0.0.3'],
  'six.shop': ['fd00::1'],
  loop: ['127.0.0.1'],
  'blocked.shop': ['0.0.0.0', '::'],
}
const find = async (name: string) => table[name] ?? (await unknown(name))
const names: NameService = {
  lookup: (name) => (name === 'slow.shop' ? never() : find(name)),
  addresses: find,
  services: async (name) =>
    name === '_gossip._udp.shop'
      ? [
          { name: 'pod-1.shop', port: 7000 },
          { name: 'gone.shop', port: 7001 },
        ]
      : await unknown(name),
}

const resolve = (seeds: readonly string[], ipv6 = false) =>
  seedResolver({ ipv6, names, timeoutMs: 5 })(seeds)

async function targets(seed: string, ipv6 = false): Promise<readonly string[]> {
  return (await resolve([seed], ipv6)).targets.map(({ address }) => String(address))
}

test('an address is unchanged, with the default port unless it has one', async () => {
  expect(await targets('10.0.0.1')).toEqual(['10.0.0.1:7946'])
  expect(await targets('10.0.0.1:1')).toEqual(['10.0.0.1:1'])
  expect(await targets('[fd00::2]:1', true)).toEqual(['[fd00::2]:1'])
})

test('a name gives all its addresses that the socket can reach', async () => {
  expect(await targets('db.shop:5')).toEqual(['10.0.0.1:5', '10.0.0.2:5'])
  expect(await targets('dns:db.shop', true)).toEqual([
    '10.0.0.1:7946',
    '10.0.0.2:7946',
    '[fd00::1]:7946',
  ])
})

test('a service record gives the port, and targets without an address are ignored', async () => {
  expect(await targets('dns:_gossip._udp.shop')).toEqual(['10.0.0.3:7000'])
  expect(await targets('dns:_gossip._udp.shop:9')).toEqual(['10.0.0.3:9'])
})

test('a loopback seed without a port gives the ports from 7946 to 7965', async () => {
  for (const seed of ['127.0.0.1', 'loop']) {
    const found = await targets(seed)
    expect(found).toHaveLength(20)
    expect([found[0], found[19]]).toEqual(['127.0.0.1:7946', '127.0.0.1:7965'])
  }
  expect(await targets('127.0.0.1:7950')).toEqual(['127.0.0.1:7950'])
})

test('an address named by two seeds is dialled once', async () => {
  const { targets } = await resolve(['10.0.0.1', 'db.shop'])
  expect(targets.map(({ address, seed }) => `${seed} ${address}`)).toEqual([
    '10.0.0.1 10.0.0.1:7946',
    'db.shop 10.0.0.2:7946',
  ])
})

test('a seed without an address is reported with the cause, and does not affect others', async () => {
  const seeds = [
    'nobody.shop',
    'slow.shop',
    'not a seed',
    'dns:_x._udp.shop',
    'six.shop',
    '10.0.0.1',
  ]
  const { targets, failures } = await resolve(seeds)
  expect(targets).toHaveLength(1)
  expect(failures.map(({ seed, reason }) => `${seed}: ${reason}`)).toEqual([
    'nobody.shop: name',
    'slow.shop: timeout',
    'not a seed: syntax',
    'dns:_x._udp.shop: name',
    'six.shop: name',
  ])
  expect(failures[4]?.detail).toContain('bind ::')
})

test('an address that is not of a single machine is never dialled', async () => {
  const seeds = ['0.0.0.0:1', '::', '[::ffff:0.0.0.0]:1', '224.0.0.1', 'blocked.shop', '10.0.0.1:0']
  const { targets, failures } = await resolve(seeds, true)
  expect(targets).toEqual([])
  expect(failures.map(({ seed, reason }) => `${seed}: ${reason}`)).toEqual([
    '0.0.0.0:1: syntax',
    '::: syntax',
    '[::ffff:0.0.0.0]:1: syntax',
    '224.0.0.1: syntax',
    'blocked.shop: name',
    '10.0.0.1:0: syntax',
  ])
  expect(failures[0]?.detail).toContain('give the address of another member')
})

test('the system resolves its own name', async () => {
  const { targets } = await seedResolver({ ipv6: true })(['localhost:1'])
  expect(targets.length).toBeGreaterThan(0)
})

/** A resolver whose answers a test gives, and the seeds that it returned before the end. */
function byHand(options: Partial<ResolverOptions> = {}) {
  const answers = new Map<string, (addresses: readonly string[] | Error) => void>()
  const handedOn: string[][] = []
  const lookup = (name: string) =>
    new Promise<readonly string[]>((resolve, reject) => {
      answers.set(name, (found) => (found instanceof Error ? reject(found) : resolve(found)))
    })
  const resolver = seedResolver({ ipv6: true, names: { ...names, lookup }, ...options })
  const onTargets = (found: readonly JoinTarget[]) =>
    void handedOn.push(found.map(({ address }) => address.host))
  return {
    handedOn,
    resolve: (...seeds: readonly string[]) => resolver(seeds, { onTargets }),
    answer: (name: string, ...found: readonly string[]) => answers.get(name)?.(found),
    fail: (name: string, code: string) =>
      answers.get(name)?.(Object.assign(new Error(code), { code })),
  }
}

/** Waits one turn, in which the resolver returns new addresses. */
async function turn(): Promise<void> {
  for (let i = 0; i < 2; i++) await new Promise((resolve) => setImmediate(resolve))
}

test('each seed is returned as soon as it is resolved', async () => {
  const { resolve, answer, handedOn } = byHand()
  const all = resolve('10.0.0.1', 'a', 'b', '10.0.0.2')
  await turn()
  answer('b', '10.0.0.4')
  await turn()
  expect(handedOn).toEqual([['10.0.0.1', '10.0.0.2'], ['10.0.0.4']])
  answer('a', '10.0.0.3', '10.0.0.4')
  const { targets } = await all
  expect(targets.map(({ address }) => address.host).toSorted()).toEqual([
    '10.0.0.1',
    '10.0.0.2',
    '10.0.0.3',
    '10.0.0.4',
  ])
  await turn()
  expect(handedOn).toHaveLength(2)
})

test('an answer after the time limit is returned when it arrives', async () => {
  const { resolve, answer, handedOn } = byHand({ timeoutMs: 1 })
  const { failures } = await resolve('a')
  expect(failures).toMatchObject([{ seed: 'a', reason: 'timeout' }])
  answer('a', '10.0.0.3')
  await turn()
  expect(handedOn).toEqual([['10.0.0.3']])
})

test('a seed keeps its last addresses while the name servers fail, but not if the name is deleted', async () => {
  const { resolve, answer, fail } = byHand()
  const round = async (how: () => void) => {
    const result = resolve('a')
    await turn()
    how()
    return (await result).targets.map(({ address }) => address.host)
  }
  expect(await round(() => answer('a', '10.0.0.3'))).toEqual(['10.0.0.3'])
  expect(await round(() => fail('a', 'ESERVFAIL'))).toEqual(['10.0.0.3'])
  expect(await round(() => fail('a', 'ENOTFOUND'))).toEqual([])
  expect(await round(() => fail('a', 'ESERVFAIL'))).toEqual([])
})

test('only the addresses of the preferred family are dialled, if there are any', async () => {
  const found = async (preferred: 'ipv4' | 'ipv6', seed: string) => {
    const resolver = seedResolver({ ipv6: true, preferred: () => preferred, names })
    return (await resolver([seed])).targets.map(({ address }) => address.host)
  }
  expect(await found('ipv4', 'db.shop')).toEqual(['10.0.0.1', '10.0.0.2'])
  expect(await found('ipv6', 'db.shop')).toEqual(['fd00::1'])
  expect(await found('ipv4', 'six.shop')).toEqual(['fd00::1'])
})

test('a seed that is this node is replaced by the advertised address', async () => {
  const us = ipv4(10, 0, 0, 9, 7946)
  const ourselves = (address: Address) => (address.host === '127.0.1.1' ? us : undefined)
  const resolver = seedResolver({ ipv6: false, ourselves, names })
  expect((await resolver(['127.0.1.1:7946'])).targets).toEqual([
    { address: us, seed: '127.0.1.1:7946' },
  ])
})

test('srv: reads the SRV records of any name, and a host may still be called srv', async () => {
  const services = async () => [{ name: 'pod-1.shop', port: 7000 }]
  const resolver = seedResolver({
    ipv6: false,
    names: { ...names, services, lookup: async () => ['10.0.0.9'] },
  })
  const { targets } = await resolver(['srv:shop.service.consul', 'srv:8000'])
  expect(targets.map(({ address }) => String(address))).toEqual(['10.0.0.3:7000', '10.0.0.9:8000'])
})

test('a function gives seeds of every form, and its last result outlasts a logged failure', async () => {
  const lines: string[] = []
  const results = [['10.0.0.9:1', 'dns:pod-1.shop', 'gone.shop']]
  const findSeeds = () => results.pop() ?? unknown('registry')
  const resolver = seedResolver({ ipv6: false, names, findSeeds, logger: loggerInto(lines) })
  for (const { targets } of [await resolver([FUNCTION_SEED]), await resolver([FUNCTION_SEED])]) {
    expect(targets.map(({ address }) => String(address))).toEqual(['10.0.0.9:1', '10.0.0.3:7946'])
  }
  expect(lines).toEqual([expect.stringContaining('its last result')])
})

test('bad entries of a function spoil no other, and an invalid one is logged once', async () => {
  const lines: string[] = []
  const findSeeds = () => ['\ufeff10.0.0.1\r', null as never, 'a b', ' 10.0.0.2:1', '']
  const resolver = seedResolver({ ipv6: false, names, findSeeds, logger: loggerInto(lines) })
  await resolver([FUNCTION_SEED])
  const { targets } = await resolver([FUNCTION_SEED])
  expect(targets.map(({ address }) => String(address))).toEqual(['10.0.0.1:7946', '10.0.0.2:1'])
  expect(lines).toEqual([expect.stringContaining('skips an invalid seed')])
})

test.each([
  ['ENOTFOUND', true],
  ['ESERVFAIL', undefined],
])('a service whose targets all give %s counts as absent: %s', async (code, isAbsent) => {
  const addresses = () => Promise.reject(Object.assign(new Error(code), { code }))
  const resolver = seedResolver({ ipv6: false, names: { ...names, addresses } })
  const { failures } = await resolver(['srv:_gossip._udp.shop'])
  expect(failures.map((one) => one.isAbsent)).toEqual([isAbsent])
})

test.each([
  ['no result within', never, undefined],
  ['a list of strings expected', () => [7 as never], undefined],
  ['got "a b"', () => ['a b'], undefined],
  ['returned no seed', () => [], true],
])('a function without a usable result says: %s', async (text, findSeeds, isAbsent) => {
  const { failures } = await seedResolver({ ipv6: false, names, findSeeds, timeoutMs: 5 })([
    FUNCTION_SEED,
  ])
  expect(failures[0]?.detail).toContain(text)
  expect(failures[0]?.isAbsent).toBe(isAbsent)
})

const EXACT = { isExact: true }
const hostsOf = (count: number) =>
  Array.from({ length: count }, (_, at) => `10.1.${at >> 8}.${at & 255}`)
const serverFailure = () => Promise.reject(Object.assign(new Error('down'), { code: 'ESERVFAIL' }))

test.each([
  ['fails', serverFailure],
  ['is silent', never],
])(
  'an exact look-up gets no earlier addresses, and logs nothing, if the source %s',
  async (_, outage) => {
    const lines: string[] = []
    const logger = { ...loggerInto([]), warn: () => void lines.push('warn') }
    let list = async (): Promise<readonly string[]> => ['10.0.0.1']
    const sources = { names: { ...names, addresses: () => list() }, findSeeds: () => list() }
    const resolver = seedResolver({ ...sources, ipv6: false, logger, timeoutMs: 5 })
    const seeds = ['dns:db.shop', FUNCTION_SEED]
    await resolver(seeds)
    expect((await resolver(seeds, EXACT)).targets).toHaveLength(1)
    list = outage
    const { targets, failures } = await resolver(seeds, EXACT)
    expect([targets, lines]).toEqual([[], []])
    expect(failures.map(({ seed, isAbsent }) => isAbsent ?? seed)).toEqual(seeds)
    expect((await resolver(seeds)).targets).toHaveLength(1)
  },
)

test.each(['dns:db.shop', 'srv:db.shop', FUNCTION_SEED])(
  'an exact look-up of %s gives all addresses, and fails rather than cut them',
  async (seed) => {
    let hosts = hostsOf(2000)
    const many: NameService = {
      ...names,
      addresses: async (name) => (name === 'db.shop' ? hosts : [name]),
      services: async () => hosts.map((name) => ({ name, port: 7946 })),
    }
    const resolver = seedResolver({ ipv6: false, names: many, findSeeds: async () => hosts })
    expect((await resolver([seed])).targets).toHaveLength(256)
    expect((await resolver([seed], EXACT)).targets).toHaveLength(2000)
    hosts = hostsOf(16_385)
    expect(await resolver([seed], EXACT)).toEqual({
      targets: [],
      failures: [{ seed, reason: 'name', detail: expect.stringContaining('the limit is 16384') }],
    })
  },
)

test('an exact look-up of a service record omits an unknown target, and fails if a server fails for one', async () => {
  const seeds = ['srv:_gossip._udp.shop']
  expect((await seedResolver({ ipv6: false, names })(seeds, EXACT)).targets).toHaveLength(1)
  const addresses = (name: string) => (name === 'gone.shop' ? serverFailure() : find(name))
  expect(await seedResolver({ ipv6: false, names: { ...names, addresses } })(seeds, EXACT)).toEqual(
    {
      targets: [],
      failures: [{ seed: seeds[0], reason: 'name', detail: 'the resolver returned ESERVFAIL' }],
    },
  )
})
