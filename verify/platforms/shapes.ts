// The network shapes of the platforms in docs/platforms.md. Each function receives the number of a host, from 1.

import type { NodeOptions } from 'hearsay'
import type { Entry } from '../support/name-server.ts'

export interface Shape {
  /** Shell commands that set up `eth0` and the firewall. */
  readonly network: (host: number) => string
  readonly options?: (host: number) => NodeOptions
  /** Default: `app.internal` has the IPv4 addresses of all hosts. */
  readonly names?: Readonly<Record<string, Entry>>
  /** The names exist only after the instance is ready. */
  readonly listsOnlyHealthy?: true
  readonly hasSidecar?: true
  /** No instance may become ready, and each must give this reason. */
  readonly failsWith?: RegExp
}

export const HOSTS = [1, 2, 3]
export const SIDECAR_PORT = 15_006
export const ipv4Of = (host: number) => `10.7.0.${host}`
const ipv6Of = (host: number) => `fdaa::${host}`

const flat = (host: number) => `ip addr add ${ipv4Of(host)}/24 dev eth0`
const ipv6 = (host: number) =>
  `ip addr add ${ipv6Of(host)}/64 dev eth0 nodad; ip link set eth0 mtu 1420`
/** The default route leads to no other host. */
const isolated = (
  host: number,
) => `ip link add out0 type veth peer name out1; ip link set out0 up; ip link set out1 up
  ip addr add 172.19.${host}.2/29 dev out0; ip route add default via 172.19.${host}.1`
const rule = (type: string, hook: string, text: string) =>
  `nft 'add table ip t; add chain ip t ${hook} { type ${type} hook ${hook} priority 0; }; add rule ip t ${hook} iifname eth0 ${text}'`
const drop = (what: string) => rule('filter', 'input', `${what} drop`)
const forward = (what: string, to: string) => rule('nat', 'prerouting', `${what} dnat to ${to}`)
const meshed = (host: number) =>
  `${flat(host)}; ${forward('tcp dport 7946', `${ipv4Of(host)}:${SIDECAR_PORT}`)}`

const NO_UDP = drop('meta l4proto udp')
const NO_INBOUND = drop('ct state new')
const IPV6_NAMES = { 'app.internal': { aaaa: HOSTS.map(ipv6Of) } }
const WEB_NAMES = { 'app.internal': { a: [1, 2].map(ipv4Of) } }
const hostPort = (host: number) => 32_000 + host

export const SHAPES: Readonly<Record<string, Shape>> = {
  flat: { network: flat },
  sidecar: { network: meshed, hasSidecar: true },
  'sidecar-no-udp': {
    network: (host) => `${meshed(host)}; ${NO_UDP}`,
    options: () => ({ tcpOnly: true }),
    hasSidecar: true,
  },
  'no-udp': { network: (host) => `${flat(host)}; ${NO_UDP}` },
  'healthy-only': {
    network: flat,
    listsOnlyHealthy: true,
    options: () => ({ aloneAfterMs: 1000 }),
  },
  'mapped-ports': {
    network: (host) =>
      `${flat(host)}; ${forward(`tcp dport ${hostPort(host)}`, `${ipv4Of(host)}:7946`)}`,
    options: (host) => ({
      join: 'srv:app.internal',
      advertise: `${ipv4Of(host)}:${hostPort(host)}`,
      tcpOnly: true,
    }),
    names: {
      'app.internal': {
        srv: HOSTS.map((host) => ({ name: `task-${host}.internal`, port: hostPort(host) })),
      },
      ...Object.fromEntries(HOSTS.map((host) => [`task-${host}.internal`, { a: [ipv4Of(host)] }])),
    },
  },
  ipv6: { network: (host) => `${ipv6(host)}; ${isolated(host)}`, names: IPV6_NAMES },
  'dual-stack': {
    network: (host) => `${flat(host)}; ${ipv6(host)}; ${isolated(host)}`,
    names: { 'app.internal': { a: HOSTS.map(ipv4Of), aaaa: HOSTS.map(ipv6Of) } },
  },
  registry: {
    network: (host) => `${flat(host)}; ${isolated(host)}`,
    options: () => ({ join: async () => HOSTS.map(ipv4Of) }),
    names: {},
  },
  worker: {
    network: (host) => (host === 3 ? `${flat(host)}; ${NO_INBOUND}` : flat(host)),
    options: (host) => ({ outboundOnly: host === 3 }),
    names: WEB_NAMES,
  },
  isolated: { network: (host) => `${flat(host)}; ${NO_INBOUND}`, failsWith: /no answer/ },
  'wrong-address': {
    network: (host) => `${ipv6(host)}; ${isolated(host)}`,
    options: (host) => ({ advertise: `172.19.${host}.2` }),
    names: IPV6_NAMES,
    failsWith: /no member answers at its advertised address/,
  },
}
