// Tests the advertised address of a machine that holds the address of the seed itself.

import { expect, test } from 'vitest'
import { ipv4 } from '../../src/core/index.ts'
import { machineAddresses } from '../../src/node/interfaces.ts'
import { addressTowards } from '../../src/node/route.ts'

const on = (...cidrs: string[]) =>
  cidrs.map((cidr) => ({
    cidr,
    address: cidr.replace(/\/.*/, ''),
    family: 'IPv4',
    internal: false,
    mac: '02:00:00:00:00:01',
  }))

test.each([
  ['without a network', '10.0.0.9', { eth0: on('10.0.0.9/24', '10.0.0.2/32') }],
  ['as a secondary address', '10.0.0.9', { eth0: on('10.0.0.9/24', '10.0.0.2/24') }],
  ['under a label', '10.0.0.9', { eth0: on('10.0.0.9/24'), 'eth0:1': on('10.0.0.2/24') }],
  ['where no address has a network', '10.0.0.9', { eth0: on('10.0.0.9/32', '10.0.0.2/32') }],
  ['as the only address of a VPN', '10.0.0.2', { eth0: on('10.1.0.9/24'), wg0: on('10.0.0.2/32') }],
])('a machine that has the seed %s advertises %s', async (_, expected, table) => {
  const found = await addressTowards([ipv4(10, 0, 0, 2, 7946)], {
    addresses: machineAddresses(table, () => ''),
    sourceOf: async ({ host }) => host,
    prefersIpv6: false,
  })
  expect(found?.address).toBe(expected)
})
