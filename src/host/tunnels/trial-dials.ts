// Dials a member that asks whether it accepts connections, and reports a failure through its tunnel.

import type { Millis, StreamId } from '../../core/index.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import type { StreamInput, Transport } from '../base/transport.ts'
import type { Tunnel } from './tunnel.ts'

interface TrialDialsParts {
  readonly clock: Clock
  readonly transport: Transport
  readonly tickMs: Millis
  readonly takeStreamId: () => StreamId
}

/** Leaves time for one repeated SYN. */
const DIAL_TICKS = 1.5

export class TrialDials {
  readonly #parts: TrialDialsParts
  readonly #dials = new Map<StreamId, { readonly tunnel: Tunnel; readonly alarm: Alarm }>()

  constructor(parts: TrialDialsParts) {
    this.#parts = parts
  }

  /** Each tunnel has one trial at a time. */
  start(tunnel: Tunnel): void {
    const { clock, takeStreamId, tickMs, transport } = this.#parts
    if ([...this.#dials.values()].some((dial) => dial.tunnel === tunnel)) return
    const stream = takeStreamId()
    // After a long turn of the event loop, the alarm rings before the open connection is reported.
    const alarm = clock.alarm(() => clock.soon(() => this.#finish(stream)?.send('dial-failed')))
    alarm.set(clock.now() + DIAL_TICKS * tickMs)
    this.#dials.set(stream, { tunnel, alarm })
    transport.open(stream, tunnel.address)
  }

  /** Handles an input if it belongs to a trial; false if it does not. */
  take(input: StreamInput): boolean {
    const tunnel = this.#finish(input.stream)
    // A lack of descriptors here says nothing about the member.
    if (input.kind === 'closed' && input.reason !== 'limit') tunnel?.send('dial-failed')
    return tunnel !== undefined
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
