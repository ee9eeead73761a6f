// Resolves a name of this machine, for `bind` and `advertise`.

import { ipKind, parseIp } from './address-text.ts'
import { after } from './dns.ts'
import type { NameService } from './names.ts'

/** How long to wait for the name servers, which know the address that others use. */
const DNS_MS = 2_000

/**
 * Returns the addresses of a name, possibly none; rejects if the look-up fails. Debian's installer
 * writes the machine's own name as 127.0.1.1 into the hosts file. So if all addresses are loopback,
 * this also asks the name servers, which know the address that others use.
 */
export async function ownAddresses(
  host: string,
  names: NameService,
): Promise<readonly Uint8Array[]> {
  const ips = ipsIn(await names.lookup(host))
  if (host === 'localhost' || !ips.every(isLoopback)) return ips
  const late = after(DNS_MS, [])
  const asked = names.addresses(host).catch(() => [])
  return [...ips, ...ipsIn(await Promise.race([asked, late]))]
}

export const isLoopback = (ip: Uint8Array) => ipKind(ip) === 'loopback'

const ipsIn = (texts: readonly string[]) => texts.map(parseIp).filter((ip) => ip !== undefined)
