// The tunnels that leaves have opened to this node. A leaf is never dialled, so streams wait here for its
// tunnel, and a tunnel that stays silent or closed is the evidence of its failure.
//
// A second tunnel of one process replaces the first. If it comes from another process, the first may have
// ended. Only its answer to a ping shows that two leaves share the address, and the later one must then give it
// up (shared-address.ts). A restart must not wait long, so a silent leaf of the same name soon loses its
// tunnel. If it dials again, it was only slow, and is now the one to give up the address.

import type { Address, Command, Config, Millis, StreamId } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { payloadBytes, payloadText } from '../../base/payload.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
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
  readonly processId: number
  /** The process of the same name whose tunnel this leaf has replaced. */
  replacedId?: number
  /** When the leaf loses its tunnel to a successor, unless it answers. */
  deadlineMs?: Millis | undefined
  closedTicks: number
}

type Entry = readonly [Tunnel, Leaf]

/** A leaf dials again at its next tick, and replaces a silent tunnel after five. */
const CLOSED_TICKS = 3
const SILENT_TICKS = 7
/** The share of the probe timeout in which a leaf must answer to keep its name. */
export const CONTEST_SHARE = 0.3
export const NAME_READ_BYTES_MAX = 1024
const MOVED = 'two workers advertise the same address, so the later one takes another port'

export class LeafTunnels {
  /** Streams to leaves without a tunnel. Their owners close them at their own time limits. */
  readonly waiting = new Map<StreamId, Address>()
  readonly #parts: LeafTunnelsParts
  readonly #alarm: Alarm
  readonly #deadline: Alarm
  readonly #leaves = new Map<Tunnel, Leaf>()

  constructor(parts: LeafTunnelsParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.#tick())
    this.#deadline = parts.clock.alarm(() => parts.clock.soon(() => this.#replaceSilent()))
  }

  onMessage(tunnel: Tunnel, { kind, body, number }: TunnelMessage): void {
    const { config, ownAddress } = this.#parts
    const name = () => payloadText(body.subarray(0, NAME_READ_BYTES_MAX))
    if (kind === 'outbound-only')
      this.#add(tunnel, { name: name(), processId: number, closedTicks: 0 })
    else if (kind === 'pong') this.#checkAddress(tunnel)
    else if (kind === 'address-shared') this.#warn(MOVED, ownAddress(), [config.name, name()])
  }

  retryWaiting(): void {
    if (this.waiting.size === 0) return
    const waiting = [...this.waiting]
    this.waiting.clear()
    for (const [stream, to] of waiting) this.#parts.open(stream, to)
  }

  stop(): void {
    this.#alarm.clear()
    this.#deadline.clear()
  }

  #add(tunnel: Tunnel, leaf: Leaf): void {
    const { clock, config } = this.#parts
    tunnel.isPinned = true
    this.retryWaiting()
    if (this.#leaves.size === 0) this.#tickLater()
    const rivals = this.#rivalsOf(tunnel)
    this.#leaves.set(tunnel, leaf)
    for (const [older, rival] of rivals) {
      older.ping()
      const isNamesake = rival.name === leaf.name
      if (!this.#mayStillRun(older, rival, leaf)) {
        if (isNamesake) this.#replace(older)
      } else if (rival.replacedId === leaf.processId)
        return this.#resolve([older, rival], [tunnel, leaf])
      else {
        tunnel.send('address-contested')
        if (isNamesake) rival.deadlineMs ??= clock.now() + config.probeTimeoutMs * CONTEST_SHARE
      }
    }
    this.#replaceSilent()
  }

  /** The other leaves at the address of a tunnel, the oldest first. */
  #rivalsOf(tunnel: Tunnel): readonly Entry[] {
    return [...this.#leaves].filter(([one]) => one !== tunnel && one.address.equals(tunnel.address))
  }

  /** Whether an older tunnel belongs to another process than the later one, and has answered recently. */
  #mayStillRun(older: Tunnel, { processId }: Leaf, later: Leaf): boolean {
    const { clock, tickMs } = this.#parts
    if (processId === later.processId) return false
    const sinceMs = Math.min(older.pingedMs ?? Infinity, older.unansweredSinceMs ?? Infinity)
    return older.state === 'open' && clock.now() - sinceMs < tickMs
  }

  #replaceSilent(): void {
    let nextMs = Number.POSITIVE_INFINITY
    for (const [tunnel, { deadlineMs = Infinity }] of this.#leaves) {
      if (deadlineMs <= this.#parts.clock.now()) this.#replace(tunnel)
      else nextMs = Math.min(nextMs, deadlineMs)
    }
    this.#deadline.set(nextMs)
  }

  #replace(older: Tunnel): void {
    const replaced = this.#leaves.get(older)
    for (const [, later] of this.#rivalsOf(older))
      if (replaced !== undefined && later.processId !== replaced.processId)
        later.replacedId = replaced.processId
    this.#leaves.delete(older)
    older.close()
  }

  /** The leaf of this tunnel has answered, so later leaves at its address are no successors. */
  #checkAddress(tunnel: Tunnel): void {
    const holder = this.#leaves.get(tunnel)
    const newest = this.#parts.pool.find(tunnel.address) ?? tunnel
    const later = this.#leaves.get(newest)
    if (holder === undefined || later === undefined || holder === later) return
    holder.deadlineMs = undefined
    this.#resolve([tunnel, holder], [newest, later])
  }

  /** Leaves the address to its holder. */
  #resolve([kept, holder]: Entry, [tunnel, later]: Entry): void {
    this.#warn(MOVED, tunnel.address, [holder.name, later.name])
    kept.send('address-shared', payloadBytes(later.name), 1)
    tunnel.send('address-taken', payloadBytes(holder.name))
    if (this.#leaves.delete(tunnel)) tunnel.close()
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
    const fields = { address: String(address), ...(names && { names: names.join(', ') }) }
    warnEachMinute(this.#parts, fields, text, fields.address)
  }
}
