// Parses IP addresses and CIDR blocks in their strict forms. Short and octal IPv4 forms (`127.1`,
// `010.0.0.1`) are refused, because programs disagree about their meaning.

import ipaddr from 'ipaddr.js'
import type { Network } from '../../core/index.ts'

/** ipaddr.js also takes zones, and groups of more than four digits. */
const NOT_STRICT = /%|[\da-f]{5}/i
/** The last 4 bytes of an IPv6 address may be written as an IPv4 address. */
const DOTTED_END = /^(.*:)([^:]*\.[^:]*)$/

/** Parses an IP address to its 4 or 16 bytes, or undefined. Zones (`%eth0`) are refused. */
export function parseIp(text: string): Uint8Array | undefined {
  if (!text.includes(':')) return parseIpv4(text)
  const [, groups, dotted] = DOTTED_END.exec(text) ?? []
  if (dotted === undefined) return parseIpv6(text)
  // ipaddr.js would take octal numbers there, and read `::1.2.3.4` as `::ffff:1.2.3.4`.
  const [start, end] = [parseIpv6(`${groups}0:0`), parseIpv4(dotted)]
  return start && end && Uint8Array.of(...start.subarray(0, 12), ...end)
}

function parseIpv4(text: string): Uint8Array | undefined {
  if (!ipaddr.IPv4.isValidFourPartDecimal(text)) return undefined
  return Uint8Array.from(ipaddr.IPv4.parse(text).toByteArray())
}

function parseIpv6(text: string): Uint8Array | undefined {
  if (NOT_STRICT.test(text) || !ipaddr.IPv6.isValid(text)) return undefined
  return Uint8Array.from(ipaddr.IPv6.parse(text).toByteArray())
}

/** Parses a CIDR block, or an address as a block of one; undefined if it is neither. */
export function parseNetwork(text: string): Network | undefined {
  const [address = '', bits, ...rest] = text.split('/')
  const ip = parseIp(address)
  if (ip === undefined || rest.length > 0) return undefined
  const prefixBits = bits === undefined ? ip.length * 8 : /^\d{1,3}$/.test(bits) ? Number(bits) : -1
  return prefixBits >= 0 && prefixBits <= ip.length * 8 ? { ip, prefixBits } : undefined
}
