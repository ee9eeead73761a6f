// Addresses are read as Node reads them, although ipaddr.js takes more forms.

import { isIPv6 } from 'node:net'
import * as fc from 'fast-check'
import ipaddr from 'ipaddr.js'
import { expect, test } from 'vitest'
import { parseIp } from '../../src/node/address-text.ts'

const group = fc.constantFrom(
  '',
  '0',
  '1',
  'ab',
  'FFFF',
  '0db8',
  '12345',
  '00001',
  'g',
  '1.2.3.4',
  '1.2.3',
  '01.2.3.4',
)
const ipv6Text = fc.array(group, { minLength: 2, maxLength: 10 }).map((groups) => groups.join(':'))

test('an IPv6 address is valid where Node takes it, and has the same bytes', async () => {
  const property = fc.property(fc.oneof(ipv6Text, fc.ipV6()), (text) => {
    expect(parseIp(text)).toEqual(isIPv6(text) ? bytesOf(text) : undefined)
  })
  await fc.assert(property, { numRuns: 5000 })
})

/** By way of a URL, which writes all addresses in one form. */
function bytesOf(text: string): Uint8Array {
  const { hostname } = new URL(`http://[${text}]`)
  return Uint8Array.from(ipaddr.parse(hostname.slice(1, -1)).toByteArray())
}
