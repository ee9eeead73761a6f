// Sends each packet by UDP or through a tunnel, and changes between the two. A missed ping leads to more
// pings, their loss to a tunnel, and only a failed check beside that tunnel to TCP.
//
// An address uses UDP, is being checked, or uses TCP (tcp-routes.ts). Invariant: missed pings alone
// change no route, since a busy member misses them too. TCP may become the blocked protocol later. So
// UDP gets a copy of each packet while its tunnel is unusable or silent, unless an option forbids UDP.

import type { Address, Config, MemberView, Millis } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Clock } from '../base/clock.ts'
import type { Transport } from '../base/transport.ts'
import { TcpRoutes } from './tcp-routes.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'
import type { TunnelPeers } from './tunnel-peers.ts'
import type { TunnelPool } from './tunnel-pool.ts'
import { UdpChecks, type UdpVerdict } from './udp-checks.ts'

interface PacketRouterParts {
  readonly clock: Clock
  readonly config: Config
  readonly logger: Logger
  readonly transport: Transport
  readonly peers: TunnelPeers
  readonly pool: TunnelPool
  /** Whether this node wants all packets by TCP. */
  readonly isTcpOnly: () => boolean
  /** Pings a member; true if the time passes without an answer. */
  readonly isSilent: (name: string, timeoutMs: Millis) => Promise<boolean>
}

interface SentPacket {
  readonly to: Address
  readonly bytes: Uint8Array
  readonly atMs: Millis
}

const PINGS = 3
/** The share of the probe timeout that datagrams get before TCP may overtake them. */
const HEAD_START = 0.4
/** After a tunnel that was not needed, missed pings are ignored for so long. */
const FALSE_ALARM_MS = 10_000
const KEPT_PACKETS_MAX = 256
const FIRST_PACKETS_MS = 5000

export class PacketRouter {
  readonly counters = { tunnel_packets_sent_total: 0, tunnel_packets_dropped_total: 0 }
  readonly #parts: PacketRouterParts
  readonly #routes: TcpRoutes
  readonly #checks: UdpChecks
  /** Tunnels that get a check of UDP when they open. */
  readonly #toCheck = new WeakSet<Tunnel>()
  /** Packets sent before any has arrived. They are sent again by TCP, or a short script would lose its events. */
  #firstPackets: SentPacket[] | undefined = []
  /** Packets to leaves without a tunnel. A leaf becomes a member some round trips before its tunnels open. */
  #earlyPackets: SentPacket[] = []
  #isPinging = false
  #ignoreUntilMs = 0

