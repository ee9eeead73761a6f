// The transport that the core and the links use. It wraps that of the platform, and leads packets and
// streams through tunnels where the network does not carry them (decision 22).

import { isOfLink, streamIds } from '../../../core/base/stream-ids.ts'
import { pauseMs } from '../../../core/base/waits.ts'
import type { Address, Config, Millis, Notice, Reads, StreamId } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Commands } from '../../base/async/commands.ts'
import type { Clock } from '../../base/clock.ts'
import { Emitter } from '../../base/emitter.ts'
import type { MemberChange } from '../../base/part.ts'
import { payloadText } from '../../base/payload.ts'
import type { Transport, TransportInput, TransportListener } from '../../base/transport.ts'
import { Backlog } from './backlog.ts'
import { LeafTunnels } from './leaf-tunnels.ts'
import { OutboundMode } from './outbound-mode.ts'
import { PacketRouter } from './packet-router.ts'
import { Reachability } from './reachability.ts'
import { Redials } from './redials.ts'
import { SharedAddress } from './shared-address.ts'
import { TrialDials } from './trial-dials.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'
import { TunnelPeers } from './tunnel-peers.ts'
import { TunnelPool } from './tunnel-pool.ts'
import { TunnelledStreams } from './tunnelled-streams.ts'

interface TunnelTransportParts {
  readonly clock: Clock
  readonly config: Config
  readonly logger: Logger
  readonly machine: Reads
  readonly transport: Transport
  readonly commands: Commands
  /** Gives the reason why this node is not ready, or withdraws it. */
  readonly onProblem: (problem: string | undefined) => void
  readonly hasObstacle: () => boolean
  readonly onFailure: (error: unknown) => void
}

interface DirectDial {
  readonly to: Address
  readonly sinceMs: Millis
}

const TICK_MS_MIN = 1000

export class TunnelTransport implements Required<Omit<Transport, 'holdsPackets'>> {
  readonly bound: Address
  /** The address that is announced to other members. */
  advertised: string
  readonly backlog: Pick<Backlog, 'readingMs'>
  /** A gateway has dropped this worker's connections to a member, which cannot know that. */
  readonly forgotten = new Emitter<[name: string]>()
  readonly #parts: TunnelTransportParts
  readonly #peers: TunnelPeers
  readonly #pool: TunnelPool
  readonly #router: PacketRouter
  readonly #outbound: OutboundMode
  readonly #reachability: Reachability
  readonly #leaves: LeafTunnels
  /** The connections that this node has dialled, beside its tunnels. */
  readonly #direct = new Map<StreamId, DirectDial>()
  readonly #shared: SharedAddress
  readonly #trials: TrialDials
  readonly #redials: Redials
  readonly #streams = new TunnelledStreams((input) => this.#listener(input))
  #listener: TransportListener = () => {}

