// Chooses the address to advertise if the sockets are bound to all addresses. The choice depends
// only on the addresses and their properties, not on their order.

import { ipKind, parseIp } from './address-text.ts'
import type { MachineAddress } from './interfaces.ts'

/** The chosen address, why it was chosen, and which others there are. */
export interface Choice {
  readonly ip: Uint8Array
  /** `eth0, the interface of the default route; also there: docker0 172.17.0.1` */
  readonly reason: string
  /** How doubtful it is that others reach it: 0 is best, and the lowest one wins. */
  readonly penalty: number
}

/** Interfaces of containers, virtual machines and VPNs, by their usual names. */
const INNER_NAMES: readonly RegExp[] = [
  /^(docker|veth|cni|flannel|cali|tunl|vxlan|cilium|lxc|lxd|incus|podman|nerdctl|weave|datapath)/i,
  /^(kube|nodelocaldns|ovs|ovn|antrea|eni[0-9a-f]{5,}|br-[0-9a-f]{4,}$|br-int|nomad|dummy|ifb|sit\d|gre\d)/i,
  /^(virbr|vnet|vboxnet|virtualbox|vmnet|vmware|vmenet|vethernet|mpqemubr|bridge1\d\d|awdl|llw|ap1)/i,
  /^(tun|tap|wg|utun|ppp|ipsec|tailscale|zt|zerotier|wireguard|openvpn|nordlynx|wt0|nebula|ham\d)/i,
  /^(cloudflare|cscotun|gpd|vpn|teredo|isatap|6to4|ip6tnl|erspan|vti|xfrm|hamachi|proton|mullvad)/i,
]
/** Bridges that may have the machine's own address; then the default route uses them. */
const BRIDGE_NAME = /^(br|vmbr|bridge)\d*\b/i
/** The gateway of every machine behind the built-in router of VirtualBox and QEMU. */
const SHARED_GATEWAY = '10.0.2.2'
const NO_MAC = '00:00:00:00:00:00'

/** An address that others may dial. */
export interface Candidate extends MachineAddress {
  readonly ip: Uint8Array
  /** Reasons against it as numbers, the most important first. */
  readonly rank: readonly number[]
}

/** From this penalty on, an address belongs to containers, virtual machines or VPNs. */
export const INNER_PENALTY = 2

/** Returns the addresses that others may dial, the best first. */
export function rankAddresses(
  addresses: readonly MachineAddress[],
  { ipv4, ipv6 }: { readonly ipv4: boolean; readonly ipv6: boolean },
): readonly Candidate[] {
  const candidates = addresses.flatMap((one) => candidateOf(one)).sort(compare)
  return candidates.filter(({ ip }) => (ip.length === 4 ? ipv4 : ipv6))
}

export const penaltyOf = ({ rank: [penalty = 0] }: Candidate) => penalty

/** Chooses an address; undefined if the machine has none beyond loopback in these families. */
export function chooseAddress(
  addresses: readonly MachineAddress[],
  families: { readonly ipv4: boolean; readonly ipv6: boolean },
): Choice | undefined {
  const [best, ...rest] = rankAddresses(addresses, families)
  if (best === undefined) return undefined
  const others = rest.map(({ name, address }) =>
    name === undefined ? address : `${name} ${address}`,
  )
  const also = others.length === 0 ? '' : `; other addresses: ${listed(others)}`
  const where = best.name === undefined ? '' : `${best.name}, `
  return { ip: best.ip, reason: `${where}${whyFirst(best, rest)}${also}`, penalty: penaltyOf(best) }
}

const OTHERS_SHOWN = 4

function listed(others: readonly string[]): string {
  const more = others.length - OTHERS_SHOWN
  return `${others.slice(0, OTHERS_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}

function candidateOf(one: MachineAddress): readonly Candidate[] {
  const ip = parseIp(one.address)
  if (ip === undefined) return []
  const kind = ipKind(ip)
  // An IPv6 link-local address is useless without the name of the interface.
  const isUseless = kind === 'loopback' || kind === 'unspecified' || kind === 'multicast'
  if (isUseless || (kind === 'link-local' && ip.length === 16)) return []
  return [{ ...one, ip, rank: rankOf(one, ip) }]
}

/** Returns the reasons against an address as numbers; smaller is better. */
function rankOf(one: MachineAddress, ip: Uint8Array): readonly number[] {
  const kind = ipKind(ip)
  return [
    kind === 'link-local' ? PENALTY.linkLocal : interfacePenalty(one),
    ip.length === 4 ? 0 : 1,
    isCarrierGrade(ip) ? 2 : kind === 'private' ? 0 : 1,
    one.gateway === undefined ? 1 : 0,
    floatingSigns(one),
    one.isPassing ? 1 : 0,
  ]
}

/** Counts the signs of an address that moves between machines (keepalived, load balancers). */
export function floatingSigns({ address, cidr, isSecondary }: MachineAddress): number {
  const hasNoNetwork = cidr?.endsWith(address.includes(':') ? '/128' : '/32')
  return (hasNoNetwork ? 1 : 0) + (isSecondary ? 1 : 0)
}

/** Penalties for kinds of addresses; a lower number is better. */
const PENALTY = { none: 0, tunnel: 1, shared: 1, inner: INNER_PENALTY, loopback: 3, linkLocal: 4 }

function interfacePenalty({ internal, name = '', mac, gateway, isBridge }: MachineAddress): number {
  if (internal) return PENALTY.loopback
  if (INNER_NAMES.some((pattern) => pattern.test(name))) return PENALTY.inner
  const isRouted = gateway !== undefined
  if ((isBridge || BRIDGE_NAME.test(name)) && !isRouted) return PENALTY.inner
  if (gateway === SHARED_GATEWAY) return PENALTY.shared
  return mac === NO_MAC ? PENALTY.tunnel : PENALTY.none
}

/** 100.64.0.0/10 is the internal network of an internet provider, or Tailscale's. */
const isCarrierGrade = ([a = 0, b = 0, ...rest]: Uint8Array) =>
  rest.length === 2 && a === 100 && b >= 64 && b < 128

function compare(one: Candidate, other: Candidate): number {
  const at = firstDifference(one, other)
  if (at !== undefined) return (one.rank[at] ?? 0) - (other.rank[at] ?? 0)
  // Put eth2 before eth10, and then the smaller address first.
  const byName = (one.name ?? '').localeCompare(other.name ?? '', 'en', { numeric: true })
  return byName === 0 ? Buffer.compare(one.ip, other.ip) : byName
}

function firstDifference(one: Candidate, other: Candidate): number | undefined {
  const at = one.rank.findIndex((value, i) => value !== other.rank[i])
  return at < 0 ? undefined : at
}

const WHY: readonly string[] = [
  'the others belong to containers, virtual machines or VPNs',
  'IPv4 is preferred to IPv6',
  'a private address is preferred to a public one',
  'the interface of the default route',
  'the others can move to another machine',
  'the others are temporary',
]

function whyFirst(best: Candidate, [next]: readonly Candidate[]): string {
  if (next === undefined) return 'the only address except loopback'
  if (best.gateway !== undefined) return 'the interface of the default route'
  return WHY[firstDifference(best, next) ?? -1] ?? 'the first of several equivalent addresses'
}
