// The transport of Node.js: UDP and TCP on one port, as in memberlist. It finds the port to bind,
// and explains the problem if there is none.

import type dgram from 'node:dgram'
import type net from 'node:net'
import { Address, HearsayError, type StreamId } from '../core/index.ts'
import { codeOf } from '../host/base/thrown.ts'
import type { Logger, Transport, TransportListener } from '../host/index.ts'
import { ipKind, parseIp } from './address-text.ts'
import { nodeCrypto } from './builtins.ts'
import { chooseAddress } from './choose-address.ts'
import { FileWatch } from './files.ts'
import { machineAddresses } from './interfaces.ts'
import { systemNames } from './names.ts'
import { isLoopback, ownAddresses } from './own-names.ts'
import { bindTcp, closeServer, Tcp } from './tcp.ts'
import { bindUdp, Udp } from './udp.ts'

/** The port of memberlist, Serf and hearsay. */
export const DEFAULT_PORT = 7946
/** Without the option `port`, a node takes the first free port up to this one. */
export const LAST_DEFAULT_PORT = 7965

/** How many ports to try for port 0, and how many of them the system chooses. */
const PAIR_TRIES = 40
const SYSTEM_TRIES = 10
/** The dynamic ports of RFC 6335, which belong to no service. */
const DYNAMIC_PORTS = { first: 49_152, count: 16_384 }
/** How messages name the default address. */
const ANY_HOST = '0.0.0.0'
/** The ports that nodes of this process have ever bound. A development server may also reload this module. */
const USED_PORTS = Symbol.for('hearsay.used-ports')
/** Outside Windows, Deno's TCP server on `::` also takes IPv4, so the two families cannot share a port. */
const IGNORES_IPV6_ONLY = 'deno' in process.versions && process.platform !== 'win32'
const ONLY_IPV6 =
  'bind: under Deno, this address serves only IPv6; bind 0.0.0.0 if other members advertise IPv4'
const RELOAD_ADVICE =
  '. An earlier node of this process may be the cause: hot reload, as in Vite or next dev, leaves one running at each save; keep the node on globalThis, and await its leave() first'

/** Where a transport listens, and its limits. */
export interface NodeTransportOptions {
  /**
   * An IP address, or a name of this machine. `0.0.0.0` accepts only IPv4; `::` accepts IPv4 and
   * IPv6. So does the default, for which `bound` is 0.0.0.0 unless the machine has only IPv6.
   */
  readonly host?: string | undefined
  /** 0 lets the system choose; undefined takes the first free one from 7946 to 7965. */
  readonly port?: number | undefined
  readonly dialTimeoutMs?: number | undefined
  /** Milliseconds of a monotonic clock. */
  readonly now: () => number
  /** Receives an error when this process cannot open more files. */
  readonly logger?: Logger | undefined
}

/** A transport that knows which address families it supports. */
export interface BoundTransport extends Transport {
  readonly families: { readonly ipv4: boolean; readonly ipv6: boolean }
}

/** Binds all sockets. Throws `HEARSAY_BIND_FAILED` with the next step. */
export async function bindNodeTransport(options: NodeTransportOptions): Promise<BoundTransport> {
  const ips = await ipsOf(options)
  const bindAt = (port: number) => bindSockets(ips, port, options)
  if (options.port === 0) return await bindAnyPort(bindAt, options)
  if (options.port !== undefined) return await bindFirst([options.port], bindAt, options)
  const count = LAST_DEFAULT_PORT - DEFAULT_PORT + 1
  return await bindFirst(
    Array.from({ length: count }, (_, i) => DEFAULT_PORT + i),
    bindAt,
    options,
  )
}

type BindAt = (port: number) => Promise<NodeTransport>

/**
 * Lets TCP choose a port, and tries again if that port is taken for UDP. Windows assigns TCP ports
 * in a row and reserves whole ranges for UDP, so the later tries take random ports.
 */
