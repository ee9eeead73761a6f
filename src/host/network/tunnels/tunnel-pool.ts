// The tunnels of a node by address. It limits their number, and how often an address is dialled.

import type { Address, AddressKey, Millis, Notice, StreamId } from '../../../core/index.ts'
import type { WireSettings } from '../../../core/wire/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import type { StreamInput, Transport } from '../../base/transport.ts'
import { warnOnce } from '../../base/warning-limit.ts'
import { Tunnel, type TunnelListener } from './tunnel.ts'

interface TunnelPoolParts extends TunnelListener {
  readonly clock: Clock
  readonly logger: Logger
  readonly transport: Transport
  readonly wire: WireSettings
  readonly isTcpOnly: () => boolean
  readonly hasBacklog: () => boolean
  /** Whether a leaf has this address, and opens the tunnel itself. */
  readonly isAwaited: (address: Address) => boolean
  readonly tickMs: Millis
  readonly ownAddress: () => Address
  readonly takeStreamId: () => StreamId
}

/** Each tick ends the tunnels beyond this number that were idle longest, unless they are pinned. */
export const TUNNELS_KEPT = 128
/** The limit between two ticks, as when a question goes to all members. */
const TUNNELS_MAX = 1024

export class TunnelPool {
  readonly #parts: TunnelPoolParts
  readonly #alarm: Alarm
  readonly #byStream = new Map<StreamId, Tunnel>()
  /** The tunnel to send through. A failed dial stays until the next tick, which delays the next one. */
  readonly #byAddress = new Map<AddressKey, Tunnel>()
  readonly #opened = new WeakSet<Tunnel>()
  #isTicking = false

  constructor(parts: TunnelPoolParts) {
    this.#alarm = parts.clock.alarm(() => this.#tick())
    this.#parts = {
      ...parts,
      onOpen: (tunnel) => {
        this.#prefer(tunnel)
        parts.onOpen(tunnel)
      },
      onClose: (tunnel) => {
        this.#remove(tunnel)
        parts.onClose(tunnel)
      },
    }
  }

  get all(): readonly Tunnel[] {
    return [...this.#byStream.values()]
  }

  find({ key }: Address): Tunnel | undefined {
    const tunnel = this.#byAddress.get(key)
    return tunnel?.isEnding === true ? undefined : tunnel
  }

  /** Returns the present tunnel to an address, or dials one; undefined at the limit, or for a leaf. */
  reach(address: Address): Tunnel | undefined {
    const present = this.find(address)
    if (present !== undefined || this.#parts.isAwaited(address)) return present
    const tunnel = this.dial(address)
    if (tunnel !== undefined) this.#byAddress.set(address.key, tunnel)
    return tunnel
  }

  /** Dials a tunnel that takes the place of the present one when it opens. */
  dial(address: Address): Tunnel | undefined {
    if (!this.#hasRoom()) return undefined
    const tunnel = this.#add(new Tunnel(this.#parts, this.#parts.takeStreamId(), address))
    this.#parts.transport.open(tunnel.stream, address)
    return tunnel
  }

  accept({ stream, hello }: Extract<Notice, { kind: 'tunnel' }>): void {
    if (!this.#hasRoom()) return this.#parts.transport.close(stream)
    this.#add(new Tunnel(this.#parts, stream, hello.from, hello.nonce)).answerHello()
  }

  /** Handles an input if it belongs to a tunnel; false if it does not. */
  take(input: StreamInput): boolean {
    const tunnel = this.#byStream.get(input.stream)
    if (input.kind === 'received') tunnel?.received(input.bytes)
    else if (input.kind === 'opened') tunnel?.sendHello(this.#parts.ownAddress())
    else tunnel?.close()
    return tunnel !== undefined
  }

  endAll(): void {
    for (const tunnel of this.all) tunnel.end()
  }

  close(): void {
    for (const tunnel of this.all) tunnel.close()
    this.#alarm.clear()
  }

  #hasRoom(): boolean {
    if (this.#byStream.size < TUNNELS_MAX) return true
    const text =
      'too many TCP connections carry packets, so some packets are dropped; allow UDP between the members'
    warnOnce(this.#parts.logger, { limit: TUNNELS_MAX }, text)
    return false
  }

  #add(tunnel: Tunnel): Tunnel {
    this.#byStream.set(tunnel.stream, tunnel)
    if (!this.#isTicking) this.#tickLater()
    return tunnel
  }

  /**
   * Sends through the newest tunnel, since an older one may lead to an earlier process. If both sides
   * have dialled, the one with the greater address ends the older tunnel, unless it is that of a leaf.
   */
  #prefer(tunnel: Tunnel): void {
    const { ownAddress, transport } = this.#parts
    const older = this.#byAddress.get(tunnel.address.key)
    transport.keep?.(tunnel.stream)
    this.#opened.add(tunnel)
    if (tunnel.isEnding) return
    this.#byAddress.set(tunnel.address.key, tunnel)
    if (older === tunnel || older?.isPinned === true) return
    if (String(ownAddress()) > String(tunnel.address)) older?.end()
  }

  #remove(tunnel: Tunnel): void {
    const { address, stream } = tunnel
    this.#byStream.delete(stream)
    if (this.#byAddress.get(address.key) !== tunnel || !this.#opened.has(tunnel)) return
    const other = this.all.findLast((one) => one.isUsable && one.address.equals(address))
    if (other === undefined) this.#byAddress.delete(address.key)
    else this.#byAddress.set(address.key, other)
  }

  #tick(): void {
    for (const [key, { state }] of this.#byAddress)
      if (state === 'closed') this.#byAddress.delete(key)
    for (const tunnel of this.all) tunnel.tick()
    const spare = this.all.filter(({ isUsable, isPinned }) => isUsable && !isPinned)
    spare.sort((one, other) => one.idleTicks - other.idleTicks)
    for (const tunnel of spare.slice(TUNNELS_KEPT)) tunnel.end()
    this.#isTicking = false
    if (this.#byStream.size + this.#byAddress.size > 0) this.#tickLater()
  }

  #tickLater(): void {
    this.#isTicking = true
    this.#alarm.set(this.#parts.clock.now() + this.#parts.tickMs)
  }
}
