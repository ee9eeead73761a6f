// Packs and unpacks a datagram: label, encryption, checksum, compression, compound, messages. Each
// layer occurs at most once. Unpacking goes from the outside in, with the cheapest checks first.
// Only this file knows the order of the layers.

import { assert } from '../base/assert.ts'
import { concat, EMPTY } from '../base/bytes.ts'
import {
  COMPOUND_OVERHEAD_BYTES,
  COMPOUND_PART_OVERHEAD_BYTES,
  joinCompound,
  splitCompound,
} from './compound.ts'
import { compressIfShorter, PacketInflater } from './compression.ts'
import { crc32 } from './crc32.ts'
import { type KeyTrouble, maybeSealed, packetTrouble } from './key-mismatch.ts'
import { foreignLabel, labelHeader, matchLabel } from './label.ts'
import { DATAGRAM_BYTES_MAX, type DropReason } from './limits.ts'
import { decodeMessage, type Message, TAG } from './messages.ts'
import { looksSealed, open, seal, sealOverheadBytes } from './sealing.ts'
import { isSealing, openingOf, sealOf, type WireSettings } from './settings.ts'

/** Bytes that a checksum adds to a packet. */
export const CRC_BYTES = 5

/** One for all codecs: each packet is unpacked completely before any other code runs. */
const inflater = new PacketInflater()

/** The content of a datagram. */
export interface Unpacked {
  /** In the order of the datagram. */
  readonly messages: readonly Message[]
  /** One reason for each refused part, or one for the whole datagram. */
  readonly drops: readonly DropReason[]
  /** Decrypted with one of our keys; without a keyring: the label matched. */
  readonly authenticated: boolean
  /** With a drop for `label`: the other label, safe to print, '' for none. */
  readonly foreignLabel: string | undefined
  /** The probable problem with the keys, if nothing could be read. */
  readonly keyTrouble: KeyTrouble | undefined
}

interface Unpacking extends Unpacked {
  readonly messages: Message[]
  readonly drops: DropReason[]
  authenticated: boolean
  foreignLabel: string | undefined
  keyTrouble: KeyTrouble | undefined
}

/** The messages of a packet as the same objects, and the resulting bytes. */
interface Packed {
  readonly parts: readonly Uint8Array[]
  readonly crc: boolean
  readonly bytes: Uint8Array
}

const NOTHING_PACKED: Packed = { parts: [], crc: false, bytes: EMPTY }

/** Packs messages into datagrams and unpacks them: label, encryption, checksum, compression. */
export class PacketCodec {
  readonly #settings: WireSettings
  readonly #labelHeader: Uint8Array
  readonly #labelText: Uint8Array
  /** The last packet, because gossip sends the same messages to several members. */
  #last: Packed = NOTHING_PACKED

  constructor(settings: WireSettings) {
    this.#settings = settings
    this.#labelHeader = labelHeader(settings.label)
    this.#labelText = this.#labelHeader.subarray(settings.label === '' ? 0 : 2)
  }

  // ---- receiving --------------------------------------------------------------------

  /** Unpacks a datagram. Never throws. The result does not refer to `datagram`. */
  unpack(datagram: Uint8Array): Unpacked {
    const result: Unpacking = {
      messages: [],
      drops: [],
      authenticated: false,
      foreignLabel: undefined,
      keyTrouble: undefined,
    }
    const reason = this.#unlabel(datagram, result)
    if (reason !== undefined) result.drops.push(reason)
    return result
  }

  #unlabel(datagram: Uint8Array, result: Unpacking): DropReason | undefined {
    if (datagram.length === 0 || datagram.length > DATAGRAM_BYTES_MAX) return 'size'
    const match = matchLabel(datagram, datagram.length, this.#labelHeader)
    if (match === 'foreign') {
      result.foreignLabel = foreignLabel(datagram)
      return 'label'
    }
    if (match === 'more') return 'empty'
    return this.#unseal(datagram, this.#labelHeader.length, result)
  }

  #unseal(datagram: Uint8Array, from: number, result: Unpacking): DropReason | undefined {
    const keys = openingOf(this.#settings)
    const sealed = datagram.subarray(from)
    if (keys !== undefined) {
      const plain = looksSealed(sealed)
        ? open(sealed, { aad: this.#labelText, ...keys })
        : undefined
      if (plain !== undefined) {
        result.authenticated = true
        return this.#checkCrc(plain, 0, result)
      }
      if (this.#settings.verifyIncoming) {
        result.keyTrouble = packetTrouble(sealed)
        return 'crypto'
      }
    }
    result.authenticated = keys === undefined
    const reason = this.#checkCrc(datagram, from, result)
    if (reason !== undefined && keys === undefined && maybeSealed(sealed)) {
      result.keyTrouble = 'none-here'
    }
    return reason
  }

  #checkCrc(bytes: Uint8Array, from: number, result: Unpacking): DropReason | undefined {
    if (from >= bytes.length) return 'empty'
    if (bytes[from] !== TAG.crc) return this.#decompress(bytes, from, result)
    const inner = from + CRC_BYTES
    if (inner > bytes.length) return 'crc'
    if (crc32(bytes, inner) !== uint32At(bytes, from + 1)) return 'crc'
    return inner === bytes.length ? 'empty' : this.#decompress(bytes, inner, result)
  }

  #decompress(bytes: Uint8Array, from: number, result: Unpacking): DropReason | undefined {
    if (bytes[from] !== TAG.compress) return this.#split(bytes, from, result)
    const plain = inflater.open(bytes, from, bytes.length)
    if (typeof plain === 'string') return plain
    if (plain.length === 0) return 'empty'
    return plain[0] === TAG.compress ? 'nesting' : this.#split(plain, 0, result)
  }