async function bindAnyPort(
  bindAt: BindAt,
  { host = ANY_HOST }: NodeTransportOptions,
): Promise<NodeTransport> {
  let last: unknown
  for (let tries = 0; tries < PAIR_TRIES; tries++) {
    try {
      return await bindAt(tries < SYSTEM_TRIES ? 0 : randomPort())
    } catch (error) {
      if (!isBusy(error)) throw bindFailed(error, adviceFor(error, host, 0))
      last = error
    }
  }
  throw bindFailed(
    last,
    `found no port that is free for both TCP and UDP in ${PAIR_TRIES} tries; bind a port of your choice`,
  )
}

function randomPort(): number {
  return DYNAMIC_PORTS.first + nodeCrypto().randomInt(DYNAMIC_PORTS.count)
}

async function bindFirst(
  ports: readonly number[],
  bindAt: BindAt,
  options: NodeTransportOptions,
): Promise<NodeTransport> {
  const host = options.host ?? ANY_HOST
  const used: Set<number> = Reflect.get(globalThis, USED_PORTS) ?? new Set()
  Reflect.set(globalThis, USED_PORTS, used)
  let last: unknown
  for (const port of ports) {
    try {
      const transport = await bindAt(port)
      used.add(port)
      return transport
    } catch (error) {
      if (!isBusy(error)) throw bindFailed(error, adviceFor(error, host, port))
      last = error
    }
  }
  const first = ports[0] ?? DEFAULT_PORT
  const more = ports.some((port) => used.has(port)) ? RELOAD_ADVICE : ''
  const which = ports.length > 1 ? `all ports from ${first} to ${ports.at(-1)}` : `port ${first}`
  throw bindFailed(
    last,
    `${which} on ${host} ${ports.length > 1 ? 'are' : 'is'} in use by another process; stop it, or bind another port (0 takes any free one)${more}`,
  )
}

/**
 * Binds a pair of sockets for each address, all on one port. Only the first address must work: the
 * second is of the other family, which this machine may not have.
 */
async function bindSockets(
  ips: readonly Uint8Array[],
  port: number,
  options: NodeTransportOptions,
): Promise<NodeTransport> {
  const pairs: SocketPair[] = []
  for (const ip of ips) {
    const pair = await bindPair(new Address(ip, 0).host, pairs[0]?.port ?? port).catch(
      async (error: unknown) => {
        if (pairs.length > 0 && (!isBusy(error) || IGNORES_IPV6_ONLY)) return undefined
        await Promise.all(pairs.map(closePair))
        throw error
      },
    )
    if (pair !== undefined) pairs.push(pair)
  }
  if (IGNORES_IPV6_ONLY && options.host !== undefined && pairs.length < ips.length)
    options.logger?.warn({ bind: options.host }, ONLY_IPV6)
  const bound = new Address(ips[0] ?? ANY_IPV4, pairs[0]?.port ?? port)
  return new NodeTransport(bound, pairs, options)
}

interface SocketPair {
  readonly port: number
  readonly isIpv4: boolean
  readonly server: net.Server
  readonly socket: dgram.Socket
}

async function bindPair(host: string, port: number): Promise<SocketPair> {
  const server = await bindTcp(host, port)
  const bound = server.address()
  const shared = bound !== null && typeof bound === 'object' ? bound.port : port
  try {
    const socket = await bindUdp(host, shared)
    return { port: shared, isIpv4: !host.includes(':'), server, socket }
  } catch (error) {
    await closeServer(server)
    throw error
  }
}

async function closePair({ server, socket }: SocketPair): Promise<void> {
  socket.close()
  await closeServer(server)
}

const ANY_IPV4 = new Uint8Array(4)
const ANY_IPV6 = new Uint8Array(16)

/** Returns the addresses to bind: one, or all of both families with the more useful one first. */
async function ipsOf({ host, logger }: NodeTransportOptions): Promise<readonly Uint8Array[]> {
  if (host === undefined) {
    const best = chooseAddress(machineAddresses(), { ipv4: true, ipv6: true })
    return best?.ip.length === 16 ? [ANY_IPV6, ANY_IPV4] : [ANY_IPV4, ANY_IPV6]
  }
  const ip = parseIp(host) ?? (await ipOfName(host, logger))
  return ip.length === 16 && ipKind(ip) === 'unspecified' ? [ANY_IPV6, ANY_IPV4] : [ip]
}

