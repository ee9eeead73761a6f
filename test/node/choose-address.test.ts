// Tests which address of a machine is advertised, with tables of interfaces.

import { expect, test } from 'vitest'
import { Address } from '../../src/core/index.ts'
import { chooseAddress } from '../../src/node/choose-address.ts'
import {
  type MachineAddress,
  machineAddresses,
  tableFingerprint,
} from '../../src/node/interfaces.ts'

/** Rows as `eth0 10.0.0.1/24`; a `>` before one marks the interface of the default route. */
function table(...rows: readonly string[]): readonly MachineAddress[] {
  return rows.map((row) => {
    const at = row.lastIndexOf(' ')
    const [name, cidr] = [row.slice(0, at).replace('>', ''), row.slice(at + 1)]
    const gateway = row.startsWith('>') ? '192.0.2.1' : undefined
    const [address = ''] = cidr.split('/')
    return { name, address, cidr, gateway, mac: '02:00:00:00:00:01', internal: name === 'lo' }
  })
}

const choice = (rows: readonly MachineAddress[], ipv6 = true) =>
  chooseAddress(rows, { ipv4: true, ipv6 })
const hostOf = (rows: readonly MachineAddress[], ipv6?: boolean) => {
  const found = choice(rows, ipv6)
  return found && new Address(found.ip, 0).host
}

test.each([
  ['docker0 172.17.0.1/16', 'eth0 203.0.113.1/24'],
  ['br-3f2a90c1d2e4 172.18.0.1/16', 'ens5 203.0.113.1/24'],
  ['virbr0 192.168.122.1/24', 'enp3s0 192.168.200.1/24'],
  ['vboxnet0 192.168.56.1/24', 'wlp2s0 192.168.200.1/24'],
  ['vmnet8 172.16.5.1/24', 'en0 192.168.1.1/24'],
  ['bridge100 192.168.64.1/24', 'en0 192.168.200.1/24'],
  ['cni0 10.244.0.1/24', 'eth0 203.0.113.1/24'],
  ['flannel.1 10.244.0.0/32', 'eth0 203.0.113.1/24'],
  ['vxlan.calico 10.1.0.0/32', 'eth0 203.0.113.1/24'],
  ['kube-ipvs0 10.96.0.1/32', 'eth0 203.0.113.1/24'],
  ['cilium_host 10.0.0.1/32', 'eth0 203.0.113.1/24'],
  ['lxdbr0 10.1.0.1/24', 'eth0 203.0.113.1/24'],
  ['podman0 10.88.0.1/16', 'eth0 203.0.113.1/24'],
  ['br0 10.1.0.1/24', '>eth0 203.0.113.1/24'],
  ['eth1 10.1.0.1/24', '>br0 10.2.0.1/24'],
  ['eth1 10.1.0.1/24', '>br-ex 10.2.0.1/24'],
  ['tailscale0 100.101.1.1/32', 'eth0 203.0.113.1/24'],
  ['wg0 10.8.0.2/24', 'eth0 203.0.113.1/24'],
  ['>tun0 10.8.0.2/24', 'wlan0 192.168.1.7/24'],
  ['utun4 10.8.0.2/24', 'en0 192.168.1.7/24'],
  ['vEthernet (WSL) 172.20.0.1/20', 'Ethernet 192.168.1.7/24'],
  ['docker0 172.17.0.1/16', 'eth0 2001:db8::5/64'],
  ['eth0 169.254.7.7/16', 'docker0 172.17.0.1/16'],
  ['eth0 100.64.0.1/10', 'eth1 203.0.113.1/24'],
  ['eth0 10.0.0.4/32', 'eth0 10.0.0.5/24'],
  ['eth1 10.0.0.5/24', '>eth2 10.0.1.5/24'],
  ['eth10 10.0.0.5/24', 'eth9 10.0.1.5/24'],
  ['lo 10.9.9.9/32', 'eth0 203.0.113.1/24'],
])('%s has a lower rank than %s, in any order', (last, first) => {
  const address = first.replace(/.* /, '').replace(/\/.*/, '')
  const rows = table('lo 127.0.0.1/8', last, first)
  expect(hostOf(rows)).toBe(address)
  expect(hostOf(rows.toReversed())).toBe(address)
  expect(hostOf(rows.filter((row) => row.address !== address))).toBe(
    last.replace(/.* /, '').replace(/\/.*/, ''),
  )
})

