// The tunnels that leaves have opened to this node. A leaf is never dialled, so streams wait here for its
// tunnel, and a tunnel that stays silent or closed is the evidence of its failure.
//
// A second tunnel from one address replaces the first if it has the same name. With another name, the
// first may belong to an ended process. Only its answer to a ping shows that two leaves share the address.

import { LogGate, MINUTE_MS } from '../../core/base/log-gate.ts'
import type { Address, Command, Config, Millis, StreamId } from '../../core/index.ts'
import type { Logger } from '../api/node-api.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import { payloadBytes, payloadText } from '../base/payload.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'
import type { TunnelPool } from './tunnel-pool.ts'

interface LeafTunnelsParts {
  readonly clock: Clock
  readonly config: Config
  readonly logger: Logger
  readonly pool: TunnelPool
  readonly tickMs: Millis
  readonly tell: (command: Command) => void
  readonly ownAddress: () => Address
  /** Opens a stream, or makes it wait again. */
  readonly open: (stream: StreamId, to: Address) => void
}

interface Leaf {
  readonly name: string
  closedTicks: number
}

/** A leaf dials again at its next tick, and replaces a silent tunnel after five. */
const CLOSED_TICKS = 3
const SILENT_TICKS = 7
const NAME_BYTES_MAX = 1024
const SHARED =
  'two workers advertise the same address, so members reach only one; give each its own advertise, such as another port'
const EARLIER_RELEASE =
  'this worker runs an earlier release, so members take it for a relay and voter; update it'

export class LeafTunnels {
  /** Streams to leaves without a tunnel. Their owners close them at their own time limits. */
  readonly waiting = new Map<StreamId, Address>()
  readonly #parts: LeafTunnelsParts
  readonly #alarm: Alarm
  readonly #leaves = new Map<Tunnel, Leaf>()
  readonly #logGate = new LogGate()

  constructor(parts: LeafTunnelsParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.#tick())
  }

  onMessage(tunnel: Tunnel, { kind, body }: TunnelMessage): void {
    const { config, ownAddress } = this.#parts
    const name = () => payloadText(body.subarray(0, NAME_BYTES_MAX))
    if (kind === 'outbound-only') this.#add(tunnel, name())
    else if (kind === 'pong') this.#checkAddress(tunnel)
    else if (kind === 'address-shared') this.#warn(SHARED, ownAddress(), [config.name, name()])
  }

  retryWaiting(): void {
    if (this.waiting.size === 0) return
    const waiting = [...this.waiting]
    this.waiting.clear()
    for (const [stream, to] of waiting) this.#parts.open(stream, to)
  }

  stop(): void {
    this.#alarm.clear()
  }

  #add(tunnel: Tunnel, name: string): void {
    tunnel.isPinned = true
    this.retryWaiting()
    if (name === '') return this.#warn(EARLIER_RELEASE, tunnel.address)
    if (this.#leaves.size === 0) this.#tickLater()
    for (const [older, leaf] of this.#leaves) {
      if (older === tunnel || !older.address.equals(tunnel.address)) continue
      if (leaf.name !== name) older.ping()
      else if (this.#leaves.delete(older)) older.close()
    }
    this.#leaves.set(tunnel, { name, closedTicks: 0 })
  }

  #checkAddress(tunnel: Tunnel): void {
    const newest = this.#parts.pool.find(tunnel.address) ?? tunnel
    const [one, other] = [this.#leaves.get(tunnel), this.#leaves.get(newest)]
    if (one === undefined || other === undefined || one === other) return
    this.#warn(SHARED, tunnel.address, [one.name, other.name])
    tunnel.send('address-shared', payloadBytes(other.name))
    newest.send('address-shared', payloadBytes(one.name))
  }

  #tick(): void {
    const { tell, tickMs } = this.#parts
    for (const [{ address, state, silentTicks }, leaf] of this.#leaves) {
      const isClosed = state === 'closed'
      const ticks = isClosed ? ++leaf.closedTicks : silentTicks
      if (ticks === (isClosed ? CLOSED_TICKS : SILENT_TICKS))
        tell({ kind: 'tunnel-lost', name: leaf.name, address, silentMs: (ticks - 1) * tickMs })
    }
    for (const [tunnel, { closedTicks }] of this.#leaves)
      if (closedTicks === CLOSED_TICKS) this.#leaves.delete(tunnel)
    if (this.#leaves.size > 0) this.#tickLater()
  }

  #tickLater(): void {
    this.#alarm.set(this.#parts.clock.now() + this.#parts.tickMs)
  }

  #warn(text: string, address: Address, names?: readonly string[]): void {
    const { clock, logger } = this.#parts
    if (this.#logGate.open(text, clock.now(), MINUTE_MS) === undefined) return
    logger.warn({ address: String(address), ...(names && { names: names.join(', ') }) }, text)
  }
}
