// Keeps a tunnel to every member while this node accepts no connections. Without the option `outboundOnly`,
// a node that was never dialled asks a member to try it.

import {
  type Address,
  type Command,
  type Config,
  type MemberView,
  type Millis,
  Random,
  type Reads,
} from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Alarm, Clock } from '../clock.ts'
import { payloadBytes } from '../events/payload.ts'
import type { Tunnel } from './tunnel.ts'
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
}

/** Trials take place at the ticks 1, 4 and 16, and then at this interval. */
const TRIAL_TICKS_MAX = 15
const TRIAL_GROWTH = 4
/** Large clusters wait longer, so that trials add no load to a start of many members. */
const MEMBERS_PER_TICK = 25

export class OutboundMode {
  isOn: boolean
  readonly #parts: OutboundModeParts
  readonly #alarm: Alarm
  readonly #random: Random
  #state: 'alone' | 'ticking' | 'stopped' = 'alone'
  #ticks = 0
  #trialAtTick = 1
  /** The tunnel that was opened for the last trial alone. */
  #trial: Tunnel | undefined

  constructor(parts: OutboundModeParts) {
    this.#parts = parts
    this.isOn = parts.config.outboundOnly
    this.#alarm = parts.clock.alarm(() => this.#tick())
    this.#random = new Random(parts.clock.seed())
  }

  memberJoined(member: MemberView): void {
    if (this.#state === 'stopped') return
    if (this.#state === 'alone') this.#tickLater()
    if (this.isOn) this.#pin(member)
  }

  connectionAccepted(): void {
    const { config, logger, pool } = this.#parts
    if (config.outboundOnly || this.#state === 'stopped') return
    this.stop()
    if (this.#trial?.hasBroughtPackets === false) this.#trial.end()
    if (!this.isOn) return
    this.isOn = false
    this.#announce()
    pool.endAll()
    logger.info({}, 'members can connect to this node now')
  }

  trialFailed(): void {
    const { logger, ownAddress } = this.#parts
    if (this.isOn || this.#state === 'stopped') return
    this.isOn = true
    const text =
      'members cannot connect to this node, so it keeps a TCP connection to each; check advertise and the firewall, or set outboundOnly'
    logger.warn({ advertise: String(ownAddress()) }, text)
    this.#pinAll()
    this.#announce()
  }

  stop(): void {
    this.#state = 'stopped'
    this.#alarm.clear()
  }

  #announce(): void {
    this.#parts.tell({ kind: 'set-leaf', isLeaf: this.isOn })
  }

  #tick(): void {
    if (this.isOn) this.#pinAll()
    const { config, machine } = this.#parts
    const dueTick = Math.max(this.#trialAtTick, machine.size / MEMBERS_PER_TICK)
    if (++this.#ticks >= dueTick && !config.outboundOnly) this.#askForTrial()
    this.#tickLater()
  }

  #tickLater(): void {
    this.#state = 'ticking'
    this.#alarm.set(this.#parts.clock.now() + this.#parts.tickMs)
  }

  #askForTrial(): void {
    const { config, pool } = this.#parts
    this.#trialAtTick = Math.min(this.#ticks * TRIAL_GROWTH, this.#ticks + TRIAL_TICKS_MAX)
    // A member that has never answered may accept no connections either.
    const members = this.#members().filter(({ seenMs }) => seenMs !== undefined)
    this.#random.shuffle(members)
    const address = members[0]?.address
    if (address === undefined) return
    if (pool.find(address) === undefined) this.#trial = pool.reach(address)
    pool.find(address)?.send('dial-me', payloadBytes(config.name))
  }

  #members(): readonly MemberView[] {
    return this.#parts.peers.living().filter(({ speaksV8 }) => speaksV8)
  }

  #pinAll(): void {
    for (const member of this.#members()) this.#pin(member)
  }

  #pin({ address }: MemberView): void {
    const tunnel = this.#parts.pool.reach(address)
    if (tunnel?.isDialled === true) tunnel.isPinned ||= tunnel.send('outbound-only')
  }
}