  #split(bytes: Uint8Array, from: number, result: Unpacking): DropReason | undefined {
    if (bytes[from] !== TAG.compound) return this.#decode(bytes, from, bytes.length, result)
    const { parts, isTruncated } = splitCompound(bytes, from, bytes.length)
    for (const part of parts) {
      const reason = this.#decode(bytes, part.from, part.to, result)
      if (reason !== undefined) result.drops.push(reason)
    }
    return isTruncated ? 'compound_truncated' : undefined
  }

  /** Decodes one message. Further wrappers are not allowed here. */
  #decode(bytes: Uint8Array, from: number, to: number, result: Unpacking): DropReason | undefined {
    if (isWrapper(bytes[from])) return 'nesting'
    if (isExtraPing(bytes[from], result.messages)) return 'extra_ping'
    const message = decodeMessage(bytes, from, to)
    if (typeof message === 'string') return message
    result.messages.push(message)
    return undefined
  }

  // ---- sending ----------------------------------------------------------------------

  /**
   * Packs 1 … 255 encoded messages into one datagram. `crc`: the receiver is known as a member
   * and understands checksums. `isRaw`: no compression. The result may be the only part itself.
   */
  pack(
    parts: readonly Uint8Array[],
    options: { readonly crc: boolean; readonly isRaw?: boolean },
  ): Uint8Array {
    const crc = options.crc || this.#settings.crcEverywhere === true
    const bytes = this.#inside(parts, crc, options.isRaw === true)
    const how = sealOf(this.#settings, this.#labelText)
    if (how !== undefined) return seal(bytes, how, this.#labelHeader)
    return this.#labelHeader.length === 0 ? bytes : concat(this.#labelHeader, bytes)
  }

  /** The bytes that these messages take in a packet, with compression if that is on. */
  packedBytes(parts: readonly Uint8Array[]): number {
    return this.#inside(parts, false, false).length
  }

  /** Encodes everything inside label and encryption. */
  #inside(parts: readonly Uint8Array[], crc: boolean, isRaw: boolean): Uint8Array {
    const [first] = parts
    assert(first !== undefined, 'a packet has at least one message')
    const last = this.#last
    if (last.crc === crc && areSame(last.parts, parts)) return last.bytes
    let bytes = parts.length === 1 ? first : joinCompound(parts)
    if (this.#settings.compression && !isRaw) bytes = compressIfShorter(bytes)
    if (crc) bytes = withCrc(bytes)
    this.#last = { parts: parts.slice(), crc, bytes }
    return bytes
  }

  /**
   * Bytes that label and encryption add to every packet, and the checksum if every packet has one.
   */
  get overheadBytes(): number {
    const settings = this.#settings
    const sealBytes = isSealing(settings) ? sealOverheadBytes(settings.cipherVersion) : 0
    const crcBytes = settings.crcEverywhere === true ? CRC_BYTES : 0
    return this.#labelHeader.length + sealBytes + crcBytes
  }

  /**
   * Room for rumors beside a first message of this size (0 for none); each rumor needs its length
   * and 2 more bytes. At least 0. Unlike memberlist, which may exceed the packet size by 2 bytes,
   * this also counts the length field of the first message.
   */
  budget(firstMessageBytes: number): number {
    const first = firstMessageBytes === 0 ? 0 : firstMessageBytes + COMPOUND_PART_OVERHEAD_BYTES
    const taken = first + COMPOUND_OVERHEAD_BYTES + this.overheadBytes
    return Math.max(0, this.#settings.packetBytesMax - taken)
  }
}

/**
 * Whether both contain the same objects in the same order. Encoded messages are never written to
 * again.
 */
export function areSame(some: readonly Uint8Array[], others: readonly Uint8Array[]): boolean {
  return some.length === others.length && some.every((one, at) => one === others[at])
}

function isWrapper(tag: number | undefined): boolean {
  return tag === TAG.compound || tag === TAG.compress || tag === TAG.crc || tag === TAG.label
}

/** Real peers send one ping a packet. With more, a sender could make us answer many times. */
function isExtraPing(tag: number | undefined, before: readonly Message[]): boolean {
  if (tag === TAG.ping) return before.some((message) => message.kind === 'ping')
  return tag === TAG.indirectPing && before.some((message) => message.kind === 'indirectPing')
}

function withCrc(message: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(CRC_BYTES + message.length)
  const crc = crc32(message)
  bytes[0] = TAG.crc
  bytes[1] = crc >>> 24
  bytes[2] = crc >>> 16
  bytes[3] = crc >>> 8
  bytes[4] = crc
  bytes.set(message, CRC_BYTES)
  return bytes
}

function uint32At(bytes: Uint8Array, at: number): number {
  const high = (bytes[at] ?? 0) * 16_777_216
  return high + (((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0))
}
