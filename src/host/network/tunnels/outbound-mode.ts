// The side of a leaf: while this node accepts no connections, it keeps a tunnel to each member that does.
//
// A NAT gateway can forget all connections without a reset, and the members then fail this node within
// seconds. So any missed ping leads to a ping in every tunnel, and silence to a spare tunnel. The spare
// replaces the old one only if it opens and answers a ping first, since a paused member serves both at once.

import type { Address, Command, Config, MemberView, Millis, Reads } from '../../../core/index.ts'
import { META_BYTES_MAX } from '../../../core/wire/index.ts'
import type { Logger } from '../../api/node-api.ts'
import { differInFamily, FAMILY_ADVICE } from '../../base/address-families.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { payloadBytes } from '../../base/payload.ts'
import { warnOnce } from '../../base/warning-limit.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'
import type { TunnelPeers } from './tunnel-peers.ts'
import type { TunnelPool } from './tunnel-pool.ts'

interface OutboundModeParts {
  readonly clock: Clock
  readonly config: Config
  readonly logger: Logger
  readonly machine: Reads
  readonly peers: TunnelPeers
  readonly pool: TunnelPool
  readonly tickMs: Millis
  readonly tell: (command: Command) => void
  readonly ownAddress: () => Address
  /** The other connections that were open to this address at that time are probably dead too. */
  readonly onForgotten: (address: Address, sinceMs: Millis) => void
}

const UNREACHABLE = 'members cannot connect to this node, so it keeps a TCP connection to each'
const CHECK_ADDRESS = 'check advertise and the firewall, or set outboundOnly'
const NO_MARK =
  'tags fill all 512 bytes, so members take this worker for a relay and voter; shorten them by one byte'

export class OutboundMode {
  isOn: boolean
  readonly #parts: OutboundModeParts
  readonly #alarm: Alarm
  /** Random, so that a relay can tell a leaf that has moved from another process. */
  readonly #processId: number
  /** The silent tunnel that each spare may replace. */
  readonly #spares = new Map<Tunnel, Tunnel>()
  /** Living members to which a tunnel has been open. */
  readonly #connected = new Set<string>()
  #tickAtMs = Number.POSITIVE_INFINITY
  #isStopped = false

  constructor(parts: OutboundModeParts) {
    this.#parts = parts
    this.#processId = 1 + (parts.clock.seed() % (2 ** 32 - 1))
    this.isOn = parts.config.outboundOnly
    this.#alarm = parts.clock.alarm(() => this.#tick())
  }

  switchOn(): void {
    const { config, logger, machine, ownAddress } = this.#parts
    this.isOn = true
    const others = machine
      .memberViews()
      .filter(({ name, status }) => name !== config.name && status === 'alive')
    const isApart =
      others.length > 0 && others.every(({ address }) => differInFamily(address, ownAddress()))
    const advice = isApart ? FAMILY_ADVICE : CHECK_ADDRESS
    logger.warn({ advertise: String(ownAddress()) }, `${UNREACHABLE}; ${advice}`)
    this.#tick()
  }

  switchOff(): void {
    const { logger, pool, tell } = this.#parts
    this.isOn = false
    this.#connected.clear()
    tell({ kind: 'set-leaf', isLeaf: false })
    pool.endAll()
    logger.info({}, 'members can connect to this node now')
  }

  memberChanged(member: MemberView): void {
    if (!this.isOn || this.#isStopped) return
    if (member.status === 'alive') this.#keepTunnel(member)
    else if (member.status !== 'suspect') this.#connected.delete(member.name)
    this.#tickWithin(this.#parts.tickMs)
  }

  pingMissed(): void {
    if (!this.isOn) return
    for (const tunnel of this.#parts.pool.all) if (tunnel.isPinned) tunnel.ping()
    this.#tickWithin(this.#parts.config.probeTimeoutMs)
  }

  onOpen(tunnel: Tunnel): void {
    if (this.#spares.has(tunnel)) tunnel.ping()
    else this.#adopt(tunnel)
  }

  /** Decides between a silent tunnel and its spare. */
  onMessage(tunnel: Tunnel, { kind }: TunnelMessage): void {
    for (const [spare, silent] of this.#spares) {
      if (silent === tunnel) spare.close()
      else if (spare === tunnel && kind === 'pong') this.#replace(silent, spare)
    }
  }

  onClose(tunnel: Tunnel): void {
    this.#spares.delete(tunnel)
  }

  stop(): void {
    this.#isStopped = true
    this.#alarm.clear()
  }

  #replace(silent: Tunnel, spare: Tunnel): void {
    const { logger, onForgotten } = this.#parts
    logger.info({ address: String(spare.address) }, 'replaced a silent connection to a member')
    this.#spares.delete(spare)
    silent.close()
    this.#adopt(spare)
    if (silent.pingedMs !== undefined) onForgotten(spare.address, silent.pingedMs)
  }

  #adopt(tunnel: Tunnel): void {
    const { peers, tell } = this.#parts
    const member = this.isOn && tunnel.isDialled ? peers.at(tunnel.address) : undefined
    if (member === undefined || member.isLeaf) return
    this.#pin(tunnel)
    if (this.#connected.has(member.name)) tell({ kind: 'tunnel-renewed', name: member.name })
    this.#connected.add(member.name)
  }

  #tick(): void {
    const { config, machine, peers, tell, tickMs } = this.#parts
    this.#tickAtMs = Number.POSITIVE_INFINITY
    if (!this.isOn) return
    for (const member of peers.living()) this.#keepTunnel(member)
    const self = machine.memberView(config.name)
    if (self?.hearsay === true && !self.isLeaf) {
      if (self.meta.length < META_BYTES_MAX) tell({ kind: 'set-leaf', isLeaf: true })
      else warnOnce(this.#parts.logger, {}, NO_MARK)
    }
    this.#tickWithin(tickMs)
  }

  #tickWithin(delayMs: Millis): void {
    const atMs = this.#parts.clock.now() + delayMs
    if (atMs >= this.#tickAtMs || this.#isStopped) return
    this.#tickAtMs = atMs
    this.#alarm.set(atMs)
  }

  #keepTunnel(member: MemberView): void {
    const { address, hearsay, isLeaf } = member
    const { pool } = this.#parts
    if (!hearsay || isLeaf) return
    // Members open their streams only in a tunnel that this node has dialled.
    const present = pool.find(address)
    if (present?.isDialled === false && !present.isPinned) present.end()
    const tunnel = pool.reach(address)
    if (tunnel?.isDialled !== true || this.#spares.has(tunnel)) return
    this.#pin(tunnel)
    this.#dialSpareIfSilent(tunnel)
  }

  #pin(tunnel: Tunnel): void {
    tunnel.isPinned ||= tunnel.send(
      'outbound-only',
      payloadBytes(this.#parts.config.name),
      this.#processId,
    )
  }

  #dialSpareIfSilent(tunnel: Tunnel): void {
    const { clock, config, pool } = this.#parts
    if (tunnel.pingedMs === undefined || [...this.#spares.values()].includes(tunnel)) return
    const leftMs = tunnel.pingedMs + config.probeTimeoutMs - clock.now()
    if (leftMs >= 1) return this.#tickWithin(leftMs)
    const spare = pool.dial(tunnel.address)
    if (spare !== undefined) this.#spares.set(spare, tunnel)
  }
}