test('link-local and loopback addresses are never chosen', () => {
  expect(choice(table('lo 127.0.0.1/8', 'lo ::1/128', 'eth0 fe80::1/64', 'eth0 127.0.1.1/8'))).toBe(
    undefined,
  )
  expect(hostOf(table('eth0 2001:db8::5/64'), false)).toBeUndefined()
})

test('a machine behind the router of VirtualBox advertises its other address', () => {
  const [inside, outside] = table('eth0 10.0.2.15/24', 'eth1 192.168.56.10/24')
  const rows = [{ ...inside, gateway: '10.0.2.2' }, outside] as readonly MachineAddress[]
  expect(hostOf(rows)).toBe('192.168.56.10')
})

test('the reason has the interface, the cause of the choice and the other addresses', () => {
  const reason = (...rows: readonly string[]) => choice(table(...rows))?.reason
  expect(reason('docker0 172.17.0.1/16', '>eth0 10.0.0.5/24')).toBe(
    'eth0, the interface of the default route; other addresses: docker0 172.17.0.1',
  )
  expect(reason('docker0 172.17.0.1/16', 'eth0 10.0.0.5/24')).toContain(
    'VPNs; other addresses: docker0',
  )
  expect(reason('eth0 10.0.0.5/24')).toBe('eth0, the only address except loopback')
  expect(reason(...[1, 2, 3, 4, 5, 6].map((n) => `eth${n} 10.0.${n}.5/24`))).toMatch(
    /^eth1, the first of several equivalent addresses; .* and 1 more$/,
  )
})

const eth0 = (address: string, family: 'IPv4' | 'IPv6') => ({
  ...{ address, family, netmask: '', mac: '02:00:00:00:00:01', internal: false },
  ...{ cidr: `${address}/24`, scopeid: 0 },
})

test('on Linux the default routes and temporary IPv6 addresses are known', () => {
  const files: Readonly<Record<string, string>> = {
    '/proc/net/route': [
      'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT',
      'eth0\t00000000\t0100A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0',
      'eth1\t0000A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0',
    ].join('\n'),
    '/proc/net/ipv6_route': `${'0'.repeat(32)} 00 ${'0'.repeat(32)} 00 ${'fe80'.padEnd(32, '0')} 00000400 00000001 00000000 00000003     eth0\n${'0'.repeat(32)} 00 ${'0'.repeat(32)} 00 ${'0'.repeat(32)} ffffffff 00000001 00000000 00200200       lo`,
    '/proc/net/if_inet6': `20010db8${'0'.repeat(22)}07 02 40 00 01     eth0\n20010db8${'0'.repeat(22)}08 02 40 00 80     eth0`,
  }
  const found = machineAddresses(
    {
      eth0: [eth0('2001:db8::7', 'IPv6'), eth0('2001:db8::8', 'IPv6'), eth0('10.0.0.1', 'IPv4')],
      eth1: [eth0('192.168.0.9', 'IPv4')],
    } as never,
    (path) => files[path] ?? '',
  )
  expect(found.map(({ gateway, isPassing }) => `${gateway} ${isPassing}`)).toEqual([
    `${'fe80'.padEnd(32, '0')} true`,
    `${'fe80'.padEnd(32, '0')} false`,
    '192.168.0.1 false',
    'undefined false',
  ])
  expect(hostOf(found.slice(0, 2))).toBe('2001:db8::8')
})

test('the checksum of the address table changes with each address', () => {
  const marks = ['10.0.0.1', '10.0.0.2'].map((ip) =>
    tableFingerprint({ eth0: [eth0(ip, 'IPv4')] } as never),
  )
  expect(new Set(marks).size).toBe(2)
})
