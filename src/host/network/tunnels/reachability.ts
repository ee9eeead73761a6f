// Finds out whether members can connect to this node. It asks a member for a trial connection, unless a
// member on another host has already connected and proved that it has the key.
//
// A trial fails when the member says so. It succeeds when a connection has arrived, and the member has
// reported no failure by its answer to a later ping. A connection alone proves nothing: health checks,
// port scans and processes on this host get through where members do not. After a failure, only a
// trial counts.

import { isLoopbackHost } from '../../../core/base/address.ts'
import { BoundedMap } from '../../../core/base/bounded-map.ts'
import { isDialled } from '../../../core/base/stream-ids.ts'
import {
  type Address,
  type Config,
  type MemberView,
  type Millis,
  Random,
  type Reads,
  type StreamId,
} from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { payloadBytes } from '../../base/payload.ts'
import type { StreamInput } from '../../base/transport.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'
import type { TunnelPeers } from './tunnel-peers.ts'
import type { TunnelPool } from './tunnel-pool.ts'

interface ReachabilityParts {
  readonly clock: Clock
  readonly config: Config
  readonly machine: Reads
  readonly peers: TunnelPeers
  readonly pool: TunnelPool
  readonly tickMs: Millis
  readonly ownAddress: () => Address
  readonly onChange: (isReachable: boolean) => void
}

interface Trial {
  readonly tunnel: Tunnel
  /** The tunnel was opened for this trial alone. */
  readonly isOwn: boolean
  /** Counted from the first answer, since a paused member begins late. */
  ticks: number | undefined
  hasConnection: boolean
}

/** Trials take place at the ticks 1, 4 and 16, and then at this interval. */
const TRIAL_TICKS_MAX = 15
const TRIAL_GROWTH = 4
/** The member has given up its dial by then. */
const VERDICT_TICKS = 3
/** Large clusters wait longer, so that trials add no load to a start of many members. */
const MEMBERS_PER_TICK = 25
const ACCEPTED_MAX = 64

export class Reachability {
  readonly #parts: ReachabilityParts
  readonly #alarm: Alarm
  readonly #random: Random
  /** The sources of the latest accepted connections. */
  readonly #accepted = new BoundedMap<StreamId, Address>(ACCEPTED_MAX)
  #state: 'waiting' | 'ticking' | 'stopped'
  #known: 'nothing' | 'reached from this host' | 'unreachable' = 'nothing'
  /** The address that last accepted a connection of this node. Others may be workers too. */
  #dialled: Address | undefined
  #ticks = 0
  #trialAtTick = 1
  #trial: Trial | undefined

  constructor(parts: ReachabilityParts) {
    this.#parts = parts
    this.#state = parts.config.outboundOnly || parts.config.strict ? 'stopped' : 'waiting'
    this.#alarm = parts.clock.alarm(() => this.#tick())
    this.#random = new Random(parts.clock.seed())
  }

  memberChanged(member: MemberView): void {
    if (this.#state === 'waiting' && this.#mayTry(member)) this.#tickLater()
  }

  opened({ stream, peer }: Extract<StreamInput, { kind: 'opened' }>): void {
    if (this.#state === 'stopped') return
    if (isDialled(stream)) {
      this.#dialled = peer
      return
    }
    // On loopback all members are local, so any connection shows that they get through.
    if (this.#known === 'nothing' && isLoopbackHost(this.#parts.ownAddress().host))
      return this.stop()
    if (this.#trial !== undefined) this.#trial.hasConnection = true
    this.#accepted.set(stream, peer)
  }

  /** A member has completed the greeting of a link or tunnel on this stream. */
  authenticated(stream: StreamId): void {
    const peer = this.#accepted.get(stream)
    if (peer !== undefined && this.#known !== 'unreachable') this.#reachedFrom(peer)
  }

  onMessage(tunnel: Tunnel, { kind }: TunnelMessage): void {
    const trial = this.#trial
    if (trial?.tunnel !== tunnel) return
    if (kind === 'dial-failed') return this.#fail()
    if (kind !== 'pong') return
    trial.ticks ??= 0
    if (trial.ticks < VERDICT_TICKS) return
    this.#endTrial()
    if (trial.hasConnection) this.#reachedFrom(tunnel.address)
  }

  stop(): void {
    this.#state = 'stopped'
    this.#alarm.clear()
    this.#accepted.clear()
    this.#endTrial()
  }

  #fail(): void {
    this.#trial = undefined
    if (this.#known === 'unreachable') return
    this.#known = 'unreachable'
    this.#parts.onChange(false)
  }

  #reachedFrom(peer: Address): void {
    const isNews = this.#known === 'unreachable'
    this.#known = 'reached from this host'
    if (!this.#isLocal(peer)) this.stop()
    if (isNews) this.#parts.onChange(true)
  }

  #tick(): void {
    this.#tickLater()
    const dueTick = Math.max(this.#trialAtTick, this.#parts.machine.size / MEMBERS_PER_TICK)
    const isDue = ++this.#ticks >= dueTick
    const trial = this.#trial
    if (trial === undefined || trial.tunnel.state === 'closed') {
      if (isDue) this.#startTrial()
    } else if (trial.ticks !== undefined && ++trial.ticks === VERDICT_TICKS)
      trial.tunnel.send('ping')
  }

  #tickLater(): void {
    this.#state = 'ticking'
    this.#alarm.set(this.#parts.clock.now() + this.#parts.tickMs)
  }

  #startTrial(): void {
    const { config, peers, pool } = this.#parts
    const members = peers.living().filter((member) => this.#mayTry(member))
    if (members.length === 0) {
      this.#state = 'waiting'
      return this.#alarm.clear()
    }
    const address = this.#choose(members)?.address
    if (address === undefined) return
    this.#trialAtTick = Math.min(this.#ticks * TRIAL_GROWTH, this.#ticks + TRIAL_TICKS_MAX)
    const isOwn = pool.find(address) === undefined
    const tunnel = pool.reach(address)
    if (tunnel === undefined) return
    this.#trial = { tunnel, isOwn, ticks: undefined, hasConnection: false }
    tunnel.send('dial-me', payloadBytes(config.name))
    tunnel.send('ping')
  }

  #choose(members: readonly MemberView[]): MemberView | undefined {
    const remote = members.filter(({ address }) => !this.#isLocal(address))
    const choices = remote.length > 0 ? remote : members
    const dialled = choices.find(({ address }) => this.#dialled?.equals(address))
    if (dialled !== undefined && this.#known !== 'unreachable') return dialled
    const seen = choices.filter(({ seenMs }) => seenMs !== undefined)
    this.#random.shuffle(seen)
    return seen[0]
  }

  #endTrial(): void {
    const { isOwn, tunnel } = this.#trial ?? {}
    if (isOwn && tunnel?.hasBroughtPackets === false && !tunnel.isPinned) tunnel.end()
    this.#trial = undefined
  }

  #mayTry(member: MemberView): boolean {
    if (!member.hearsay || member.isLeaf) return false
    return this.#known !== 'reached from this host' || !this.#isLocal(member.address)
  }

  #isLocal(address: Address): boolean {
    return address.host === this.#parts.ownAddress().host || isLoopbackHost(address.host)
  }
}
