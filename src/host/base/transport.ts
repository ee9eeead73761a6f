// Carries bytes between cores: effects go out, inputs come in. The driver uses nothing else of the
// network. Every transport must pass the cases in `test/host/transport-contract.ts`.

import type { Address, Input, StreamId } from '../../core/index.ts'

/** The inputs that a transport may report. */
export type TransportInput = Extract<
  Input,
  { kind: 'packet' | 'opened' | 'received' | 'closed' | 'sendFailed' }
>

/** The inputs about one stream. */
export type StreamInput = Extract<TransportInput, { stream: StreamId }>

/**
 * Takes the inputs that a transport reports. Called later, never from inside one of its methods.
 */
export type TransportListener = (input: TransportInput) => void

/** The part of a transport that opens streams. */
export type Dialler = Pick<Transport, 'listen' | 'open' | 'write' | 'close' | 'shutdown'>

export interface Transport {
  /** Where packets and streams arrive. */
  readonly bound: Address
  /** Starts to report. Packets and streams that came before are lost or refused. Called once. */
  listen(listener: TransportListener): void
  /** Sends one datagram. A failure known here is reported as `sendFailed`; loss is silent. */
  send(to: Address, bytes: Uint8Array): void
  /** Whether packets have arrived that it will report only in a later iteration of the event loop. */
  holdsPackets?(): boolean
  /** Dials; `opened` or `closed` follows. */
  open(stream: StreamId, to: Address): void
  /** Writes in order. Bytes for a closed stream are dropped silently. */
  write(stream: StreamId, bytes: Uint8Array): void
  /** The same as a `write` of each part, but with one system call. */
  writeAll?(stream: StreamId, parts: readonly Uint8Array[]): void
  /** The stream stays open for long, so it no longer counts among accepted streams. */
  keep?(stream: StreamId): void
  /** From now on, received bytes of the stream need to be valid only until the listener returns. */
  lend?(stream: StreamId): void
  /** Flushes, then ends; nothing more is reported about the stream. */
  close(stream: StreamId): void
  /** Closes everything at once; resolves when no handle is left. May be called again. */
  shutdown(): Promise<void>
  /** Totals by stable name, e.g. `packets_sent_total`. */
  counters(): Readonly<Record<string, number>>
}
