// Reads and writes one direction of a TCP exchange: label, encryption, compression, and the message
// inside. Bytes may arrive in pieces of any size. Memory follows the bytes received, never a
// declared size. Inflating and decoding work in steps, so `read` may return `busy` and must then be
// called again.

import { ByteReader, concat, EMPTY } from '../base/bytes.ts'
import { compress } from './compression.ts'
import { type KeyTrouble, streamTrouble } from './key-mismatch.ts'
import { foreignLabel, labelHeader, matchLabel } from './label.ts'
import {
  type DropReason,
  INFLATE_RATIO_MAX,
  INFLATE_SLACK_BYTES,
  INFLATED_STREAM_BYTES_MAX,
  STEP_INFLATED_BYTES,
  STREAM_BYTES_MAX,
} from './limits.ts'
import { Inflater } from './lzw.ts'
import { COMPRESSED, failureReason, type StreamMessage, TAG } from './messages.ts'
import { looksSealed, open, seal, sealedBytes } from './sealing.ts'
import { type Keys, openingOf, sealOf, type WireSettings } from './settings.ts'
import { type BodyRead, BodyReader, RescanBudget } from './stream-body.ts'

/** The options of a stream decoder. */
export interface StreamOptions {
  /** We dialled, so no label header comes back. */
  readonly dialled: boolean
  /** Members accepted in one push/pull; never more than 131 072. */
  readonly nodesMax: number
}

/** The result of a stream decoder. */
export type StreamRead =
  /** More bytes are needed. */
  | { readonly kind: 'more' }
  /** There is work left: call again after other work. */
  | { readonly kind: 'busy' }
  | {
      readonly kind: 'message'
      readonly message: StreamMessage
      /** Decrypted with one of our keys; without a keyring: the label matched. */
      readonly authenticated: boolean
    }
  | {
      readonly kind: 'failed'
      readonly reason: DropReason
      /** With `label`: the other label, safe to print, '' for none. */
      readonly foreignLabel: string | undefined
      /** With `crypto`: the probable problem. */
      readonly keyTrouble: KeyTrouble | undefined
      /** As above. Only an authenticated peer may receive the reason. */
      readonly authenticated: boolean
    }

/** Details of a failure besides its reason. */
interface Clue {
  readonly foreignLabel?: string
  readonly keyTrouble?: KeyTrouble
}

const MORE: StreamRead = { kind: 'more' }
const BUSY: StreamRead = { kind: 'busy' }
const FRAME_HEADER_BYTES = 5
/** The most bytes of an encrypted or compressed body with its headers. */
const WRAPPED_BYTES_MAX = STREAM_BYTES_MAX + 64

/** Reads exactly one message; extra bytes behind it are ignored. */
export class StreamReader {
  readonly #settings: WireSettings
  readonly #options: StreamOptions
  readonly #labelHeader: Uint8Array
  readonly #body: BodyReader
  #phase: 'label' | 'seal' | 'compression' | 'inflating' | 'body' | 'over' = 'label'
  #bytes: Uint8Array = EMPTY
  #from = 0
  #to = 0
  #received = 0
  #ended = false
  /** The message is in `#bytes` in full. */
  #isWhole = false
  #authenticated = false
  readonly #rescans = new RescanBudget()
  #inflater: Inflater | undefined
  #compressedBytes = 0
  #failure: StreamRead | undefined

  constructor(settings: WireSettings, options: StreamOptions) {
    this.#settings = settings
    this.#options = options
    this.#labelHeader = labelHeader(settings.label)
    this.#body = new BodyReader(options.nodesMax, options.dialled)
  }

  /** About the memory of this exchange. It counts towards the limit of all streams. */
  get heldBytes(): number {
    const inflating = this.#inflater === undefined ? 0 : this.#inflater.heldBytes
    return this.#bytes.buffer.byteLength + this.#compressedBytes + inflating + this.#body.heldBytes
  }

