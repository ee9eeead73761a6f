// Tests the advertised address while the interfaces of the machine change.

import { expect, test } from 'vitest'
import { type Address, ipv4 } from '../../src/core/index.ts'
import { type AddressWatchParts, findAddress } from '../../src/node/address-watch.ts'
import { ManualClock } from '../../src/testing/manual-clock.ts'
import { loggerInto } from '../host/fake-node.ts'
import { parseAddress } from './parse-address.ts'

/** A machine whose interfaces a test changes: `eth0 10.0.0.1`. */
async function machineWith(rows: readonly string[], differs: Partial<AddressWatchParts> = {}) {
  const clock = new ManualClock()
  const lines: string[] = []
  const state = { rows, names: ['10.0.0.1'], looks: 0, failing: '' }
  const rowsFor = (call: string) => {
    if (state.failing === call) throw new Error('EMFILE')
    return state.rows
  }
  const told = await findAddress({
    bound: ipv4(0, 0, 0, 0, 7946),
    families: { ipv4: true, ipv6: true },
    clock,
    logger: loggerInto(lines),
    machine: {
      fingerprint: () => {
        state.looks++
        return rowsFor('mark').join()
      },
      addresses: () =>
        rowsFor('addresses').map((row) => {
          const [name = '', address = ''] = row.split(' ')
          return { name, address, internal: name === 'lo' }
        }),
      sourceOf: async ({ host }) => host.replace(/9$/, '2'),
      names: {
        lookup: async () => state.names,
        addresses: async () => state.names,
        services: async () => [],
      },
    },
    ...differs,
  })
  const moves: string[] = []
  told.start((address: Address) => void moves.push(String(address)))
  const pass = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      clock.run(1_000)
      for (let i = 0; i < 20; i++) await Promise.resolve()
    }
  }
  return { told, moves, lines, state, pass }
}

test('a node advertises a new address of its machine within seconds', async () => {
  const { told, moves, lines, state, pass } = await machineWith(['lo 127.0.0.1', 'eth0 10.0.0.3'])
  await pass(60)
  expect(moves).toEqual([])
  state.rows = ['lo 127.0.0.1', 'eth0 10.0.0.33']
  await pass(7)
  expect(moves).toEqual(['10.0.0.33:7946'])
  expect(String(told.address)).toBe('10.0.0.33:7946')
  expect(lines).toEqual([
    'info advertises 10.0.0.3: eth0, the only address except loopback',
    'info the address has changed; now advertises 10.0.0.33: eth0, the only address except loopback',
  ])
})

test('a node without a network starts on loopback, and advertises its first address immediately', async () => {
  const { told, moves, lines, state, pass } = await machineWith(['lo 127.0.0.1'])
  expect(String(told.address)).toBe('127.0.0.1:7946')
  expect(lines[0]).toContain('warn this machine has only loopback addresses')
  state.rows = ['lo 127.0.0.1', 'eth0 10.0.0.4']
  await pass(1)
  expect(moves).toEqual(['10.0.0.4:7946'])
})

test('an interface that is down for a short time changes nothing', async () => {
  const { moves, state, pass } = await machineWith(['eth0 10.0.0.3', 'eth1 10.0.1.3'])
  state.rows = ['eth1 10.0.1.3']
  await pass(5)
  state.rows = ['eth0 10.0.0.3', 'eth1 10.0.1.3']
  await pass(60)
  expect(moves).toEqual([])
})

test('the address stays while it exists, unless a more reliable one appears', async () => {
  const { moves, state, pass } = await machineWith(['docker0 172.17.0.1', 'eth5 10.0.0.3'])
  state.rows = ['docker0 172.17.0.1', 'eth5 10.0.0.3', 'eth0 10.0.1.3']
  await pass(20)
  state.rows = ['docker0 172.17.0.1']
  await pass(20)
  expect(moves).toEqual([])
  const early = await machineWith(['docker0 172.17.0.1'])
  early.state.rows = ['docker0 172.17.0.1', 'eth0 10.0.0.3']
  await early.pass(20)
  expect(early.moves).toEqual(['10.0.0.3:7946'])
})

test('a configured name is resolved again, and keeps its address among several', async () => {
  const { told, moves, state, pass } = await machineWith([], { host: 'box' })
  expect(told.reason).toBe('the address of box')
  state.names = ['10.0.0.9', '10.0.0.1']
  await pass(60)
  expect(moves).toEqual([])
  state.names = ['10.0.0.9']
  await pass(60)
  expect(moves).toEqual(['10.0.0.9:7946'])
  state.names = []
  await pass(60)
  expect(moves).toHaveLength(1)
})

test.each([
  ['a configured address', { host: '10.0.0.1' }],
  ['a bound address', { bound: ipv4(10, 0, 0, 1, 7946) }],
])('%s never changes, and causes no checks', async (_what, differs) => {
  const { told, moves, state, pass } = await machineWith(['eth0 10.0.0.1'], differs)
  const { looks } = state
  state.rows = ['eth0 10.0.0.2']
  await pass(60)
  expect([moves, String(told.address), state.looks - looks]).toEqual([[], '10.0.0.1:7946', 0])
})

test('the addresses of this node are recognized', async () => {
  const { told } = await machineWith(['eth0 10.0.0.1'])
  const leads = [
    ipv4(10, 0, 0, 1, 7946),
    ipv4(127, 0, 1, 1, 7946),
    ipv4(10, 0, 0, 1, 1),
    ipv4(10, 0, 0, 2, 7946),
  ]
  expect(leads.map((address) => told.leadsHere(address))).toEqual([true, true, false, false])
})

test.each(['mark', 'addresses'])(
  'while the system call for the %s fails, the node warns once and follows the change later',
  async (call) => {
    const { moves, lines, state, pass } = await machineWith(['eth0 10.0.0.3'])
    state.failing = call
    state.rows = ['eth0 10.0.0.33']
    await pass(60)
    expect(moves).toEqual([])
    expect(lines.slice(1)).toEqual([expect.stringContaining('warn cannot check')])
    state.failing = ''
    await pass(7)
    expect(moves).toEqual(['10.0.0.33:7946'])
  },
)

const TWO_NETWORKS = ['eth0 172.19.0.2', 'eth0 fdaa::2', 'wg0 10.8.0.2']
const at = (text: string) => parseAddress(text) as Address

test.each([
  [['[fdaa::9]:1'], {}, '[fdaa::2]:7946'],
  [['10.8.0.9:1'], {}, '10.8.0.2:7946'],
  [['[fdaa::9]:1', '10.8.0.9:1'], {}, '10.8.0.2:7946'],
  [['[fdaa::9]:1', '10.8.0.9:1'], { bound: at('[::]:7946') }, '[fdaa::2]:7946'],
  [[], { bound: at('[::]:7946') }, '[fdaa::2]:7946'],
  [['[fdaa::9]:1'], { families: { ipv4: true, ipv6: false } }, '172.19.0.2:7946'],
  [['127.0.0.1:1', '192.168.0.1:1'], {}, '172.19.0.2:7946'],
  [['10.8.0.9:1'], { host: '10.1.1.1' }, '10.1.1.1:7946'],
])('with the seeds %j and %j, a node advertises %s for good', async (seeds, parts, expected) => {
  const { told, state, pass } = await machineWith(TWO_NETWORKS, parts)
  await told.followRoute(seeds.map(at))
  expect(String(told.address)).toBe(expected)
  state.rows = [...TWO_NETWORKS, 'eth1 172.20.0.2']
  await pass(20)
  expect(String(told.address)).toBe(expected)
})
