// Reads standard input as bytes, with limits: it may be endless, or stay silent for ever.

import { addAbortSignal, type Readable } from 'node:stream'
import { boundedBytes } from '../bounded-read.ts'

export interface InputLimits {
  readonly bytesMax: number
  /** Ends the reading, which then rejects. */
  readonly signal: AbortSignal
}

/** All bytes of a stream; undefined if there are more than `bytesMax`, which are not read. */
export async function readAtMost(
  stream: Readable,
  { bytesMax, signal }: InputLimits,
): Promise<Uint8Array | undefined> {
  return await boundedBytes(addAbortSignal(signal, stream), bytesMax)
}
