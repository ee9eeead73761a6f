// The copy of a large payload that is published without receipts: the caller may change its bytes as soon
// as the call has resolved. New memory costs more than the copying, so a copy that every receiver has
// confirmed serves a later message. After any other outcome, a socket or a relay may still read it.

const SPARE_BYTES_MAX = 8 * 1_048_576
/** A buffer also serves a somewhat smaller payload. */
const USED_SHARE_MIN = 0.8

interface Spares {
  readonly buffers: ArrayBuffer[]
  bytes: number
}

/** Held weakly, so that an idle process keeps none. */
let kept: WeakRef<Spares> | undefined

export class BodyCopy {
  readonly bytes: Uint8Array<ArrayBuffer>
  /** Its creator is the first. */
  #readers = 1

  constructor(body: Uint8Array) {
    const buffer = takeSpare(body.length)
    this.bytes =
      buffer === undefined ? new Uint8Array(body) : new Uint8Array(buffer, 0, body.length)
    if (buffer !== undefined) this.bytes.set(body)
  }

  retain(): void {
    this.#readers++
  }

  release(): void {
    if (--this.#readers === 0) keepSpare(this.bytes.buffer)
  }
}

function takeSpare(length: number): ArrayBuffer | undefined {
  const spares = kept?.deref()
  const buffer = spares?.buffers.pop()
  if (spares === undefined || buffer === undefined) return undefined
  spares.bytes -= buffer.byteLength
  const share = length / buffer.byteLength
  return share <= 1 && share >= USED_SHARE_MIN ? buffer : undefined
}

function keepSpare(buffer: ArrayBuffer): void {
  const spares: Spares = kept?.deref() ?? { buffers: [], bytes: 0 }
  if (spares.bytes + buffer.byteLength > SPARE_BYTES_MAX) return
  spares.bytes += buffer.byteLength
  if (spares.buffers.push(buffer) === 1) kept = new WeakRef(spares)
}
