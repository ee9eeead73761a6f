// Dials a member that asks whether it accepts connections, and reports a failure through its tunnel.
// A dial fails only once a later ping has overtaken it, so a busy or distant member gets more time.

import type { Millis, StreamId } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import type { StreamInput, Transport } from '../../base/transport.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'

interface TrialDialsParts {
  readonly clock: Clock
  readonly transport: Transport
  readonly tickMs: Millis
  readonly takeStreamId: () => StreamId
}

/** Leaves time for one repeated SYN. */
const DIAL_TICKS = 1.5

interface Dial {
  readonly tunnel: Tunnel
  readonly alarm: Alarm
  isOverdue: boolean
}

export class TrialDials {
  readonly #parts: TrialDialsParts
  readonly #dials = new Map<StreamId, Dial>()

  constructor(parts: TrialDialsParts) {
    this.#parts = parts
  }

  /** Each tunnel has one trial at a time. */
  start(tunnel: Tunnel): void {
    const { clock, takeStreamId, tickMs, transport } = this.#parts
    if ([...this.#dials.values()].some((one) => one.tunnel === tunnel)) return
    const stream = takeStreamId()
    const alarm = clock.alarm(() => {
      dial.isOverdue = true
      tunnel.send('ping')
    })
    const dial: Dial = { tunnel, alarm, isOverdue: false }
    alarm.set(clock.now() + DIAL_TICKS * tickMs)
    this.#dials.set(stream, dial)
    transport.open(stream, tunnel.address)
  }

  /** Handles an input if it belongs to a trial; false if it does not. */
  take(input: StreamInput): boolean {
    const tunnel = this.#finish(input.stream)
    // A lack of descriptors here says nothing about the member.
    if (input.kind === 'closed' && input.reason !== 'limit') tunnel?.send('dial-failed')
    return tunnel !== undefined
  }

  onMessage(tunnel: Tunnel, { kind }: TunnelMessage): void {
    if (kind !== 'pong') return
    for (const [stream, dial] of this.#dials)
      if (dial.tunnel === tunnel && dial.isOverdue) this.#finish(stream)?.send('dial-failed')
  }

  onClose(tunnel: Tunnel): void {
    for (const [stream, dial] of this.#dials) if (dial.tunnel === tunnel) this.#finish(stream)
  }

  #finish(stream: StreamId): Tunnel | undefined {
    const dial = this.#dials.get(stream)
    if (dial === undefined) return undefined
    this.#dials.delete(stream)
    dial.alarm.clear()
    this.#parts.transport.close(stream)
    return dial.tunnel
  }
}