  /** Adds received bytes, which are copied. Ignored after a complete message or a failure. */
  push(bytes: Uint8Array): void {
    if (this.#phase === 'over' || this.#isWhole) return
    this.#received += bytes.length
    if (this.#received > INFLATED_STREAM_BYTES_MAX) this.#fail('size')
    else this.#append(bytes)
  }

  /** Records that the other side has closed: no more bytes will arrive. */
  end(): void {
    this.#ended = true
  }

  /** The outcome so far. Does a bounded amount of work: about 256 KiB or 256 members. */
  read(): StreamRead {
    for (;;) {
      const outcome = this.#step()
      if (outcome === MORE && this.#ended) {
        return this.#fail(this.#received === 0 ? 'empty' : 'truncated')
      }
      if (outcome !== undefined) return outcome
    }
  }

  /** Undefined if the next phase has begun. */
  #step(): StreamRead | undefined {
    switch (this.#phase) {
      case 'label':
        return this.#readLabel()
      case 'seal':
        return this.#readSeal()
      case 'compression':
        return this.#readCompression()
      case 'inflating':
        return this.#inflate()
      case 'body':
        return this.#readBody()
      case 'over':
        return this.#failure ?? NOTHING_LEFT
    }
  }

  // ---- layers -----------------------------------------------------------------------

  #readLabel(): StreamRead | undefined {
    const { dialled } = this.#options
    const header = dialled ? EMPTY : this.#labelHeader
    const match = matchLabel(this.#bytes, this.#to, header)
    if (match === 'more') return MORE
    if (match === 'foreign') return this.#readForeignLabel()
    this.#from = header.length
    this.#phase = 'seal'
    return undefined
  }

  /** Waits for the whole label, at most 257 bytes, so that the log can name it. */
  #readForeignLabel(): StreamRead {
    const isLabelled = this.#bytes[0] === TAG.label
    const size = this.#to < 2 ? 2 : 2 + (this.#bytes[1] ?? 0)
    if (isLabelled && this.#to < size && !this.#ended) return MORE
    return this.#fail('label', { foreignLabel: foreignLabel(this.#bytes, this.#to) })
  }

  #readSeal(): StreamRead | undefined {
    const keys = openingOf(this.#settings)
    const first = this.#bytes[this.#from]
    if (first === TAG.encrypt) {
      return keys === undefined ? this.#failSealed('none-here') : this.#readFrame(keys)
    }
    if (keys !== undefined && this.#settings.verifyIncoming) {
      return this.#failSealed(streamTrouble(first))
    }
    this.#authenticated = keys === undefined
    this.#phase = 'compression'
    return undefined
  }

  #readFrame(keys: Keys): StreamRead | undefined {
    const from = this.#from + FRAME_HEADER_BYTES
    if (this.#to < from) return MORE
    const length = new ByteReader(this.#bytes, this.#from + 1, from).u32()
    if (length > STREAM_BYTES_MAX) return this.#fail('size')
    // The version byte shows whether this can be an encrypted message, before the rest arrives.
    if (this.#to > from && (this.#bytes[from] ?? 0) > 1) return this.#failSealed('other')
    if (this.#to < from + length) return MORE
    const sealed = this.#bytes.subarray(from, from + length)
    const aad = frameAad(this.#bytes.subarray(this.#from, from), this.#labelHeader)
    const plain = looksSealed(sealed) ? open(sealed, { ...keys, aad }) : undefined
    if (plain === undefined) return this.#failSealed('other')
    this.#authenticated = true
    return this.#continueWith(plain, 'compression')
  }

  #readCompression(): StreamRead | undefined {
    if (this.#from >= this.#to) return this.#isWhole ? this.#fail('empty') : MORE
    this.#phase = 'body'
    if (this.#bytes[this.#from] !== TAG.compress) return undefined
    this.#phase = 'compression'
    const reader = new ByteReader(this.#bytes, this.#from + 1, this.#to)
    const { algorithm, body } = COMPRESSED.read(reader)
    if (reader.failure === 'short') return this.#awaitCompressed(reader)
    if (reader.failure !== undefined) return this.#fail(failureReason(reader))
    if (algorithm !== 0) return this.#fail('compress')
    this.#startInflating(body)
    return undefined
  }

  /** Only the compressed bytes may be long, because their length is known from the start. */
  #awaitCompressed(reader: ByteReader): StreamRead {
    if (this.#isWhole) return this.#fail('truncated')
    const isLong = reader.neededEnd - this.#from > WRAPPED_BYTES_MAX
    const isFutile = !this.#rescans.allow(reader.failedAt - this.#from, this.#received)
    return isLong || isFutile ? this.#fail('size') : MORE
  }

  #startInflating(body: Uint8Array): void {
    const lengthMax = Math.min(
      INFLATED_STREAM_BYTES_MAX,
      INFLATE_RATIO_MAX * body.length + INFLATE_SLACK_BYTES,
    )
    this.#inflater = new Inflater()
    this.#inflater.start(body, { from: 0, to: body.length, lengthMax })
    this.#compressedBytes = body.length
    this.#continueWith(EMPTY, 'inflating')
  }

  #inflate(): StreamRead | undefined {
    const status = this.#inflater?.step(STEP_INFLATED_BYTES) ?? 'broken'
    if (status === 'busy') return BUSY
    if (status === 'broken') return this.#fail('compress')
    if (status === 'bomb') return this.#fail('bomb')
    const plain = this.#inflater?.output ?? EMPTY
    this.#inflater = undefined
    this.#compressedBytes = 0
    return plain.length === 0 ? this.#fail('empty') : this.#continueWith(plain, 'body')
  }

  #readBody(): StreamRead {
    const input = {
      bytes: this.#bytes,
      from: this.#from,
      to: this.#to,
      isWhole: this.#isWhole,
    }
    const outcome: BodyRead = this.#body.read(input)
    this.#from += this.#body.consumed
    if (outcome.kind === 'more') return MORE
    if (outcome.kind === 'busy') return BUSY
    if (outcome.kind === 'failed') return this.#fail(outcome.reason)
    this.#finish()
    return { kind: 'message', message: outcome.message, authenticated: this.#authenticated }
  }

  // ---- bytes ------------------------------------------------------------------------

  /** Continues with `bytes`, which contain the rest of the exchange completely. */
  #continueWith(bytes: Uint8Array, phase: 'compression' | 'inflating' | 'body'): undefined {
    this.#bytes = bytes
    this.#from = 0
    this.#to = bytes.length
    this.#isWhole = true
    this.#phase = phase
    return undefined
  }

  #append(bytes: Uint8Array): void {
    if (this.#to + bytes.length > this.#bytes.length) this.#makeRoom(bytes.length)
    this.#bytes.set(bytes, this.#to)
    this.#to += bytes.length
  }

  /** Moves the unread bytes to the front, into a larger array if necessary. */
  #makeRoom(count: number): void {
    const unread = this.#bytes.subarray(this.#from, this.#to)
    const needed = unread.length + count
    // Most messages arrive in one piece.
    const wanted = this.#bytes === EMPTY ? needed : needed * 2
    const target = wanted > this.#bytes.length ? new Uint8Array(wanted) : this.#bytes
    target.set(unread)
    this.#bytes = target
    this.#from = 0
    this.#to = unread.length
  }

  #failSealed(keyTrouble: KeyTrouble): StreamRead {
    return this.#fail('crypto', { keyTrouble })
  }

  #fail(reason: DropReason, clue: Clue = {}): StreamRead {
    const { foreignLabel, keyTrouble } = clue
    const authenticated = this.#authenticated
    this.#finish()
    this.#failure = { kind: 'failed', reason, foreignLabel, keyTrouble, authenticated }
    return this.#failure
  }

  #finish(): void {
    this.#phase = 'over'
    this.#bytes = EMPTY
    this.#inflater = undefined
    this.#compressedBytes = 0
  }
}

