// Sends each packet by UDP or through a tunnel, and changes between the two. A missed ping leads to more
// pings, their loss to a tunnel, and only a failed check beside that tunnel to TCP.
//
// An address uses UDP, is being checked, or uses TCP (tcp-routes.ts). Invariant: missed pings alone
// change no route, since a busy member misses them too. TCP may become the blocked protocol later. So
// UDP gets a copy of each packet while its tunnel is unusable or silent, unless an option forbids UDP.
//
// A node with a busy event loop may read fewer datagrams than arrive (backlog.ts), while one read of a tunnel takes
// hundreds of packets. It sends a packet through a tunnel to a sender, who then uses that tunnel until it ends.

import type { Address, Config, MemberView, Millis } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Clock } from '../../base/clock.ts'
import type { Transport } from '../../base/transport.ts'
import type { Backlog } from './backlog.ts'
import { TcpRoutes } from './tcp-routes.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'
import type { TunnelPeers } from './tunnel-peers.ts'
import { TUNNELS_KEPT, type TunnelPool } from './tunnel-pool.ts'
import { UdpChecks, type UdpVerdict } from './udp-checks.ts'

interface PacketRouterParts {
  readonly clock: Clock
  readonly config: Config
  readonly logger: Logger
  readonly transport: Transport
  readonly peers: TunnelPeers
  readonly pool: TunnelPool
  readonly backlog: Backlog
  /** Whether this node wants all packets by TCP. */
  readonly isTcpOnly: () => boolean
  /** The probe timeout, or more while this node is behind with its input. */
  readonly silenceMs: () => Millis
  /** Pings a member; true if the time passes without an answer. */
  readonly isSilent: (name: string, timeoutMs: Millis) => Promise<boolean>
}

interface SentPacket {
  readonly to: Address
  readonly bytes: Uint8Array
  readonly atMs: Millis
}

const PINGS = 3
/** The share of the probe timeout that the datagrams of an attempt get before TCP may overtake them. */
const HEAD_START = 0.2
/** After a tunnel that was not needed, missed pings are ignored for so long, unless UDP falls silent. */
const FALSE_ALARM_MS = 10_000
/** How long a tunnel relieves a backlog, and the pause before the next one, so that few senders get one. */
const RELIEF_MS = 30_000
const RELIEF_EVERY_MS = 20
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
  #nextReliefMs = 0

  constructor(parts: PacketRouterParts) {
    this.#parts = parts
    this.#routes = new TcpRoutes(parts)
    this.#checks = new UdpChecks({
      ...parts,
      waitMs: parts.config.probeTimeoutMs * HEAD_START,
      hasBacklog: () => parts.backlog.exists,
      isUdpSilent: () => this.#routes.isUdpSilent,
      tunnels: () => parts.pool.all,
      onVerdict: (tunnel, verdict) => this.#act(tunnel, verdict),
    })
  }

  usesTcp(to: Address): boolean {
    const { isTcpOnly, peers, pool } = this.#parts
    const tunnel = pool.find(to)
    if (tunnel?.hasBroughtPackets === true || tunnel?.reliefUntilMs !== undefined) return true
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
    this.#parts.backlog.datagramArrived()
    if (this.#parts.backlog.needsTunnels) this.#seekRelief(from)
    // No check is possible while TCP is blocked.
    const state = this.#parts.pool.find(from)?.state
    if (state === 'connecting' || state === 'closed') this.#routes.useUdp(from)
    return this.#checks.take(bytes)
  }

  /** The pings stay open during the check, so the answers of a distant member have several round trips to arrive. */
  async pingMissed(member: MemberView): Promise<void> {
    const { clock, config, isSilent, pool, silenceMs } = this.#parts
    const { name, address } = member
    const { isUdpSilent } = this.#routes
    const isIgnored = clock.now() < this.#ignoreUntilMs && !isUdpSilent
    if (this.#isPinging || isIgnored || !this.#mayTunnel(member) || this.usesTcp(address)) return
    this.#isPinging = true
    const pings = Array.from({ length: PINGS }, () => isSilent(name, config.tcpTimeoutMs))
    const areMissed = isUdpSilent || (await Promise.race([isSilent(name, silenceMs()), ...pings]))
    this.#isPinging = false
    const tunnel = areMissed ? pool.reach(address) : undefined
    if (tunnel === undefined) return
    this.#check(tunnel)
    const areLost = await Promise.race(pings)
    if (!areLost && tunnel.isDialled && !this.usesTcp(address)) this.#act(tunnel, 'lossy')
  }

  onOpen(tunnel: Tunnel): void {
    if (!this.#parts.isTcpOnly() && this.#toCheck.has(tunnel)) this.#checks.start(tunnel)
  }

  onMessage(tunnel: Tunnel, { kind, number }: TunnelMessage): void {
    if (kind === 'pong') this.#checks.pongReceived(tunnel, number === 1)
    // To the member, a lasting backlog of this node can look like a firewall.
    else if (kind === 'udp-blocked' && !this.#parts.backlog.isLasting)
      this.#fallBack(tunnel.address)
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

  #mayTunnel(member: MemberView): boolean {
    const { config } = this.#parts
    return member.hearsay && config.tcpPings && !config.strict
  }

  #seekRelief(from: Address): void {
    const { clock, peers, pool } = this.#parts
    if (clock.now() < this.#nextReliefMs || pool.find(from)?.reliefUntilMs !== undefined) return
    const member = peers.at(from)
    if (member?.status !== 'alive' || member.isLeaf || !this.#mayTunnel(member)) return
    this.#nextReliefMs = clock.now() + RELIEF_EVERY_MS
    const tunnel = pool.all.length < TUNNELS_KEPT ? pool.reach(from) : undefined
    if (tunnel !== undefined) this.#relieve(tunnel)
  }

  #relieve(tunnel: Tunnel): void {
    const { clock, config, isSilent, peers } = this.#parts
    if (tunnel.reliefUntilMs === undefined) this.#routes.log('backlog', tunnel.address)
    tunnel.reliefUntilMs = clock.now() + RELIEF_MS
    const member = peers.at(tunnel.address)
    if (member !== undefined) void isSilent(member.name, config.probeTimeoutMs)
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

  /** UDP gets a copy while the tunnel is unconfirmed, because TCP may be the blocked protocol by now. */
  #needsCopy(tunnel: Tunnel | undefined): boolean {
    const { clock, config } = this.#parts
    if (config.tcpOnly || config.outboundOnly) return false
    if (tunnel?.isUsable !== true) return true
    const silentMs = clock.now() - (tunnel.unansweredSinceMs ?? clock.now())
    return silentMs > this.#parts.silenceMs()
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
    if (verdict === 'overrun') return this.#relieve(tunnel)
    if (this.#parts.clock.now() < (tunnel.reliefUntilMs ?? 0)) return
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
