// Chooses the address to advertise: the configured one, else the bound one. If the sockets are
// bound to all addresses, it is the one of this machine that others are most likely to reach.

import { Address, HearsayError } from '../core/index.ts'
import { ipKind, parseIp } from './address-text.ts'
import { chooseAddress, INNER_PENALTY } from './choose-address.ts'
import { type MachineAddress, machineAddresses } from './interfaces.ts'
import { type NameService, systemNames } from './names.ts'
import { isLoopback, ownAddresses } from './own-names.ts'

export type { MachineAddress }

/** The address that other members use, and how it was chosen. */
export interface Advertised {
  readonly address: Address
  /** A warning for the user about the choice, if there is a reason for one. */
  readonly warning: string | undefined
  /** Why this one, and which others there are; undefined if there was no choice. */
  readonly reason?: string | undefined
  /** How doubtful it is that others reach a chosen address: 0 is best. */
  readonly penalty?: number | undefined
  /** The route to the seeds begins at this address. */
  readonly isRouted?: boolean | undefined
}

/** The address families that the sockets support. */
export interface Families {
  readonly ipv4: boolean
  readonly ipv6: boolean
}

/** The parts of the machine that `advertiseConfigured` uses; tests replace them. */
export interface AdvertiseOptions {
  /** The families of the sockets, if `bound` does not tell all of them. */
  readonly families?: Families | undefined
  readonly names?: NameService | undefined
  readonly addresses?: (() => readonly MachineAddress[]) | undefined
  /** The address that is advertised now; it stays if the name still has it among others. */
  readonly present?: Address | undefined
}

/** Resolves the configured address; the port defaults to the bound one. Throws `HEARSAY_CONFIG`. */
export async function advertiseConfigured(
  host: string | undefined,
  port: number | undefined,
  bound: Address,
  options: AdvertiseOptions = {},
): Promise<Advertised> {
  const { addresses = machineAddresses, families = familiesOf(bound) } = options
  const automatic = () => {
    const found = advertiseBound(bound, addresses, families)
    return { ...found, address: new Address(found.address.ip, port ?? bound.port) }
  }
  if (host === undefined) return automatic()
  const ip = parseIp(host)
  if (ip !== undefined) {
    return { address: new Address(dialable(ip, host), port ?? bound.port), warning: undefined }
  }
  const best = bestOf(await ipsOf(host, options.names ?? systemNames()), families, options.present)
  if (isLoopback(best) && !isLoopback(bound.ip) && host !== 'localhost') {
    const instead = automatic()
    const warning = `advertise: ${host} resolves to ${new Address(best, 0).host} on this machine (see the hosts file), which other machines cannot reach; advertises ${instead.address.host} instead`
    return { ...instead, warning }
  }
  const address = new Address(dialable(best, host), port ?? bound.port)
  return {
    address,
    warning: familyWarning(host, address, families),
    reason: `the address of ${host}`,
  }
}

function dialable(ip: Uint8Array, host: string): Uint8Array {
  const kind = ipKind(ip)
  if (kind !== 'unspecified' && kind !== 'multicast') return ip
  throw wrongAdvertise(
    `other members cannot reach ${host}; give an address of this machine that they can reach`,
  )
}

function wrongAdvertise(problem: string, cause?: unknown): HearsayError {
  const text = `advertise: ${problem}`
  return new HearsayError('HEARSAY_CONFIG', text, { cause, problems: [text] })
}

async function ipsOf(host: string, names: NameService): Promise<readonly Uint8Array[]> {
  const problem = `the name ${host} cannot be resolved; give an IP address`
  const ips = await ownAddresses(host, names).catch((cause: unknown) => {
    throw wrongAdvertise(problem, cause)
  })
  if (ips.length === 0) throw wrongAdvertise(problem)
  return ips
}

/** Prefers an address that others can dial: no loopback, and a family that the sockets support. */
function bestOf(
  ips: readonly Uint8Array[],
  { ipv4, ipv6 }: Families,
  present?: Address,
): Uint8Array {
  const cost = (ip: Uint8Array) =>
    (isLoopback(ip) ? 8 : 0) +
    ((ip.length === 4 ? ipv4 : ipv6) ? 0 : 4) +
    (ip.length === 4 ? 0 : 2) +
    (present?.equals(new Address(ip, present.port)) ? 0 : 1)
  return ips.toSorted((one, other) => cost(one) - cost(other))[0] ?? new Uint8Array(4)
}

function familyWarning(host: string, { isIpv4 }: Address, families: Families): string | undefined {
  if (isIpv4 ? families.ipv4 : families.ipv6) return undefined
  const [has, bound] = isIpv4 ? ['IPv4', 'IPv6'] : ['IPv6', 'IPv4']
  return `advertise: ${host} has only ${has} addresses, but this node is bound to ${bound}; bind :: to use both`
}

/** 0.0.0.0 accepts only IPv4, :: accepts both. */
function familiesOf({ ip, isIpv4 }: Address): Families {
  return { ipv4: isIpv4 || ipKind(ip) === 'unspecified', ipv6: !isIpv4 }
}

/** Returns the bound address, or the best one of this machine if all are bound. */
export function advertiseBound(
  bound: Address,
  addresses: () => readonly MachineAddress[],
  families: Families = familiesOf(bound),
): Advertised {
  if (ipKind(bound.ip) !== 'unspecified') return { address: bound, warning: undefined }
  const all = addresses()
  // A node that is bound to :: prefers IPv6.
  const ipv6 = bound.isIpv4 ? undefined : chooseAddress(all, { ipv4: false, ipv6: true })
  const choice =
    ipv6 !== undefined && ipv6.penalty < INNER_PENALTY ? ipv6 : chooseAddress(all, families)
  if (choice !== undefined) {
    const { ip, reason, penalty } = choice
    return { address: new Address(ip, bound.port), warning: undefined, reason, penalty }
  }
  const warning =
    'this machine has only loopback addresses, so nodes on other machines cannot reach this one; a later address is used automatically, or set advertise'
  const address = new Address(Uint8Array.of(127, 0, 0, 1), bound.port)
  return {
    address,
    warning,
    reason: 'there are only loopback addresses',
    penalty: Number.POSITIVE_INFINITY,
  }
}