/** The result after the one message of a stream: nothing more will come. */
const NOTHING_LEFT: StreamRead = { kind: 'more' }

/**
 * The additional data that the encryption of a frame protects: the 5 bytes in front, and the label.
 */
function frameAad(frameHeader: Uint8Array, header: Uint8Array): Uint8Array {
  return concat(frameHeader, header.subarray(Math.min(2, header.length)))
}

/**
 * Wraps one encoded message for a stream. Compresses it if enabled, even if that is longer.
 * Encrypts it if there is a key and `verifyOutgoing` is on. Puts the label in front if we dialled.
 */
export function packStream(
  message: Uint8Array,
  settings: WireSettings,
  options: { readonly dialled: boolean },
): Uint8Array {
  const body = settings.compression ? compress(message) : message
  const ownHeader = labelHeader(settings.label)
  const front = options.dialled ? ownHeader : EMPTY
  const frame = frameHeader(sealedBytes(body.length, settings.cipherVersion))
  const how = sealOf(settings, frameAad(frame, ownHeader))
  if (how !== undefined) return seal(body, how, concat(front, frame))
  return front.length === 0 ? body : concat(front, body)
}

function frameHeader(length: number): Uint8Array {
  return Uint8Array.of(TAG.encrypt, length >>> 24, length >>> 16, length >>> 8, length)
}
