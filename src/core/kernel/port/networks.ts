// Tests whether an address is in the allowed networks (memberlist's CIDRsAllowed). An IPv4 address
// mapped into IPv6 counts as the IPv4 address.

import { type Address, isMappedIpv4 } from '../../base/address.ts'
import { type Config, DELEGATE_VERSIONS, type Network } from '../../contract/config.ts'
import type { CheckContext } from '../../wire/semantics.ts'
import { drop, log, type Port } from './parts.ts'

/** Allowed networks of one family and size, by the bytes that their addresses share. */
interface Blocks {
  readonly ipBytes: number
  readonly prefixBits: number
  readonly prefixes: Set<string>
}

/**
 * True for every address in one of `networks`; for all if there are none. Runs for each packet, so
 * it looks an address up once for each size of network, not for each network.
 */
export function networksTest(networks: readonly Network[]): (ip: Uint8Array) => boolean {
  if (networks.length === 0) return () => true
  const blocksBySize = new Map<string, Blocks>()
  for (const { ip, prefixBits } of networks) {
    const size = `${ip.length}/${prefixBits}`
    const blocks = blocksBySize.get(size) ?? {
      ipBytes: ip.length,
      prefixBits,
      prefixes: new Set(),
    }
    blocks.prefixes.add(prefixOf(ip, prefixBits))
    blocksBySize.set(size, blocks)
  }
  const sizes = [...blocksBySize.values()]
  return (ip) => {
    const plain = isMappedIpv4(ip) ? ip.subarray(12) : ip
    return sizes.some(
      ({ ipBytes, prefixBits, prefixes }) =>
        ipBytes === plain.length && prefixes.has(prefixOf(plain, prefixBits)),
    )
  }
}

/** The first bits of an address, one character a byte. */
function prefixOf(ip: Uint8Array, bits: number): string {
  let prefix = ''
  for (let bit = 0; bit < bits; bit += 8) {
    const mask = bit + 8 <= bits ? 0xff : (0xff << (bit + 8 - bits)) & 0xff
    prefix += String.fromCharCode((ip[bit >> 3] ?? 0) & mask)
  }
  return prefix
}

/**
 * Whether a packet or stream comes from outside the allowed networks; if so, counts and logs it.
 */
export function isOutside(parts: Port, from: Address): boolean {
  if (!parts.rules.checksSources || parts.check.ipAllowed?.(from.ip) !== false) return false
  drop(parts, 'addr')
  log(parts, 'warn', 'outside', OUTSIDE, { from: String(from) })
  return true
}

const OUTSIDE =
  'ignored somebody outside the allowed networks; if it is a member behind a gateway, allow that too'

/** The rules by which a node of this configuration accepts messages. */
export function checkContext(config: Config, allows: (ip: Uint8Array) => boolean): CheckContext {
  const { ip } = config.advertise
  const isLoopback = ip.length === 4 ? ip[0] === 127 : config.advertise.host === '::1'
  return {
    loopbackAllowed: isLoopback,
    strict: config.strict,
    dRange: { ...DELEGATE_VERSIONS[config.application] },
    ipAllowed: allows,
  }
}