  constructor(parts: PacketRouterParts) {
    this.#parts = parts
    this.#routes = new TcpRoutes(parts)
    this.#checks = new UdpChecks({
      ...parts,
      waitMs: parts.config.probeTimeoutMs * HEAD_START,
      tunnels: () => parts.pool.all,
      onVerdict: (tunnel, verdict) => this.#act(tunnel, verdict),
    })
  }

  usesTcp(to: Address): boolean {
    const { isTcpOnly, peers, pool } = this.#parts
    if (pool.find(to)?.hasBroughtPackets === true) return true
    return (isTcpOnly() || this.#routes.causeOf(to) !== undefined) && peers.takesTunnels(to)
  }

  send(to: Address, bytes: Uint8Array): void {
    const { peers, pool, transport } = this.#parts
    if (peers.isLeaf(to) && pool.find(to) === undefined) this.#keep(this.#earlyPackets, to, bytes)
    if (!this.usesTcp(to)) {
      if (this.#firstPackets !== undefined) this.#keep(this.#firstPackets, to, bytes)
      return transport.send(to, bytes)
    }
    const tunnel = pool.reach(to)
    if (tunnel?.sendPacket(bytes) === true) this.counters.tunnel_packets_sent_total++
    else this.counters.tunnel_packets_dropped_total++
    if (tunnel !== undefined) this.#check(tunnel)
    if (this.#needsCopy(tunnel)) transport.send(to, bytes)
  }

  /** Notes a received datagram; true if it is not meant for the core. */
  take(from: Address, bytes: Uint8Array): boolean {
    this.#firstPackets = undefined
    this.#routes.datagramArrived()
    // No check can take place while TCP is blocked.
    const state = this.#parts.pool.find(from)?.state
    if (state === 'connecting' || state === 'closed') this.#routes.useUdp(from)
    return this.#checks.take(bytes)
  }

  async pingMissed({ name, address }: MemberView): Promise<void> {
    const { clock, config, isSilent, pool } = this.#parts
    if (this.#isPinging || clock.now() < this.#ignoreUntilMs || this.usesTcp(address)) return
    this.#isPinging = true
    const pings = Array.from({ length: PINGS }, () => isSilent(name, config.probeTimeoutMs))
    const areAllLost = (await Promise.all(pings)).every(Boolean)
    this.#isPinging = false
    const tunnel = areAllLost ? pool.reach(address) : undefined
    if (tunnel !== undefined) this.#check(tunnel)
  }

  onOpen(tunnel: Tunnel): void {
    if (!this.#parts.isTcpOnly() && this.#toCheck.has(tunnel)) this.#checks.start(tunnel)
  }

  onMessage(tunnel: Tunnel, { kind }: TunnelMessage): void {
    if (kind === 'pong') this.#checks.pongReceived(tunnel)
    else if (kind === 'udp-blocked') this.#fallBack(tunnel.address)
    else if (kind === 'udp-works') this.#routes.useUdp(tunnel.address)
    else if (kind === 'tcp-only' || kind === 'outbound-only') {
      this.#checks.stop(tunnel)
      this.#routes.useTcp(tunnel.address, 'chosen')
      this.#sendEarlyPackets(tunnel.address)
    }
  }

  onClose(tunnel: Tunnel): void {
    this.#checks.stop(tunnel)
  }

  #keep(packets: SentPacket[], to: Address, bytes: Uint8Array): void {
    if (packets.push({ to, bytes, atMs: this.#parts.clock.now() }) > KEPT_PACKETS_MAX)
      packets.shift()
  }

  #sendEarlyPackets(address: Address): void {
    const { clock, config } = this.#parts
    const sinceMs = clock.now() - config.probeTimeoutMs
    const recent = this.#earlyPackets.filter(({ atMs }) => atMs >= sinceMs)
    this.#earlyPackets = recent.filter(({ to }) => !to.equals(address))
    for (const { to, bytes } of recent) if (to.equals(address)) this.send(to, bytes)
  }

  /** UDP gets a copy while the tunnel is in doubt, because TCP may be the blocked protocol by now. */
  #needsCopy(tunnel: Tunnel | undefined): boolean {
    const { clock, config } = this.#parts
    if (config.tcpOnly || config.outboundOnly) return false
    if (tunnel?.isUsable !== true) return true
    const silentMs = clock.now() - (tunnel.unansweredSinceMs ?? clock.now())
    return silentMs > config.probeTimeoutMs
  }

  #check(tunnel: Tunnel): void {
    if (this.#toCheck.has(tunnel) || this.#parts.isTcpOnly()) return
    this.#toCheck.add(tunnel)
    if (this.#routes.causeOf(tunnel.address) !== 'chosen') this.#checks.start(tunnel)
  }

  #act(tunnel: Tunnel, verdict: UdpVerdict): void {
    if (verdict === 'blocked') {
      tunnel.send('udp-blocked')
      return this.#fallBack(tunnel.address)
    }
    const isFalseAlarm = this.#routes.causeOf(tunnel.address) === undefined
    if (isFalseAlarm) this.#ignoreUntilMs = this.#parts.clock.now() + FALSE_ALARM_MS
    else if (verdict === 'lossy') return
    this.#checks.stop(tunnel)
    this.#routes.useUdp(tunnel.address)
    tunnel.send('udp-works')
    tunnel.end()
  }

  #fallBack(address: Address): void {
    const sinceMs = this.#parts.clock.now() - FIRST_PACKETS_MS
    const lost = this.#firstPackets?.filter(({ atMs }) => atMs >= sinceMs) ?? []
    this.#firstPackets = undefined
    this.#routes.useTcp(address, 'blocked')
    for (const { to, bytes } of lost) this.send(to, bytes)
  }
}
