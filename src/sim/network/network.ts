// The virtual network: hosts, directed links with their conditions, and datagrams. TCP is in
// `streams.ts`, blocked traffic in `barriers.ts`. Only links that differ from the rest take memory,
// so that large clusters stay small.

import { type Address, type AddressKey, assert, type Millis, Random } from '../../core/index.ts'
import type { Agenda } from './agenda.ts'
import { Barriers, type Carrier } from './barriers.ts'
import { ByLink, type Where } from './by-link.ts'
import { Clogs } from './clogs.ts'
import { type Conditions, calm, damaged, drawDelay, drawHoldUp, LossPeriods } from './conditions.ts'
import { type Recorded, Recording } from './recording.ts'
import { SourceAddresses } from './sources.ts'
import { type Links, type Receiver, Streams } from './streams.ts'
import { emptyTally } from './tally.ts'
import { Uplinks } from './uplinks.ts'

interface Host {
  readonly address: Address
  /** Undefined: the machine runs, but no process listens. */
  receiver: Receiver | undefined
}

const NOTHING = new Uint8Array(1)

/** A virtual network with delay, loss, reordering, partitions and other faults. */
export class Network implements Links {
  readonly agenda: Agenda
  readonly random: Random
  readonly streams: Streams
  readonly tally = emptyTally()
  #hostByKey = new Map<AddressKey, Host>()
  #everywhere: Conditions = calm
  readonly #conditionsByLink = new ByLink<Conditions>()
  readonly #periodsByLink = new ByLink<LossPeriods>()
  readonly #barriers = new Barriers()
  readonly #clogs = new Clogs()
  readonly #uplinks = new Uplinks()
  readonly #sources = new SourceAddresses()
  #packetLimit: { bytesMax: number; hosts: Set<AddressKey> | undefined } | undefined
  #recording: Recording | undefined
  /** The previous datagram; a damaged one may get its tail. */
  #lastBytes: Uint8Array = NOTHING

  constructor(agenda: Agenda, random: Random) {
    this.agenda = agenda
    this.random = random
    this.streams = new Streams(this)
  }

  // ---- hosts ------------------------------------------------------------------------

  /** Starts listening at `address`; an earlier listener there must have stopped. */
  attach(address: Address, receiver: Receiver): void {
    const host = this.#hostByKey.get(address.key)
    assert(host?.receiver === undefined, 'one process listens at an address')
    if (host === undefined) this.#hostByKey.set(address.key, { address, receiver })
    else host.receiver = receiver
  }

  /** Stops listening. `refuses`: the machine still runs. `silent`: it is switched off. */
  detach(address: Address, afterwards: 'refuses' | 'silent'): void {
    const host = this.#hostByKey.get(address.key)
    if (host?.receiver === undefined) return
    const { receiver } = host
    host.receiver = undefined
    if (afterwards === 'silent') this.#hostByKey.delete(address.key)
    this.streams.abandon(receiver)
  }

  /** The listener at an address; `refuses` if no process listens, `silent` if there is no host. */
  listener(address: Address): Receiver | 'refuses' | 'silent' {
    const host = this.#hostByKey.get(address.key)
    return host === undefined ? 'silent' : (host.receiver ?? 'refuses')
  }

  // ---- faults -----------------------------------------------------------------------

  /** Changes the conditions of the links selected by `where`; of all links by default. */
  change(changes: Partial<Conditions>, where: Where = {}): void {
    if (where.from === undefined && where.to === undefined) {
      this.#everywhere = { ...this.#everywhere, ...changes }
      this.#conditionsByLink.mapValues((kept) => ({ ...kept, ...changes }))
      return
    }
    const before = this.#conditionsByLink.get(where) ?? this.#everywhere
    this.#conditionsByLink.set(where, { ...before, ...changes })
  }

  /** Drops datagrams and stream data from `from` to `to`; the other direction still works. */
  cut(from: AddressKey, to: AddressKey): void {
    this.#barriers.cut(from, to)
  }

  /** Splits the hosts into groups: only hosts of the same group reach each other. */
  partition(groups: readonly (readonly AddressKey[])[]): void {
    this.#barriers.partition(groups)
  }

  /** Blocks UDP or TCP, either everywhere or to and from the given hosts. */
  block(carrier: Carrier, hosts?: readonly AddressKey[]): void {
    this.#barriers.block(carrier, hosts)
  }

  /** Makes connections to these hosts fail; the hosts can still dial others. */
  hide(hosts: readonly AddressKey[]): void {
    this.#barriers.hide(hosts)
  }

