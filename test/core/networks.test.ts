// The allowed networks: an address counts if one of them holds it, however many there are.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Network } from '../../src/core/contract/config.ts'
import { networksTest } from '../../src/core/kernel/port/networks.ts'

const bytes = (count: number) => fc.uint8Array({ minLength: count, maxLength: count })
const network = fc
  .constantFrom(4, 16)
  .chain((ipBytes) => fc.record({ ip: bytes(ipBytes), prefixBits: fc.nat(ipBytes * 8) }))

/** Compares the leading bits one by one. */
function holds({ ip, prefixBits }: Network, address: Uint8Array): boolean {
  const bitsOf = (one: Uint8Array) => [...one].map((byte) => byte.toString(2).padStart(8, '0'))
  const [ours, theirs] = [bitsOf(ip).join(''), bitsOf(address).join('')]
  return ip.length === address.length && theirs.startsWith(ours.slice(0, prefixBits))
}

test('an address is allowed exactly if its leading bits are those of a network', async () => {
  const near = fc.record({ list: fc.array(network, { minLength: 1 }), bit: fc.nat(127) })
  await fc.assert(
    fc.property(near, ({ list, bit }) => {
      const isAllowed = networksTest(list)
      for (const { ip } of list) {
        const address = ip.slice()
        const at = bit % (address.length * 8)
        address[at >> 3] = (address[at >> 3] ?? 0) ^ (128 >> (at & 7))
        // An IPv4 address mapped into IPv6 is judged as IPv4; chance never makes one here.
        expect(isAllowed(address)).toBe(list.some((one) => holds(one, address)))
        expect(isAllowed(ip)).toBe(true)
      }
    }),
  )
})

test('an IPv4 address mapped into IPv6 counts as the IPv4 address', () => {
  const isAllowed = networksTest([{ ip: Uint8Array.of(10, 1, 0, 0), prefixBits: 16 }])
  const mapped = (...ip: readonly number[]) =>
    Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, ...ip)
  expect(isAllowed(mapped(10, 1, 2, 3))).toBe(true)
  expect(isAllowed(mapped(10, 2, 2, 3))).toBe(false)
})

test('without networks every address is allowed', () => {
  expect(networksTest([])(Uint8Array.of(203, 0, 113, 7))).toBe(true)
})