/** Returns the first address of a name that others can reach; a loopback one if there is none. */
async function ipOfName(host: string, logger: Logger | undefined): Promise<Uint8Array> {
  const found = await ownAddresses(host, systemNames()).catch((cause: unknown) => {
    throw bindFailed(cause, `the name ${host} has no address; bind an IP address of this machine`)
  })
  const [first] = found
  if (first === undefined) {
    throw bindFailed(
      undefined,
      `the name ${host} has no address that this machine can bind; bind an IP address of this machine`,
    )
  }
  if (host === 'localhost' || !isLoopback(first)) return first
  const own = new Set(machineAddresses().map(({ address }) => address))
  const outside = found.find((ip) => !isLoopback(ip) && own.has(new Address(ip, 0).host))
  if (outside !== undefined) return outside
  const bind = new Address(first, 0).host
  const text = `bind: ${host} resolves to ${bind} (see the hosts file), which other machines cannot reach; bind an IP address, or leave the option out for all addresses`
  logger?.warn({ bind }, text)
  return first
}

function adviceFor(error: unknown, host: string, port: number): string {
  switch (codeOf(error)) {
    case 'EACCES':
      return `not allowed to open port ${port} on ${host}; choose a port above 1023`
    case 'EADDRNOTAVAIL':
      return `${host} is not an address of this machine; bind one of its addresses, or 0.0.0.0 for all`
    default:
      return `could not open ${port === 0 ? 'a port' : `port ${port}`} on ${host}`
  }
}

const NEEDS_NET = 'node --permission refuses the network; add --allow-net'

function bindFailed(cause: unknown, what: string): HearsayError {
  const code = codeOf(cause)
  const problem = code === 'ERR_ACCESS_DENIED' ? NEEDS_NET : what
  const text = code === '' ? problem : `${problem} (${code})`
  return new HearsayError('HEARSAY_BIND_FAILED', text, { cause, reason: code })
}

/** Windows reports EACCES if another process has exclusive use of a port. */
function isBusy(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'EADDRINUSE' || (code === 'EACCES' && process.platform === 'win32')
}

class NodeTransport implements BoundTransport {
  readonly bound: Address
  /** The address families that packets and streams can use. */
  readonly families: { readonly ipv4: boolean; readonly ipv6: boolean }
  readonly #udp: Udp
  readonly #tcp: Tcp

  constructor(bound: Address, pairs: readonly SocketPair[], options: NodeTransportOptions) {
    const { logger, now, dialTimeoutMs = 10_000 } = options
    const ipv4 = pairs.find((pair) => pair.isIpv4)?.socket
    const ipv6 = pairs.find((pair) => !pair.isIpv4)?.socket
    const files = logger === undefined ? undefined : new FileWatch({ logger, now })
    this.bound = bound
    this.families = { ipv4: ipv4 !== undefined, ipv6: ipv6 !== undefined }
    this.#udp = new Udp({ ipv4, ipv6 }, now)
    this.#tcp = new Tcp(
      pairs.map(({ server }) => server),
      { dialTimeoutMs, files },
    )
  }

  listen(listener: TransportListener): void {
    this.#udp.listen(listener)
    this.#tcp.listen(listener)
  }

  send(to: Address, bytes: Uint8Array): void {
    this.#udp.send(to, bytes)
  }

  holdsPackets(): boolean {
    return this.#udp.holdsPackets
  }

  open(stream: StreamId, to: Address): void {
    this.#tcp.open(stream, to)
  }

  keep(stream: StreamId): void {
    this.#tcp.keep(stream)
  }

  lend(stream: StreamId): void {
    this.#tcp.lend(stream)
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    this.#tcp.write(stream, bytes)
  }

  writeAll(stream: StreamId, parts: readonly Uint8Array[]): void {
    this.#tcp.writeAll(stream, parts)
  }

  close(stream: StreamId): void {
    this.#tcp.close(stream)
  }

  async shutdown(): Promise<void> {
    await Promise.all([this.#udp.close(), this.#tcp.shutdown()])
  }

  counters(): Readonly<Record<string, number>> {
    return { ...this.#udp.counters(), ...this.#tcp.counters() }
  }
}