  /** Refuses new connections to and from these hosts, as a firewall or a stopped proxy does. */
  reject(hosts: readonly AddressKey[]): void {
    this.#barriers.reject(hosts)
  }

  /** Resets the connections between two groups, refuses new ones, and drops datagrams. */
  rejectBetween(ones: readonly Address[], others: readonly Address[]): void {
    const peers = new Set(others.map(({ key }) => key))
    this.#barriers.rejectBetween(new Set(ones.map(({ key }) => key)), peers)
    for (const address of ones) this.streams.resetAt(address, peers)
  }

  /** Drops larger datagrams, everywhere or from and to the given hosts. Replaces earlier limits. */
  limitPackets(bytesMax: number, hosts?: readonly AddressKey[]): void {
    this.#packetLimit = { bytesMax, hosts: hosts && new Set(hosts) }
  }

  /** Holds datagrams from, or to, a host until `unclog`; stream data waits as well. */
  clog(direction: 'from' | 'to', host: AddressKey): void {
    this.#clogs.shut(direction, host)
  }

  /** Frees all clogged links and delivers the held datagrams. */
  unclog(): void {
    for (const packet of this.#clogs.free()) this.#deliverLater(packet)
  }

  /** Ends cuts, partitions, blocks and clogs; `links too` also resets all link conditions. */
  heal(calmly: 'links too' | 'cuts only'): void {
    this.#barriers.heal()
    if (calmly === 'links too') {
      this.#everywhere = calm
      this.#conditionsByLink.clear()
      this.#periodsByLink.clear()
    }
    this.unclog()
  }

  /** Makes packets and connections of a host come from each of these addresses in turn. */
  sendFrom(host: Address, sources: readonly Address[]): void {
    this.#sources.set(host, sources)
  }

  /** The source address of the next packet or connection of a host. */
  sourceOf(host: Address): Address {
    return this.#sources.next(host)
  }

  isCut(carrier: Carrier, from: Address, to: Address): boolean {
    return this.#barriers.isCut(carrier, from, to)
  }

  /** Whether stream data has to wait now because the link is cut or clogged. */
  isBarred(from: Address, to: Address): boolean {
    return this.#barriers.isCut('tcp', from, to) || this.#clogs.isShut(from.key, to.key)
  }

  isRejected(from: Address, to: Address): boolean {
    return this.#barriers.isRejected(from, to)
  }

  canDial(to: Address): boolean {
    return this.#barriers.canDial(to)
  }

  conditions(from: Address, to: Address): Conditions {
    if (this.#conditionsByLink.isEmpty) return this.#everywhere
    return this.#conditionsByLink.between(from.key, to.key) ?? this.#everywhere
  }

  /** Decides at random whether a packet or segment sent now is lost. */
  isLost(carrier: Carrier, from: Address, to: Address): boolean {
    const conditions = this.conditions(from, to)
    const loss = carrier === 'udp' ? conditions.loss : conditions.streamLoss
    if (loss > 0 && this.random.chance(loss)) return true
    if (conditions.burst === undefined || !this.#isLostInBurst(conditions, from, to)) return false
    this.tally.lostInBursts++
    return true
  }

  #isLostInBurst({ burst }: Conditions, from: Address, to: Address): boolean {
    if (burst === undefined) return false
    const link = { from: from.key, to: to.key }
    let periods = this.#periodsByLink.get(link)
    if (periods === undefined) {
      periods = new LossPeriods(burst, this.agenda.nowMs, this.random)
      this.#periodsByLink.set(link, periods)
    }
    return periods.isBad(burst, this.agenda.nowMs, this.random) && this.random.chance(burst.loss)
  }

  // ---- datagrams --------------------------------------------------------------------

  /** Sends a datagram; the conditions of the link decide whether and when it arrives. */
  send(from: Address, destination: Address, bytes: Uint8Array): void {
    const to = this.#hostFor(destination)
    this.tally.sent++
    this.tally.sentBytes += bytes.length
    this.#recording?.add({ from, to, bytes })
    if (this.isCut('udp', from, to)) {
      this.tally.cut++
    } else if (this.#clogs.isShut(from.key, to.key)) {
      this.tally.clogged++
      this.#clogs.hold({ from, to, bytes })
    } else if (this.isLost('udp', from, to)) {
      this.tally.lost++
    } else {
      this.#carry(from, to, bytes)
    }
  }

  /** The host at an address, or the host that last sent from it. */
  #hostFor(destination: Address): Address {
    const host = this.#sources.hostAt(destination)
    return host === undefined || this.#hostByKey.has(destination.key) ? destination : host
  }

  #carry(from: Address, to: Address, bytes: Uint8Array): void {
    const conditions = this.conditions(from, to)
    if (bytes.length > conditions.packetBytesMax || this.#exceedsLimit(from, to, bytes)) {
      this.tally.oversize++
      return
    }
    const waitMs = this.#throttle(conditions, from, bytes.length)
    if (waitMs === undefined) return
    this.#deliverLater({ from, to, bytes: this.#spoil(conditions, bytes) }, waitMs)
    if (conditions.duplicate > 0 && this.random.chance(conditions.duplicate)) {
      this.tally.duplicated++
      this.#deliverLater({ from, to, bytes }, waitMs)
    }
  }

