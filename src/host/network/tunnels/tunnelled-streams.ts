// Streams to a member that accepts no connections. They run inside the tunnel that it has opened, and
// look like any other stream to the core and to links.

import { streamIds } from '../../../core/base/stream-ids.ts'
import type { StreamId } from '../../../core/index.ts'
import type { TransportListener } from '../../base/transport.ts'
import { NO_BYTES } from '../links/parcel.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'

export class TunnelledStreams {
  readonly #report: TransportListener
  readonly #carrierByStream = new Map<
    StreamId,
    { readonly tunnel: Tunnel; readonly number: number }
  >()
  readonly #byTunnel = new Map<Tunnel, Map<number, StreamId>>()
  #lastNumber = 0
  readonly #nextAccepted = streamIds('acceptedInTunnel')

  constructor(report: TransportListener) {
    this.#report = report
  }

  /** Opens a stream in a tunnel that the other side has dialled. It confirms with the same message. */
  open(stream: StreamId, tunnel: Tunnel): void {
    this.#lastNumber = (this.#lastNumber + 1) >>> 0
    this.#add(stream, tunnel, this.#lastNumber)
  }

  /** False if the stream is not in a tunnel. */
  write(stream: StreamId, bytes: Uint8Array): boolean {
    const carrier = this.#carrierByStream.get(stream)
    carrier?.tunnel.send('stream-data', bytes, carrier.number)
    return carrier !== undefined
  }

  has(stream: StreamId): boolean {
    return this.#carrierByStream.has(stream)
  }

  /** False if the stream is not in a tunnel. */
  close(stream: StreamId): boolean {
    const carrier = this.#carrierByStream.get(stream)
    carrier?.tunnel.send('stream-close', NO_BYTES, carrier.number)
    return this.#remove(stream)
  }

  onMessage(tunnel: Tunnel, { kind, number, body }: TunnelMessage): void {
    const stream = this.#byTunnel.get(tunnel)?.get(number)
    if (stream === undefined) {
      if (kind === 'stream-open' && tunnel.isDialled) this.#accept(tunnel, number)
    } else if (kind === 'stream-data') this.#report({ kind: 'received', stream, bytes: body })
    else if (kind === 'stream-open') this.#report({ kind: 'opened', stream, peer: tunnel.address })
    else if (kind === 'stream-close') this.#end(stream, 'end')
  }

  onClose(tunnel: Tunnel): void {
    for (const stream of this.#byTunnel.get(tunnel)?.values() ?? []) this.#end(stream, 'reset')
    this.#byTunnel.delete(tunnel)
  }

  #accept(tunnel: Tunnel, number: number): void {
    const stream = this.#nextAccepted()
    this.#add(stream, tunnel, number)
    this.#report({ kind: 'opened', stream, peer: tunnel.address })
  }

  #add(stream: StreamId, tunnel: Tunnel, number: number): void {
    const streams = this.#byTunnel.get(tunnel) ?? new Map<number, StreamId>()
    this.#byTunnel.set(tunnel, streams.set(number, stream))
    this.#carrierByStream.set(stream, { tunnel, number })
    tunnel.send('stream-open', NO_BYTES, number)
  }

  #end(stream: StreamId, reason: 'end' | 'reset'): void {
    this.#remove(stream)
    this.#report({ kind: 'closed', stream, reason })
  }

  #remove(stream: StreamId): boolean {
    const carrier = this.#carrierByStream.get(stream)
    if (carrier !== undefined) this.#byTunnel.get(carrier.tunnel)?.delete(carrier.number)
    return this.#carrierByStream.delete(stream)
  }
}