  constructor(parts: TunnelTransportParts) {
    const { commands, config, machine, transport } = parts
    this.bound = transport.bound
    this.advertised = config.advertise.toString()
    this.#parts = parts
    this.#peers = new TunnelPeers(machine, config.name)
    const backlog = new Backlog(parts)
    this.backlog = backlog
    const shared = {
      ...parts,
      peers: this.#peers,
      tell: commands.tell,
      isSilent: (name: string, timeoutMs: Millis) => this.#isSilent(name, timeoutMs),
      isTcpOnly: () => config.tcpOnly || this.#outbound.isOn,
      silenceMs: () =>
        pauseMs({ graceMs: machine.graceMs(parts.clock.now()) }, config.probeTimeoutMs),
      hasBacklog: () => backlog.exists,
      tickMs: Math.max(TICK_MS_MIN, 2 * config.probeTimeoutMs),
      ownAddress: () => machine.memberView(config.name)?.address ?? config.advertise,
      takeStreamId: streamIds('tunnel'),
    }
    const pool = new TunnelPool({
      ...shared,
      wire: machine.wire,
      isAwaited: (address) => this.#isAwaited(address),
      onOpen: (tunnel) => {
        this.#reachability.authenticated(tunnel.stream)
        this.#router.onOpen(tunnel)
        this.#outbound.onOpen(tunnel)
      },
      onMessage: (tunnel, message) => this.#onMessage(tunnel, message),
      onClose: (tunnel) => {
        for (const part of [this.#router, this.#trials, this.#outbound, this.#streams])
          part.onClose(tunnel)
        this.#leaves.retryWaiting()
      },
    })
    this.#pool = pool
    this.#shared = new SharedAddress({ ...shared, move: (address) => this.#yieldAddress(address) })
    this.#trials = new TrialDials(shared)
    this.#redials = new Redials({ ...shared, pool })
    this.#outbound = new OutboundMode({
      ...shared,
      pool,
      onForgotten: (address, beforeMs) => {
        this.#resetDirect((_, { to, sinceMs }) => to.equals(address) && sinceMs < beforeMs)
        const member = this.#peers.at(address)
        if (member !== undefined) this.forgotten.emit(member.name)
      },
    })
    this.#reachability = new Reachability({
      ...shared,
      pool,
      onChange: (isReachable) =>
        isReachable ? this.#outbound.switchOff() : this.#outbound.switchOn(),
    })
    this.#leaves = new LeafTunnels({ ...shared, pool, open: (stream, to) => this.open(stream, to) })
    this.#router = new PacketRouter({ ...shared, pool, backlog })
  }

  listen(listener: TransportListener): void {
    const { config, logger, onFailure, transport } = this.#parts
    const { tcpOnly, outboundOnly } = config
    if (tcpOnly || outboundOnly) logger.info({ tcpOnly, outboundOnly }, 'packets go by TCP')
    this.#listener = listener
    transport.listen((input) => {
      try {
        if (!this.#take(input)) listener(input)
      } catch (error) {
        onFailure(error)
      }
    })
  }

  send(to: Address, bytes: Uint8Array): void {
    if (this.#shared.former?.equals(to) !== true) this.#router.send(to, bytes)
  }

  open(stream: StreamId, to: Address): void {
    const tunnel = this.#pool.find(to)
    if (tunnel?.isPinned === true && !tunnel.isDialled) this.#streams.open(stream, tunnel)
    else if (this.#isAwaited(to) || (isOfLink(stream) && this.#shared.lacksName))
      this.#leaves.waiting.set(stream, to)
    else {
      this.#direct.set(stream, { to, sinceMs: this.#parts.clock.now() })
      this.#parts.transport.open(stream, to)
    }
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    if (!this.#streams.write(stream, bytes)) this.#parts.transport.write(stream, bytes)
  }

  writeAll(stream: StreamId, parts: readonly Uint8Array[]): void {
    const { transport } = this.#parts
    if (transport.writeAll && !this.#streams.has(stream)) transport.writeAll(stream, parts)
    else for (const bytes of parts) this.write(stream, bytes)
  }

  keep(stream: StreamId): void {
    this.#reachability.authenticated(stream)
    this.#parts.transport.keep?.(stream)
  }

  lend(stream: StreamId): void {
    this.#parts.transport.lend?.(stream)
  }

  close(stream: StreamId): void {
    this.#direct.delete(stream)
    if (this.#leaves.waiting.delete(stream)) return
    if (!this.#streams.close(stream)) this.#parts.transport.close(stream)
  }

  shutdown(): Promise<void> {
    for (const part of [
      this.#reachability,
      this.#outbound,
      this.#leaves,
      this.#redials,
      this.#shared,
    ])
      part.stop()
    this.#pool.close()
    return this.#parts.transport.shutdown()
  }

  counters(): Readonly<Record<string, number>> {
    return {
      ...this.#parts.transport.counters(),
      ...this.#router.counters,
      tunnels_open: this.#pool.all.filter(({ isUsable }) => isUsable).length,
      outbound_only: Number(this.#outbound.isOn),
    }
  }

  // ---- beyond a transport ---------------------------------------------------------------

  /** The protocol that carries packets to a member at present. */
  protocolTo(name: string): 'udp' | 'tcp' {
    const member = this.#parts.machine.memberView(name)
    return member !== undefined && this.#router.usesTcp(member.address) ? 'tcp' : 'udp'
  }

  accept(notice: Extract<Notice, { kind: 'tunnel' }>): void {
    this.#pool.accept(notice)
  }

  pingMissed(name: string): void {
    const { machine, onFailure } = this.#parts
    const member = machine.memberView(name)
    this.#outbound.pingMissed()
    this.#redials.pingMissed()
    if (member !== undefined) this.#router.pingMissed(member).catch(onFailure)
  }

  memberChanged({ member }: MemberChange): void {
    this.#peers.memberChanged(member)
    this.#leaves.retryWaiting()
    if (member.name === this.#parts.config.name) return
    this.#reachability.memberChanged(member)
    this.#outbound.memberChanged(member)
  }

  /** Announces another address. Members know a tunnel by the former one. */
  move(address: Address): void {
    this.advertised = address.toString()
    this.endTunnels()
    this.#parts.commands.tell({ kind: 'move', address })
  }

  /** Ends the present tunnels in good order. Returns a test of whether their packets have arrived. */
  endTunnels(): () => boolean {
    const tunnels = this.#pool.all.filter(({ address }) => this.#router.usesTcp(address))
    this.#pool.endAll()
    return () => tunnels.every(({ state }) => state === 'closed')
  }

  /** Two leaves dial each other when a call needs it, which works on one host. */
  #isAwaited(address: Address): boolean {
    return !this.#outbound.isOn && this.#peers.isLeaf(address)
  }

  /** Pings a member; true if the time passes without an answer. */
  #isSilent(name: string, timeoutMs: Millis): Promise<boolean> {
    return this.#parts.commands.outcome({ kind: 'ping', name, timeoutMs }).then(
      ({ kind }) => kind === 'timeout',
      () => false,
    )
  }

  #yieldAddress(address: Address): void {
    this.move(address)
    if (this.#shared.lacksName) this.#resetDirect(isOfLink)
  }

  #resetDirect(isDue: (stream: StreamId, dial: DirectDial) => boolean): void {
    for (const [stream, dial] of [...this.#direct]) {
      if (!isDue(stream, dial)) continue
      this.close(stream)
      this.#listener({ kind: 'closed', stream, reason: 'reset' })
    }
  }

  #take(input: TransportInput): boolean {
    if (input.kind === 'packet') return this.#router.take(input.from, input.bytes)
    // The packet has taken the tunnel, and only its copy has failed.
    if (input.kind === 'sendFailed') return this.#router.usesTcp(input.to)
    if (input.kind === 'opened') this.#reachability.opened(input)
    if (input.kind === 'closed') this.#direct.delete(input.stream)
    return this.#pool.take(input) || this.#trials.take(input)
  }

  #onMessage(tunnel: Tunnel, message: TunnelMessage): void {
    const { address: from } = tunnel
    const { kind, body: bytes } = message
    this.#outbound.onMessage(tunnel, message)
    this.#shared.onMessage(tunnel, message)
    if (kind === 'packet') return this.#listener({ kind, from, bytes })
    // Only members are dialled, or any host could use this node to scan a network.
    if (
      kind === 'dial-me' &&
      this.#parts.machine.memberView(payloadText(bytes))?.address.equals(from)
    )
      this.#trials.start(tunnel)
    for (const part of [
      this.#reachability,
      this.#trials,
      this.#leaves,
      this.#router,
      this.#streams,
    ])
      part.onMessage(tunnel, message)
  }
}
