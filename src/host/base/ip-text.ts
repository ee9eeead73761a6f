// Parses IP addresses and CIDR blocks. Short and octal IPv4 forms (`127.1`, `010.0.0.1`) are refused,
// because programs disagree about their meaning.

import type { Network } from '../../core/index.ts'

const IPV4 = /^(?:(?:0|[1-9]\d{0,2})\.){3}(?:0|[1-9]\d{0,2})$/
const GROUP = /^[\da-f]{1,4}$/i

/** Parses an IP address to its 4 or 16 bytes, or undefined. Zones (`%eth0`) are refused. */
export function parseIp(text: string): Uint8Array | undefined {
  if (IPV4.test(text)) {
    const bytes = text.split('.').map(Number)
    return bytes.every((byte) => byte <= 255) ? Uint8Array.from(bytes) : undefined
  }
  return parseIpv6(text)
}

function parseIpv6(text: string): Uint8Array | undefined {
  const [head = '', tail, ...others] = text.split('::')
  if (others.length > 0 || !text.includes(':')) return undefined
  const start = ipv6Groups(head, tail === undefined)
  const end = ipv6Groups(tail ?? '', true)
  const missing = 16 - (start?.length ?? 0) - (end?.length ?? 0)
  // `::` stands for one group of zeros or more.
  if (!start || !end || (tail === undefined ? missing !== 0 : missing < 2)) return undefined
  return Uint8Array.from([...start, ...new Array<number>(missing).fill(0), ...end])
}

/** The bytes of groups such as `2001:db8`; the last group of an address may be an IPv4 address. */
function ipv6Groups(text: string, isLast: boolean): readonly number[] | undefined {
  if (text === '') return []
  const groups = text.split(':')
  const ipv4 = isLast && text.includes('.') ? parseIp(groups.pop() ?? '') : Uint8Array.of()
  if (ipv4 === undefined || !groups.every((group) => GROUP.test(group))) return undefined
  return [
    ...groups.map((group) => Number.parseInt(group, 16)).flatMap((one) => [one >> 8, one & 0xff]),
    ...ipv4,
  ]
}

/** Parses a CIDR block, or an address as a block of one; undefined if it is neither. */
export function parseNetwork(text: string): Network | undefined {
  const [address = '', bits, ...rest] = text.split('/')
  const ip = parseIp(address)
  if (ip === undefined || rest.length > 0) return undefined
  const prefixBits = bits === undefined ? ip.length * 8 : /^\d{1,3}$/.test(bits) ? Number(bits) : -1
  return prefixBits >= 0 && prefixBits <= ip.length * 8 ? { ip, prefixBits } : undefined
}