  #exceedsLimit(from: Address, to: Address, bytes: Uint8Array): boolean {
    if (this.#packetLimit === undefined || bytes.length <= this.#packetLimit.bytesMax) return false
    const { hosts } = this.#packetLimit
    return hosts === undefined || hosts.has(from.key) || hosts.has(to.key)
  }

  /** Time that a datagram waits for its sender's upload limit; undefined if the queue is full. */
  #throttle({ bytesPerSecond }: Conditions, from: Address, bytes: number): Millis | undefined {
    if (bytesPerSecond === Number.POSITIVE_INFINITY) return 0
    const size = { bytes, bytesPerSecond, mayExceed: false }
    const waitMs = this.#uplinks.delay(from.key, size, this.agenda.nowMs)
    if (waitMs === undefined) this.tally.throttledAway++
    else this.tally.throttled++
    return waitMs
  }

  /** Time that a batch of segments waits for its sender's upload limit. */
  segmentWait(from: Address, to: Address, bytes: number): Millis {
    const { bytesPerSecond } = this.conditions(from, to)
    if (bytesPerSecond === Number.POSITIVE_INFINITY) return 0
    const size = { bytes, bytesPerSecond, mayExceed: true }
    return this.#uplinks.delay(from.key, size, this.agenda.nowMs) ?? 0
  }

  #spoil(conditions: Conditions, bytes: Uint8Array): Uint8Array {
    if (conditions.corrupt === 0) return bytes
    const other = this.#lastBytes
    this.#lastBytes = bytes
    if (bytes.length === 0 || !this.random.chance(conditions.corrupt)) return bytes
    const damage = damaged(bytes, other, this.random)
    this.tally[damage.how]++
    return damage.bytes
  }

  #deliverLater(packet: Recorded, waitMs: Millis = 0): void {
    const conditions = this.conditions(packet.from, packet.to)
    const heldMs = drawHoldUp(conditions, this.random)
    if (heldMs > 0) this.tally.reordered++
    const delayMs = waitMs + drawDelay(conditions, this.random) + heldMs
    this.agenda.at(this.agenda.nowMs + delayMs, () => this.#arrive(packet, conditions))
  }

  #arrive(packet: Recorded, { tellsUnreachable }: Conditions): void {
    const { from, to } = packet
    this.deliver(packet)
    if (!tellsUnreachable || this.listener(to) !== 'refuses') return
    const backMs = drawDelay(this.conditions(to, from), this.random)
    this.agenda.at(this.agenda.nowMs + backMs, () => {
      const receiver = this.#hostByKey.get(from.key)?.receiver
      if (receiver === undefined || this.isCut('udp', to, from)) return
      this.tally.toldUnreachable++
      receiver.receive({ kind: 'sendFailed', to, reason: 'ECONNREFUSED' })
    })
  }

  /** Delivers a datagram at once, ignoring the state of the link; for forgeries and replays. */
  deliver({ from, to, bytes }: Recorded): void {
    const receiver = this.#hostByKey.get(to.key)?.receiver
    if (receiver === undefined) return
    this.tally.delivered++
    receiver.receive({ kind: 'packet', from: this.sourceOf(from), bytes })
  }

  // ---- recording --------------------------------------------------------------------

  /** Records datagrams from now on; above 20,000 it keeps a uniform random sample. */
  record(): void {
    this.#recording ??= new Recording(new Random(this.random.bits()))
  }

  /**
   * Delivers `count` recorded datagrams again, chosen at random and spread over `overMs`: to their
   * original receivers, or all to `astray`.
   */
  replay(count: number, overMs: Millis, astray?: Address): void {
    for (let i = 0; i < count; i++) {
      const packet = this.#recording?.pick()
      if (packet === undefined) return
      this.tally.replayed++
      const atMs = this.agenda.nowMs + this.random.fraction() * overMs
      const to = astray ?? packet.to
      this.agenda.at(atMs, () => this.deliver({ ...packet, to }))
    }
  }
}
